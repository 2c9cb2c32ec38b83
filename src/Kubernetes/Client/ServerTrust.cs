using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// Trusts every certificate in a CA bundle as Go does, including an intermediate or the server's own, and tries all
/// that share a subject. By default, .NET accepts only a chain that ends at a self-signed root.
/// </summary>
static class ServerTrust
{
    const X509ChainStatusFlags NoRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    public static void Apply(SslClientAuthenticationOptions options, X509Certificate2Collection authorities)
    {
        options.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) => Verify(certificate as X509Certificate2, chain, errors, authorities);
    }

    // Checks the API server's certificate. Throws instead of returning false, so that the message gives the reason.
    static bool Verify(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, X509Certificate2Collection authorities)
    {
        if (certificate is null || chain is null)
        {
            throw new AuthenticationException("the server showed no certificate");
        }

        if ((errors & ~SslPolicyErrors.RemoteCertificateChainErrors) != 0)
        {
            throw new AuthenticationException($"the server's certificate, {certificate.Subject}, is for another host");
        }

        if (FindFault(chain, authorities) is { } fault && !authorities.Any(authority => IsTrustedBy(authority, certificate, chain.ChainPolicy)))
        {
            throw new AuthenticationException(fault);
        }

        return true;
    }

    static bool IsTrustedBy(X509Certificate2 authority, X509Certificate2 certificate, X509ChainPolicy policy)
    {
        using var chain = new X509Chain { ChainPolicy = policy.Clone() };
        chain.ChainPolicy.CustomTrustStore.Clear();
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        chain.Build(certificate);
        return FindFault(chain, [authority]) is null;
    }

    // Validates the chain from the server's certificate up to the first trusted one. Returns null if it is valid.
    static string? FindFault(X509Chain chain, X509Certificate2Collection authorities)
    {
        foreach (var element in chain.ChainElements)
        {
            var certificate = element.Certificate;
            var faults = element.ChainElementStatus.Aggregate(X509ChainStatusFlags.NoError, (all, status) => all | status.Status) & ~NoRoot;
            if (DateTime.Now < certificate.NotBefore || DateTime.Now > certificate.NotAfter)
            {
                faults |= X509ChainStatusFlags.NotTimeValid; // OpenSSL checks the last one's dates only for a root
            }

            if (faults != 0)
            {
                return $"the certificate {certificate.Subject} is refused: {faults}";
            }

            if (authorities.Any(authority => authority.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span)))
            {
                return null;
            }
        }

        return "the server's certificate is signed by no CA certificate of the CA bundle";
    }
}
