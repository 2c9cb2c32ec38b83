using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The certificate of a cluster's servers with its key and the roots to trust, all as PEM. Servers use it towards each
/// other as well, as server and as client.
/// </summary>
/// <param name="Certificate">The certificate, and those between it and the root.</param>
/// <param name="Key">Its private key.</param>
/// <param name="Authorities">The roots.</param>
/// <param name="From">From when on it and all its issuers are valid.</param>
/// <param name="Until">When the first of them ends. cert-manager issues certificates that outlast their root.</param>
public sealed record ServerCertificate(
    string Certificate, string Key, string Authorities, DateTimeOffset From, DateTimeOffset Until)
{
    public const string CertificateKey = "tls.crt";
    public const string PrivateKey = "tls.key";
    public const string AuthoritiesKey = "ca.crt";

    const int IdLength = 12;

    /// <summary>Tells this certificate from all others.</summary>
    public string Id { get; } = Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{Certificate}\n{Key}\n{Authorities}")))[..IdLength];

    /// <summary>The dates of the certificate itself, by which cert-manager renews it.</summary>
    public (DateTimeOffset From, DateTimeOffset Until) OwnDates { get; init; }

    /// <summary>Without its texts, as one of them is a private key.</summary>
    public override string ToString() => $"certificate {Id}";

    /// <summary>Reads it from a Secret of type kubernetes.io/tls.</summary>
    /// <param name="secret">The Secret.</param>
    /// <param name="names">The names by which clients and servers reach the servers.</param>
    /// <param name="problem">What is wrong with it and what to do; null if nothing is.</param>
    /// <param name="moreRoots">The roots of <c>spec.tls.caSecret</c>; null for none.</param>
    /// <param name="asksClients">Whether servers check the certificates of clients, which may have any root.</param>
    public static ServerCertificate? Read(
        V1Secret secret,
        IReadOnlyList<string> names,
        out string? problem,
        string? moreRoots = null,
        bool asksClients = false)
    {
        try
        {
            problem = null;
            return new CertificateReader(secret, moreRoots).Read(names, asksClients);
        }
        catch (FormatException e)
        {
            problem = e.Message;
            return null;
        }
    }

    /// <summary>
    /// The <see cref="Until"/> of a stored certificate; null for one that no server can load or trust.
    /// </summary>
    public static DateTimeOffset? EndOf(string certificate, string roots) =>
        PemCertificate.AllOf(certificate) is [_, ..] shown
            ? CertificateChain.FindAll(shown, PemCertificate.AllOf(roots), out _).FirstOrDefault()?.Until
            : null;
}
