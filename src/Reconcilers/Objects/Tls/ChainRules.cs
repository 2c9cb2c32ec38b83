using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Checks what OpenSSL requires of a chain's certificates besides signatures, as configured in the Redis and Valkey
/// images: TLS 1.3 and security level 2. A server starts despite some violations, and then nobody can connect.
/// </summary>
static class ChainRules
{
    public const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuthOid = "1.3.6.1.5.5.7.3.2";
    public const string AnyUsageOid = "2.5.29.37.0";

    const string Rsa = "1.2.840.113549.1.1.1";
    const string RsaPss = "1.2.840.113549.1.1.10";
    const string EllipticCurve = "1.2.840.10045.2.1";
    const string Ed25519 = "1.3.101.112";
    const int MinRsaBits = 2048;
    const string SupportedKeys = "RSA of at least 2048 bits, ECDSA on P-256, P-384 or P-521, or Ed25519";

    /// <summary>P-256, P-384 and P-521, as they are encoded in a certificate.</summary>
    static readonly string[] Curves = ["06082A8648CE3D030107", "06052B81040022", "06052B81040023"];

    /// <summary>RSA with MD5 and SHA-1, and ECDSA and DSA with SHA-1.</summary>
    static readonly string[] WeakSignatures =
        ["1.2.840.113549.1.1.4", "1.2.840.113549.1.1.5", "1.2.840.10045.4.1", "1.2.840.10040.4.3"];

    /// <summary>Returns what is wrong with the servers' own certificate and how to fix it; null if nothing.</summary>
    public static string? ValidateLeaf(PemCertificate leaf)
    {
        const X509KeyUsageFlags Signing = X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyAgreement;
        using var read = leaf.Load();
        var curve = Convert.ToHexString(read.GetKeyAlgorithmParameters() ?? []);
        var usage = read.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault()?.KeyUsages ?? Signing;
        return read.GetKeyAlgorithm() switch
        {
            not (Rsa or RsaPss or EllipticCurve or Ed25519) =>
                $"its key has the algorithm {read.PublicKey.Oid.FriendlyName ?? read.GetKeyAlgorithm()}, "
                + $"with which the TLS handshake fails on some servers: have one issued for {SupportedKeys}",
            EllipticCurve when !Curves.Contains(curve) =>
                $"its key is on no named curve that TLS 1.3 supports: have one issued for {SupportedKeys}",
            _ when (usage & Signing) == 0 =>
                "its key usage does not allow signing, which servers need to connect to each other: "
                + "have one issued with the usage \"digital signature\"",
            _ => Validate(leaf, "it"),
        };
    }

    /// <summary>Returns what is wrong with an intermediate or a root and how to fix it; null if nothing.</summary>
    public static string? ValidateIssuer(PemCertificate issuer) => Validate(issuer, $"its issuer {issuer}");

    static string? Validate(PemCertificate certificate, string which)
    {
        using var read = certificate.Load();
        if (read.GetKeyAlgorithm() is Rsa or RsaPss && CountRsaBits(read) is < MinRsaBits and var bits)
        {
            return $"{which} has an RSA key of {bits} bits, which OpenSSL refuses as too small: use {SupportedKeys}";
        }

        // A root is exempt, as its own signature is never verified.
        if (!certificate.IsRoot && WeakSignatures.Contains(read.SignatureAlgorithm.Value))
        {
            return $"{which} is signed with SHA-1 or MD5, which OpenSSL refuses: have it signed with SHA-256";
        }

        var uses = read.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages;
        return uses is null || (uses[ServerAuthOid] is not null && uses[ClientAuthOid] is not null)
            ? null
            : $"{which} may not be used by both TLS servers and TLS clients, but Redis servers act as both: "
                + "have one issued with the usages \"server auth\" and \"client auth\"";
    }

    static long CountRsaBits(X509Certificate2 certificate) =>
        new AsnReader(certificate.GetPublicKey(), AsnEncodingRules.BER).ReadSequence().ReadInteger().GetBitLength();
}
