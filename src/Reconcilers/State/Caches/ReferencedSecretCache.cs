using Slotwise.Kubernetes.Cache;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Watches a user's Secrets, and caches only the keys that a spec references. A spec can reference hundreds of Secrets,
/// and each may hold a megabyte of other data.
/// </summary>
/// <remarks>
/// An informer is named <c>SECRET/KEY,KEY</c>, so referencing another key reads the Secret again. Password keys are
/// marked in that name, as their values are truncated to just over the maximum length.
/// </remarks>
public static class ReferencedSecretCache
{
    const char PasswordPrefix = '?';

    static readonly string[] CertificateKeys =
        [ServerCertificate.CertificateKey, ServerCertificate.PrivateKey, ServerCertificate.AuthoritiesKey];

    /// <summary>Returns the names of a cluster's informers, one for each referenced Secret.</summary>
    public static IEnumerable<NamespacedName> InformersOf(RedisCluster cluster)
    {
        var (spec, certificate) = (cluster.Spec, ClusterNames.TlsSecret(cluster));
        var passwords = spec.Users.SelectMany(user => user.PasswordSecrets)
            .Concat(spec.Auth?.PasswordSecret is { } password ? [password] : []);
        var keys = passwords.Select(source => (source.Name, Key: PasswordPrefix + source.Key))
            .Concat(certificate is null ? [] : CertificateKeys.Select(key => (Name: certificate, Key: key)))
            .Concat(spec.Tls?.CaSecret is { } roots ? [(roots.Name, roots.Key)] : [])
            .ToLookup(source => source.Name, source => source.Key);
        return from secret in ClusterCaches.SecretsReferencedBy(cluster)
               let sorted = keys[secret.Name].Distinct().Order(StringComparer.Ordinal)
               select secret with { Name = $"{secret.Name}/{string.Join(',', sorted)}" };
    }

    public static InformerOptions<V1Secret> OptionsOf(NamespacedName informer) => new()
    {
        Namespace = informer.Namespace,
        FieldSelector = $"metadata.name={SecretOf(informer)}",
        Transform = secret => Trim(secret, informer.Name[(informer.Name.LastIndexOf('/') + 1)..].Split(',')),
    };

    /// <summary>Returns a cluster's synced Secrets by name, with null for one that does not exist.</summary>
    public static SortedDictionary<string, V1Secret?> Read(NamedInformers<V1Secret> informers, RedisCluster cluster)
    {
        var read = new SortedDictionary<string, V1Secret?>(StringComparer.Ordinal);
        foreach (var informer in InformersOf(cluster))
        {
            if (informers.List(informer) is { } found)
            {
                read[SecretOf(informer)] = found.Count == 0 ? null : found[0];
            }
        }

        return read;
    }

    static string SecretOf(NamespacedName informer) => informer.Name[..informer.Name.LastIndexOf('/')];

    static V1Secret Trim(V1Secret secret, string[] keys)
    {
        var data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var (key, value) in secret.Data?.AsEnumerable() ?? [])
        {
            if (keys.Contains(key) || keys.Contains(PasswordPrefix + key))
            {
                var keepsAll = keys.Contains(key) || value.Length <= Credentials.MaxPasswordLength;
                data[key] = keepsAll ? value : value[..(Credentials.MaxPasswordLength + 1)];
            }
        }

        // kubectl apply repeats the whole Secret in an annotation.
        var metadata = secret.Metadata with { Annotations = null, Labels = null, Finalizers = null };
        return secret with { Metadata = metadata, Data = data };
    }
}
