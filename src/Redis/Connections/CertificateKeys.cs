using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Slotwise.Redis.LibCrypto;

namespace Slotwise.Redis;

/// <summary>Pairs a PEM certificate with its PEM private key, for every key type that Redis supports.</summary>
public static class CertificateKeys
{
    static readonly OpenSslContexts Contexts = new(typeof(SslStreamCertificateContext));

    /// <summary>Whether the key belongs to the first certificate.</summary>
    /// <exception cref="CryptographicException">The certificate is invalid, or unsupported on this system.</exception>
    public static bool Match(string certificate, string key) => Match(certificate, key, Contexts);

    internal static bool Match(string certificate, string key, OpenSslContexts contexts)
    {
        using var leaf = X509Certificate2.CreateFromPem(certificate);
        if (!IsKnownToDotNet(leaf))
        {
            using var loaded = LoadKey(leaf, key);
            if (loaded is null)
            {
                return false;
            }

            // The operator presents the servers' certificate as a client, so .NET must be able to use this key.
            contexts.CheckRuntime();
            return true;
        }

        try
        {
            using var withKey = X509Certificate2.CreateFromPem(certificate, key);
            return true;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    /// <exception cref="CryptographicException">The PEM is invalid, or the key does not match.</exception>
    [SuppressMessage("Reliability", "CA2000", Justification = "the context keeps the certificates")]
    internal static SslStreamCertificateContext CreateContext(string certificate, string key)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate);
        using var leaf = X509Certificate2.CreateFromPem(certificate);
        if (IsKnownToDotNet(leaf))
        {
            var withKey = X509Certificate2.CreateFromPem(certificate, key);
            return SslStreamCertificateContext.Create(withKey, chain, offline: true);
        }

        using var loaded = LoadKey(leaf, key) ?? throw new CryptographicException("the key is not the certificate's");
        return Contexts.Create(leaf, loaded, new([.. chain.Skip(1)]));
    }

    static bool IsKnownToDotNet(X509Certificate2 certificate)
    {
        using var key = certificate.GetRSAPublicKey() ?? (AsymmetricAlgorithm?)certificate.GetECDsaPublicKey();
        return key is not null;
    }

    /// <returns>Null if the PEM has no key that matches the certificate.</returns>
    static SafeEvpPKeyHandle? LoadKey(X509Certificate2 certificate, string key)
    {
        if (!OperatingSystem.IsLinux() || !LibCrypto.IsInstalled)
        {
            throw new CryptographicException($"keys of type {certificate.GetKeyAlgorithm()} need Linux with OpenSSL 3");
        }

        var text = Encoding.UTF8.GetBytes(key);
        var source = BIO_new(BIO_s_mem());
        _ = BIO_write(source, text, text.Length);

        // The empty passphrase keeps OpenSSL from prompting on the terminal.
        var loaded = new SafeEvpPKeyHandle(PEM_read_bio_PrivateKey(source, 0, 0, [0]), ownsHandle: true);
        _ = BIO_free(source);
        if (IsKeyOf(certificate, loaded))
        {
            return loaded;
        }

        loaded.Dispose();
        return null;
    }
}
