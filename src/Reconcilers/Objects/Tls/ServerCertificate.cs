using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The certificate of a cluster's servers with its key and the CAs to trust, all as PEM. Servers also use it between
/// each other, as both TLS server and TLS client.
/// </summary>
/// <param name="Certificate">The certificate and its intermediates.</param>
/// <param name="From">The time from which the certificate and all its issuers are valid.</param>
/// <param name="Until">
/// The earliest expiry in the chain. cert-manager issues certificates that outlast their root.
/// </param>
public sealed record ServerCertificate(
    string Certificate, string Key, string Authorities, DateTimeOffset From, DateTimeOffset Until)
{
    public const string CertificateKey = "tls.crt";
    public const string PrivateKey = "tls.key";
    public const string AuthoritiesKey = "ca.crt";

    const int IdLength = 12;

    /// <summary>A hash that identifies this combination of certificate, key and CAs.</summary>
    public string Id { get; } = Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{Certificate}\n{Key}\n{Authorities}")))[..IdLength];

    /// <summary>The validity of the leaf certificate alone, by which cert-manager renews it.</summary>
    public (DateTimeOffset From, DateTimeOffset Until) LeafValidity { get; init; }

    /// <summary>Omits the PEM texts, as one of them is a private key.</summary>
    public override string ToString() => $"certificate {Id}";

    /// <summary>Reads and validates a Secret of type kubernetes.io/tls; null if it is unusable.</summary>
    /// <param name="names">The hostnames that the certificate must cover.</param>
    /// <param name="problem">What is wrong with the Secret and how to fix it; null if nothing is.</param>
    /// <param name="extraRoots">The CA certificates of <c>spec.tls.caSecret</c>; null for none.</param>
    /// <param name="verifiesClients">Whether servers verify client certificates, issued by any of the CAs.</param>
    public static ServerCertificate? Read(
        V1Secret secret,
        IReadOnlyList<string> names,
        out string? problem,
        string? extraRoots = null,
        bool verifiesClients = false)
    {
        try
        {
            problem = null;
            return new CertificateReader(secret, extraRoots).Read(names, verifiesClients);
        }
        catch (FormatException e)
        {
            problem = e.Message;
            return null;
        }
    }

    /// <summary>Returns when a stored certificate's chain expires; null if no server can load or trust it.</summary>
    public static DateTimeOffset? ExpiryOf(string certificate, string roots) =>
        PemCertificate.ParseAll(certificate) is [_, ..] presented
            ? CertificateChain.FindAll(presented, PemCertificate.ParseAll(roots), out _).FirstOrDefault()?.Until
            : null;
}
