using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Redis;

/// <summary>Checks the certificate of a peer against given roots, and no others.</summary>
public static class TrustedRoots
{
    /// <summary>Caches parsed certificates. They use native memory, so a copy per connection would pile up.</summary>
    static readonly ConditionalWeakTable<string, X509Certificate2Collection> Loaded = [];

    /// <summary>A policy that trusts the roots of a PEM text, and downloads nothing.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The text cannot be read.</exception>
    public static X509ChainPolicy PolicyOf(string roots)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(Load(roots));
        return policy;
    }

    /// <summary>
    /// Whether the peer's certificate is trusted. Without key identifiers, chain building tries only the first root
    /// with a given subject, so roots that share a subject are tried one by one.
    /// </summary>
    public static bool Accepts(X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || presented is not X509Certificate2 certificate)
        {
            return errors == SslPolicyErrors.None;
        }

        var issuer = chain!.ChainElements[^1].Certificate.Issuer;
        var trusted = chain.ChainPolicy.CustomTrustStore;
        var sameSubject = trusted.Where(root => root.Subject == issuer).ToList();
        return sameSubject.Count > 1 && sameSubject.Exists(root =>
        {
            using var again = new X509Chain { ChainPolicy = chain.ChainPolicy.Clone() };
            again.ChainPolicy.CustomTrustStore.Clear();
            again.ChainPolicy.CustomTrustStore.AddRange(trusted.Except(sameSubject).Append(root).ToArray());
            return again.Build(certificate);
        });
    }

    internal static X509Certificate2Collection Load(string text) => Loaded.GetValue(text, pem =>
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates;
    });
}
