using System.Formats.Asn1;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// A certificate with only the subject and issuer that link it into a chain. A CA bundle has hundreds, and only the few
/// in one chain are worth the time and memory that <see cref="Load"/> takes.
/// </summary>
/// <param name="Text">The PEM text, normalized so that it is equal whichever file it came from.</param>
sealed record PemCertificate(string Text, string Subject, string Issuer)
{
    /// <summary>The most issuers to consider: more than any real chain has, including renewed issuers.</summary>
    const int MaxIssuers = 32;

    static readonly Asn1Tag TagZero = new(TagClass.ContextSpecific, 0, isConstructed: true);
    static readonly ConditionalWeakTable<string, List<PemCertificate>> Cache = [];

    public bool IsRoot => IsIssuedBy(this);

    /// <summary>The certificates of a file, without those that cannot be read.</summary>
    public static IReadOnlyList<PemCertificate> ParseAll(string text) =>
        Cache.GetValue(text, file => Read(PemFile.Read(file), out _));

    /// <param name="damaged">The 1-based position of the first unreadable certificate; null if there is none.</param>
    public static List<PemCertificate> Read(PemFile file, out int? damaged)
    {
        var certificates = new List<PemCertificate>();
        damaged = null;
        foreach (var (index, block) in file.Blocks.Where(block => block.IsCertificate).Index())
        {
            try
            {
                var reader = new AsnReader(block.Content, AsnEncodingRules.BER);
                var certificate = Parse(reader.ReadEncodedValue());
                certificates.AddRange(IsRejected(reader) ? [] : [certificate]);
            }
            catch (Exception e) when (e is AsnContentException or CryptographicException)
            {
                damaged ??= index + 1;
            }
        }

        return certificates;
    }

    public static string Join(IEnumerable<PemCertificate> certificates) =>
        string.Join('\n', certificates.Select(certificate => certificate.Text).Distinct());

    /// <summary>Whether the other certificate's subject is this one's issuer. No signature is checked.</summary>
    public bool IsIssuedBy(PemCertificate other) => Issuer.Equals(other.Subject, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns this certificate's issuer, that one's issuer and so on, matched by name alone.</summary>
    public List<PemCertificate> FindIssuers(IReadOnlyList<PemCertificate> candidates)
    {
        var found = new List<PemCertificate>();
        for (var next = -1; next < found.Count; next++)
        {
            var issuers = candidates.Where((next < 0 ? this : found[next]).IsIssuedBy).Except(found);
            found.AddRange([.. issuers.Take(MaxIssuers - found.Count)]);
        }

        return found;
    }

    /// <exception cref="CryptographicException">The certificate is corrupt.</exception>
    public X509Certificate2 Load() => X509Certificate2.CreateFromPem(Text);

    public override string ToString() => Quote(Subject);

    /// <summary>Quotes, sanitizes and truncates a distinguished name for use in a message.</summary>
    public static string Quote(string name) =>
        $"\"{string.Concat(name.Where(letter => !char.IsControl(letter)).Take(100))}\"";

    static PemCertificate Parse(ReadOnlyMemory<byte> encoded)
    {
        var fields = new AsnReader(encoded, AsnEncodingRules.BER).ReadSequence().ReadSequence();
        if (fields.PeekTag() == TagZero)
        {
            fields.ReadEncodedValue(); // version
        }

        fields.ReadEncodedValue(); // serial number
        fields.ReadEncodedValue(); // signature algorithm
        var issuer = new X500DistinguishedName(fields.ReadEncodedValue().Span);
        fields.ReadEncodedValue(); // validity
        var subject = new X500DistinguishedName(fields.ReadEncodedValue().Span);
        return new(PemEncoding.WriteString("CERTIFICATE", encoded.Span), subject.Name, issuer.Name);
    }

    /// <summary>Whether the trust settings after a TRUSTED CERTIFICATE reject it for TLS.</summary>
    static bool IsRejected(AsnReader rest)
    {
        for (var trust = rest.HasData ? rest.ReadSequence() : rest; trust.HasData; trust.ReadEncodedValue())
        {
            for (var uses = trust.PeekTag() == TagZero ? trust.Clone().ReadSequence(TagZero) : null;
                uses is { HasData: true };)
            {
                if (uses.ReadObjectIdentifier()
                    is ChainRules.ServerAuthOid or ChainRules.ClientAuthOid or ChainRules.AnyUsageOid)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
