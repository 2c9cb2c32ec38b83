using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Encryption;

/// <summary>The certificate in the Secrets that the spec names, or else the generated one.</summary>
/// <param name="Certificate">The certificate; null if it is missing or could never be used.</param>
/// <param name="Problem">Why servers cannot use it now.</param>
public sealed record GivenCertificate(ServerCertificate? Certificate, Refusal? Problem)
{
    /// <summary>
    /// Reads and validates the certificate. Returns null without TLS, or while a Secret has not been read yet. The
    /// first read triggers another reconcile.
    /// </summary>
    public static GivenCertificate? Of(ClusterView view)
    {
        var (seen, tls) = (view.Observation, view.Spec.Tls);
        var isGenerated = GenerateCertificate.IsNeeded(view.Spec);
        var name = isGenerated ? ClusterNames.AuthoritySecret(seen.Key.Name) : ClusterNames.TlsSecret(seen.Cluster);
        var secret = isGenerated ? GenerateCertificate.FindSecret(view) : null;
        V1Secret? rootsSecret = null;
        if (name is null
            || (!isGenerated && !seen.ReferencedSecrets.TryGetValue(name, out secret))
            || (tls?.CaSecret is not null && !seen.ReferencedSecrets.TryGetValue(tls.CaSecret.Name, out rootsSecret)))
        {
            return null;
        }

        const string Missing = "it does not exist: create it";
        if (tls?.CaSecret is { } roots && rootsSecret?.Data?.GetValueOrDefault(roots.Key) is not { Length: > 0 })
        {
            var lack = rootsSecret is null ? Missing : $"it has no key {roots.Key}: put the CA certificates there";
            return new(null, Refuse("tls.caSecret", roots.Name, lack));
        }

        // Only the user's own Secret is reported as missing here. The rules that provide the others report on them.
        var field = tls is null ? "secureBus"
            : isGenerated ? "tls"
            : tls.CertManager is null ? "tls.secretName"
            : "tls.certManager";
        if (secret is null)
        {
            return new(null, tls?.SecretName is null ? null : Refuse(field, name, Missing));
        }

        var reading = view.Cache.GetOrCompute(
            nameof(ServerCertificate),
            (VersionOf(secret), VersionOf(rootsSecret)),
            () => Read(view, secret, rootsSecret));
        var problem = reading switch
        {
            string flaw => flaw,
            ServerCertificate expired when expired.Until <= seen.At =>
                $"it expired on {expired.Until:yyyy-MM-dd HH:mm} UTC, by its own date or an issuer's: renew it",
            ServerCertificate early when early.From > seen.At =>
                $"it is valid only from {early.From:yyyy-MM-dd HH:mm} UTC on",
            _ => null,
        };
        return problem is not null && isGenerated && GenerateCertificate.IsDue(view)
            ? new(null, null)
            : new(reading.Value as ServerCertificate, problem is null ? null : Refuse(field, name, problem));
    }

    static (string?, string?) VersionOf(V1Secret? secret) => (secret?.Metadata.Uid, secret?.Metadata.ResourceVersion);

    static Refusal Refuse(string field, string secret, string problem) => new(
        "BadCertificate", $"spec.{field}: Secret {secret}: {problem}; until then servers get no other certificate");

    static Reading Read(ClusterView view, V1Secret secret, V1Secret? roots)
    {
        var (key, tls) = (view.Observation.Key, view.Spec.Tls ?? new());
        var pods = from shard in Enumerable.Range(0, view.Spec.Shards)
                   from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
                   select ClusterNames.StableHost(key, ClusterNames.Pod(key.Name, shard, ordinal));
        var service = $"{ClusterNames.ClientService(key.Name)}.{key.Namespace}.svc";
        var moreRoots = tls.CaSecret is null ? null : Credentials.Read(roots, tls.CaSecret.Key);
        var asksClients = tls.ClientCertificates != ClientCertificates.None;
        var read = ServerCertificate.Read(secret, [.. pods, service], out var problem, moreRoots, asksClients);
        return problem ?? new Reading(read!);
    }

    /// <summary>A certificate, or why it could never be used.</summary>
    union Reading(ServerCertificate, string);
}
