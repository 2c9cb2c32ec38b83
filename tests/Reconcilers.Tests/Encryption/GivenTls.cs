using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Encryption;

/// <summary>Certificates and encryption, as Secrets and servers have them.</summary>
static class GivenTls
{
    public const string SecretName = "orders-tls";

    static readonly string[] Names = ["*.orders-nodes.default.svc", "orders.default.svc"];

    public static readonly TestAuthority Authority = new(Given.Now);
    public static readonly ServerCertificate First = Read(NewSecret(Authority));
    public static readonly ServerCertificate Renewed = Read(NewSecret(Authority));

    /// <summary>The spec asks for TLS.</summary>
    public static Given WantsTls(this Given given, TlsMode mode = TlsMode.Optional) => given.Wants(spec => spec with
    {
        Tls = new RedisClusterTls { SecretName = SecretName, Mode = mode },
    });

    /// <summary>A Secret of type kubernetes.io/tls.</summary>
    public static V1Secret NewSecret(
        TestAuthority authority,
        IEnumerable<string>? names = null,
        double daysAgo = 1,
        double daysLeft = 90,
        bool onlyServers = false)
    {
        var (certificate, key) = authority.Issue(names ?? Names, daysAgo, daysLeft, onlyServers);
        return Secret(certificate, key, authority.Root);
    }

    public static V1Secret Secret(string certificate, string key, string roots) => new()
    {
        Metadata = new V1ObjectMeta { Name = SecretName, Uid = Guid.NewGuid().ToString(), ResourceVersion = "1" },
        Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
        {
            ["tls.crt"] = Encoding.UTF8.GetBytes(certificate),
            ["tls.key"] = Encoding.UTF8.GetBytes(key),
            ["ca.crt"] = Encoding.UTF8.GetBytes(roots),
        },
    };

    public static V1Secret Secret(ServerCertificate certificate) =>
        Secret(certificate.Certificate, certificate.Key, certificate.Authorities);

    public static ServerCertificate Read(V1Secret secret, string name = "orders-0-0.orders-nodes.default.svc") =>
        ServerCertificate.Read(secret, [name], out var problem)
        ?? throw new InvalidOperationException(problem);

    /// <summary>The user's Secret; null where it does not exist.</summary>
    public static Given CertificateIs(this Given given, V1Secret? secret) => given.Observed(observation => observation with
    {
        ReferencedSecrets = new SortedDictionary<string, V1Secret?>(StringComparer.Ordinal) { [SecretName] = secret },
    });

    /// <summary>Every server offers TLS with this certificate, and the Secret with the credentials has its files.</summary>
    public static Given OffersTls(this Given given, ServerCertificate certificate, string? authorities = null, bool isOnly = false) =>
        given.Directives(
        [
            .. new TlsSettings(certificate.Id, authorities ?? certificate.Id, ClientCertificates.None).Directives,
            new("port", isOnly ? "0" : "6379"),
        ]).Stores(certificate);

    /// <summary>The Secret with the credentials has the files of this certificate, as its newest.</summary>
    public static Given Stores(this Given given, ServerCertificate certificate) =>
        given.Observed(observation =>
        {
            var secret = observation.Objects.Secrets[0];
            var data = new SortedDictionary<string, byte[]>(secret.Data!.ToDictionary(), StringComparer.Ordinal);
            foreach (var (name, text) in TlsFiles.Of(secret).With(certificate).ByName)
            {
                data[name] = Encoding.UTF8.GetBytes(text);
            }

            return observation with { Objects = observation.Objects with { Secrets = [secret with { Data = data }] } };
        });

    /// <summary>One server has shown this certificate, and has gone on working.</summary>
    public static Given HasPassed(this Given given, ServerCertificate certificate) => given.Observed(observation =>
    {
        var version = NewValue.VersionOf(Member.Of(observation.Pods)[0]);
        var notes = new CanaryAnnotation([new("spec.tls (the certificate)", $"{certificate.Id} None", [version])]);
        var map = observation.Objects.ConfigMaps[0];
        var annotations = map.Metadata.Annotations!.ToDictionary();
        annotations[CanaryAnnotation.Annotation.Name] = notes.Text!;
        var noted = map with { Metadata = map.Metadata with { Annotations = annotations } };
        return observation with { Objects = observation.Objects with { ConfigMaps = [noted] } };
    });

    /// <summary>Every server talks to the others by TLS.</summary>
    public static Given EncryptsLinks(this Given given) => given.Directives(LinkEncryption.Encrypted.Directives);

    /// <summary>Servers start with this.</summary>
    public static Given StartsWith(this Given given, TlsConfig config) => given.Observed(observation =>
    {
        var map = observation.Objects.ConfigMaps[0];
        var data = new SortedDictionary<string, string>(map.Data!.ToDictionary(), StringComparer.Ordinal)
        {
            [TlsConfig.Key] = config.ToString(),
        };
        return observation with { Objects = observation.Objects with { ConfigMaps = [map with { Data = data }] } };
    });

    /// <summary>Servers report these directives besides the others.</summary>
    public static Given Directives(
        this Given given, IReadOnlyList<KeyValuePair<string, string>> directives, string? onlyOn = null) =>
        given.Observed(observation => observation with
        {
            Pods =
            [
                .. observation.Pods.Select(pod => pod.Server is null || (onlyOn ?? pod.Name) != pod.Name ? pod : pod with
                {
                    Server = pod.Server with { Config = With(pod.Server.Config, directives) },
                }),
            ],
        });

    static SortedDictionary<string, string> With(
        IReadOnlyDictionary<string, string> config, IReadOnlyList<KeyValuePair<string, string>> directives)
    {
        var changed = new SortedDictionary<string, string>(config.ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in directives)
        {
            changed[name] = value;
        }

        return changed;
    }
}
