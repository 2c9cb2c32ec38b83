using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Redis;

/// <summary>The TLS settings of a connection. Certificates and keys are PEM.</summary>
/// <param name="Authorities">The only root CAs that are trusted for the server's certificate.</param>
public sealed record RedisTls(string Authorities)
{
    /// <summary>The name that the server's certificate must have; null for the host of the endpoint.</summary>
    public string? ServerName { get; init; }

    /// <summary>The client certificate for servers that request one; null for none.</summary>
    public ClientCertificate? Certificate { get; init; }

    /// <summary>
    /// Server certificates (PEM) that are trusted even if they have expired or name another namespace, as after a
    /// restore. This lets the operator connect to install the next certificate.
    /// </summary>
    public string Pinned { get; init; } = "";

    /// <summary>Omits the PEM data, which includes a private key.</summary>
    public override string ToString() => $"TLS to {ServerName}";

    /// <summary>Skips the PEM data, which is several kilobytes long.</summary>
    public override int GetHashCode() => HashCode.Combine(ServerName);

    /// <exception cref="System.Security.Cryptography.CryptographicException">The PEM is invalid.</exception>
    public SslClientAuthenticationOptions For(RedisEndpoint endpoint) => new()
    {
        TargetHost = ServerName ?? endpoint.Host,
        CertificateChainPolicy = TrustedRoots.PolicyOf(Authorities),
        ClientCertificateContext = Certificate?.Load(),
        RemoteCertificateValidationCallback = IsTrusted,
    };

    bool IsTrusted(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors) =>
        TrustedRoots.Accepts(presented, chain, errors)
        || (presented is not null
            && TrustedRoots.Load(Pinned).Any(known => known.RawData.SequenceEqual(presented.GetRawCertData())));
}

/// <summary>A certificate with its chain, and its key.</summary>
public sealed record ClientCertificate(string Certificate, string Key)
{
    static readonly ConditionalWeakTable<ClientCertificate, SslStreamCertificateContext> Loaded = [];

    public override string ToString() => "a certificate";

    /// <summary>Parses the certificate and key, and caches the result.</summary>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The PEM is invalid.</exception>
    public SslStreamCertificateContext Load() =>
        Loaded.GetValue(this, texts => CertificateKeys.CreateContext(texts.Certificate, texts.Key));
}
