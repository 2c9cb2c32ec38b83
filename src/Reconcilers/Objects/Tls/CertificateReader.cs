using System.Formats.Asn1;
using System.Security.Cryptography;
using static Slotwise.Reconcilers.Objects.ServerCertificate;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Validates a user's TLS Secret, and rewrites its files with only the relevant PEM blocks. So OpenSSL in the servers
/// and .NET in the operator and gateway read the same, and a private key among the certificates is never copied.
/// </summary>
/// <param name="secret">The Secret of type kubernetes.io/tls.</param>
/// <param name="extraRoots">The CA certificates of <c>spec.tls.caSecret</c>; null for none.</param>
sealed class CertificateReader(V1Secret secret, string? extraRoots)
{
    const string ExtraRootsField = "spec.tls.caSecret";

    /// <summary>The size above which tls.crt is trimmed to the chain. Peers reject handshakes over 100 KiB.</summary>
    const int MaxChainLength = 64 << 10;

    /// <summary>Why a malformed PEM block was skipped. It is reported instead of the resulting chain error.</summary>
    string? _skipReason;

    /// <exception cref="FormatException">The Secret is unusable; the message gives the cause and the fix.</exception>
    public ServerCertificate Read(IReadOnlyList<string> names, bool verifiesClients)
    {
        var (certificateText, keyText) = (Require(CertificateKey), Require(PrivateKey));
        var rootsText = extraRoots is null ? Require(AuthoritiesKey) : Credentials.Read(secret, AuthoritiesKey);
        try
        {
            var presented = ReadCertificates(CertificateKey, certificateText);
            var key = ReadKey(keyText);
            List<PemCertificate> trusted =
                [.. ReadCertificates(AuthoritiesKey, rootsText), .. ReadCertificates(ExtraRootsField, extraRoots)];
            CheckKey(presented, key);
            ThrowIfProblem(ChainRules.ValidateLeaf(presented[0]));
            var chains = CertificateChain.FindAll(presented, trusted, out var errors);
            var chain = chains.FirstOrDefault()
                ?? throw new FormatException(ExplainNoChain(presented, trusted, errors));
            ThrowIfProblem(
                chain.Links.Skip(1).Select(ChainRules.ValidateIssuer).FirstOrDefault(one => one is not null));
            using var leaf = presented[0].Load();
            ThrowIfNamesMissing([.. names.Where(name => !leaf.MatchesHostname(name, allowCommonName: false))]);
            return new ServerCertificate(
                KeepTrailingNewline(certificateText, WriteChain(presented, chain)),
                KeepTrailingNewline(keyText, key),
                KeepTrailingNewline(rootsText, WriteRoots(trusted, chain, verifiesClients)),
                chains.Min(one => one.From),
                chain.Until)
            {
                LeafValidity = (leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime()),
            };
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            throw new FormatException($"{CertificateKey} or one of its issuers cannot be used: {e.Message}", e);
        }
    }

    string Require(string key) => Credentials.Read(secret, key) ?? throw new FormatException(
        $"it has no key {key}: "
        + $"put it there{(key == AuthoritiesKey ? $", or name the CA certificate in {ExtraRootsField}" : "")}");

