using System.Formats.Asn1;
using System.Security.Cryptography;
using static Slotwise.Reconcilers.Objects.ServerCertificate;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Validates a user's TLS Secret, and rewrites its files with only the relevant PEM blocks. So OpenSSL in the servers
/// and .NET in the operator and gateway read the same, and a private key among the certificates is never copied.
/// </summary>
/// <param name="secret">The Secret of type kubernetes.io/tls.</param>
/// <param name="moreRoots">The CA certificates of <c>spec.tls.caSecret</c>; null for none.</param>
sealed class CertificateReader(V1Secret secret, string? moreRoots)
{
    const string MoreRootsField = "spec.tls.caSecret";

    /// <summary>The size above which tls.crt is trimmed to the chain. Peers reject handshakes over 100 KiB.</summary>
    const int LongestChain = 64 << 10;

    /// <summary>
    /// Why a malformed PEM block was skipped. That is a better error than the resulting broken chain.
    /// </summary>
    string? _overlooked;

    /// <exception cref="FormatException">The Secret is unusable; the message gives the cause and the fix.</exception>
    public ServerCertificate Read(IReadOnlyList<string> names, bool asksClients)
    {
        var (certificateText, keyText) = (Require(CertificateKey), Require(PrivateKey));
        var rootsText = moreRoots is null ? Require(AuthoritiesKey) : Credentials.Read(secret, AuthoritiesKey);
        try
        {
            var shown = ReadCertificates(CertificateKey, certificateText);
            var key = ReadKey(keyText);
            List<PemCertificate> trusted =
                [.. ReadCertificates(AuthoritiesKey, rootsText), .. ReadCertificates(MoreRootsField, moreRoots)];
            CheckKey(shown, key);
            Refuse(ChainRules.FindProblemOfLeaf(shown[0]));
            var chains = CertificateChain.FindAll(shown, trusted, out var faults);
            var chain = chains.FirstOrDefault() ?? throw new FormatException(ExplainNoChain(shown, trusted, faults));
            Refuse(chain.Links.Skip(1).Select(ChainRules.FindProblemOfIssuer).FirstOrDefault(one => one is not null));
            using var leaf = shown[0].Load();
            RefuseLacking([.. names.Where(name => !leaf.MatchesHostname(name, allowCommonName: false))]);
            return new ServerCertificate(
                AsGiven(certificateText, WriteShown(shown, chain)),
                AsGiven(keyText, key),
                AsGiven(rootsText, WriteRoots(trusted, chain, asksClients)),
                chains.Min(one => one.From),
                chain.Until)
            {
                OwnDates = (leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime()),
            };
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            throw new FormatException($"{CertificateKey} or one of its issuers cannot be used: {e.Message}", e);
        }
    }

    string Require(string key) => Credentials.Read(secret, key) ?? throw new FormatException(
        $"it has no key {key}: "
        + $"put it there{(key == AuthoritiesKey ? $", or name the CA certificate in {MoreRootsField}" : "")}");

    List<PemCertificate> ReadCertificates(string name, string? text)
    {
        if (text is null)
        {
            return [];
        }

        var certificates = PemCertificate.Read(ReadFile(name, text), out var damaged);
        damaged ??= certificates.FindIndex(IsDamaged) is >= 0 and var index ? index + 1 : null;
        Refuse(damaged is null ? null : $"certificate number {damaged} in {name} is damaged: store it as issued");
        Refuse(certificates.Count > 0 ? null : _overlooked ?? $"{name} has no block CERTIFICATE: put one there");
        return certificates;
    }

    static bool IsDamaged(PemCertificate certificate)
    {
        try
        {
            certificate.Load().Dispose();
            return false;
        }
        catch (CryptographicException)
        {
            return true;
        }
    }

    string ReadKey(string text)
    {
        var key = ReadFile(PrivateKey, text).Blocks.FirstOrDefault(block => block.IsPrivateKey);
        Refuse(key switch
        {
            null => _overlooked ?? $"{PrivateKey} has no block PRIVATE KEY: put the certificate's private key there",
            { IsEncrypted: true } => $"{PrivateKey} is protected by a passphrase: store it without one",
            { Label: "OPENSSH PRIVATE KEY" } => $"{PrivateKey} is in the format of OpenSSH: convert it to PKCS#8",
            _ when !AsnDecoder.TryReadEncodedValue(key.Content, AsnEncodingRules.BER, out _, out _, out _, out _) =>
                $"{PrivateKey} is damaged: store the whole key",
            _ => null,
        });
        return key!.Text;
    }

    PemFile ReadFile(string name, string text)
    {
        var file = PemFile.Read(text);
        var start = $"{name} cannot be read as PEM: ";
        Refuse(file.Damage is null ? null : start + file.Damage);
        _overlooked = file.Overlooked is null ? _overlooked : start + file.Overlooked;
        return file;
    }

    static void CheckKey(List<PemCertificate> shown, string key)
    {
        const int MostTried = 10;
        var owner = shown[..Math.Min(shown.Count, MostTried)].FindIndex(one => CertificateKeys.Match(one.Text, key));
        Refuse(owner switch
        {
            0 => null,
            < 0 => $"{PrivateKey} is not the key of {CertificateKey}: store the two that belong together",
            _ => $"the certificate of {PrivateKey} is number {owner + 1} in {CertificateKey}, "
                + "which is the wrong order: put it first, and its issuers after it",
        });
    }

    string ExplainNoChain(List<PemCertificate> shown, List<PemCertificate> trusted, List<string> faults)
    {
        var place = moreRoots is null ? AuthoritiesKey : $"{AuthoritiesKey} or {MoreRootsField}";
        var last = shown[0].FindIssuers([.. trusted, .. shown.Skip(1)]).LastOrDefault(shown[0]);
        var issuer = PemCertificate.Quote(last.Issuer);
        var remedy = $"add it to {AuthoritiesKey}, or name a Secret with it in {MoreRootsField}";
        return faults.Count > 0
                ? $"no CA certificate in {place} signed it ({string.Join(", ", faults)}): "
                    + "store the CA certificate of its issuer"
            : _overlooked ?? (trusted.Contains(last)
                ? $"{place} has only the intermediate {last}, and servers need its root {issuer}: {remedy}"
                : $"no CA certificate in {place} signed it, as its issuer {issuer} is not there: {remedy}");
    }

    static void RefuseLacking(List<string> names) => Refuse(names.Count == 0
        ? null
        : $"it is not valid for {names[0]}{(names.Count > 1 ? $" and {names.Count - 1} more names" : "")}: "
            + "have one issued with the names of the pods and the Service (docs/tls.md)");

    /// <summary>
    /// Returns tls.crt with the intermediates from ca.crt added, for clients that trust only the root.
    /// </summary>
    static string WriteShown(List<PemCertificate> shown, CertificateChain chain)
    {
        var needed = chain.Links.SkipLast(1).Prepend(shown[0]);
        var text = PemCertificate.Join([.. shown, .. needed]);
        text = text.Length > LongestChain ? PemCertificate.Join(needed) : text;
        Refuse(text.Length > LongestChain
            ? $"it has {text.Length >> 10} KiB with its intermediates, over the limit of {LongestChain >> 10}: "
                + "have one issued with a wildcard in place of many names"
            : null);
        return text;
    }

    /// <summary>
    /// Returns ca.crt with the servers' root ahead of same-named ones; OpenSSL may try only the first.
    /// </summary>
    static string WriteRoots(List<PemCertificate> trusted, CertificateChain chain, bool asksClients)
    {
        var root = chain.Links[^1];
        trusted.Insert(trusted.FindIndex(root.IsIssuedBy), root);
        var text = PemCertificate.Join(trusted);
        Refuse(text.Length > TlsFiles.LongestRoots && asksClients
            ? $"its CA certificates have {text.Length >> 10} KiB, over the limit of {TlsFiles.LongestRoots >> 10} with "
                + "spec.tls.clientCertificates: keep only the CA certificates of the servers and of their clients"
            : null);
        return text.Length > TlsFiles.LongestRoots ? root.Text : text;
    }

    /// <summary>
    /// Keeps the trailing newline of an otherwise unchanged file, so that the certificate keeps its ID.
    /// </summary>
    static string AsGiven(string? given, string written) => given == $"{written}\n" ? given : written;

    static void Refuse(string? problem)
    {
        if (problem is not null)
        {
            throw new FormatException(problem);
        }
    }
}