    List<PemCertificate> ReadCertificates(string name, string? text)
    {
        if (text is null)
        {
            return [];
        }

        var certificates = PemCertificate.Read(ReadFile(name, text), out var damaged);
        damaged ??= certificates.FindIndex(IsDamaged) is >= 0 and var index ? index + 1 : null;
        ThrowIfProblem(
            damaged is null ? null : $"certificate number {damaged} in {name} is damaged: store it as issued");
        ThrowIfProblem(
            certificates.Count > 0 ? null : _skipReason ?? $"{name} has no block CERTIFICATE: put one there");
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
        ThrowIfProblem(key switch
        {
            null => _skipReason ?? $"{PrivateKey} has no block PRIVATE KEY: put the certificate's private key there",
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
        ThrowIfProblem(file.Error is null ? null : start + file.Error);
        _skipReason = file.SkipReason is null ? _skipReason : start + file.SkipReason;
        return file;
    }

    static void CheckKey(List<PemCertificate> presented, string key)
    {
        const int MaxTried = 10;
        var owner =
            presented[..Math.Min(presented.Count, MaxTried)].FindIndex(one => CertificateKeys.Match(one.Text, key));
        ThrowIfProblem(owner switch
        {
            0 => null,
            < 0 => $"{PrivateKey} is not the key of {CertificateKey}: store the two that belong together",
            _ => $"the certificate of {PrivateKey} is number {owner + 1} in {CertificateKey}, "
                + "which is the wrong order: put it first, and its issuers after it",
        });
    }

    string ExplainNoChain(List<PemCertificate> presented, List<PemCertificate> trusted, List<string> errors)
    {
        var place = extraRoots is null ? AuthoritiesKey : $"{AuthoritiesKey} or {ExtraRootsField}";
        var last = presented[0].FindIssuers([.. trusted, .. presented.Skip(1)]).LastOrDefault(presented[0]);
        var issuer = PemCertificate.Quote(last.Issuer);
        var remedy = $"add it to {AuthoritiesKey}, or name a Secret with it in {ExtraRootsField}";
        return errors.Count > 0
                ? $"no CA certificate in {place} signed it ({string.Join(", ", errors)}): "
                    + "store the CA certificate of its issuer"
            : _skipReason ?? (trusted.Contains(last)
                ? $"{place} has only the intermediate {last}, and servers need its root {issuer}: {remedy}"
                : $"no CA certificate in {place} signed it, as its issuer {issuer} is not there: {remedy}");
    }

    static void ThrowIfNamesMissing(List<string> names) => ThrowIfProblem(names.Count == 0
        ? null
        : $"it is not valid for {names[0]}{(names.Count > 1 ? $" and {names.Count - 1} more names" : "")}: "
            + "have one issued with the names of the pods and the Service (docs/tls.md)");

    /// <summary>
    /// Returns tls.crt with the intermediates from ca.crt added, for clients that trust only the root.
    /// </summary>
    static string WriteChain(List<PemCertificate> presented, CertificateChain chain)
    {
        var needed = chain.Links.SkipLast(1).Prepend(presented[0]);
        var text = PemCertificate.Join([.. presented, .. needed]);
        text = text.Length > MaxChainLength ? PemCertificate.Join(needed) : text;
        ThrowIfProblem(text.Length > MaxChainLength
            ? $"it has {text.Length >> 10} KiB with its intermediates, over the limit of {MaxChainLength >> 10}: "
                + "have one issued with a wildcard in place of many names"
            : null);
        return text;
    }

    /// <summary>
    /// Returns ca.crt with the servers' root ahead of same-named ones; OpenSSL may try only the first.
    /// </summary>
    static string WriteRoots(List<PemCertificate> trusted, CertificateChain chain, bool verifiesClients)
    {
        var root = chain.Links[^1];
        trusted.Insert(trusted.FindIndex(root.IsIssuedBy), root);
        var text = PemCertificate.Join(trusted);
        ThrowIfProblem(text.Length > TlsFiles.MaxRootsLength && verifiesClients
            ? $"its CA certificates have {text.Length >> 10} KiB, over the limit of {TlsFiles.MaxRootsLength >> 10} "
                + "with spec.tls.clientCertificates: keep only the CA certificates of the servers and of their clients"
            : null);
        return text.Length > TlsFiles.MaxRootsLength ? root.Text : text;
    }

    /// <summary>
    /// Keeps the trailing newline of a PEM file that rewriting left otherwise unchanged, as the certificate's ID is a
    /// hash of that text and must not change.
    /// </summary>
    static string KeepTrailingNewline(string? given, string written) => given == $"{written}\n" ? given : written;

    static void ThrowIfProblem(string? problem)
    {
        if (problem is not null)
        {
            throw new FormatException(problem);
        }
    }
}
