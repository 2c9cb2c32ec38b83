using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Redis;

/// <summary>Joins a certificate with its private key, of any type that Redis takes. All texts are PEM.</summary>
/// <remarks>
/// On Linux, .NET shakes hands through OpenSSL, which signs with Ed25519 and RSA-PSS keys. But .NET has no class for
/// such keys, and so no way to pass one on. For them, the context is made with a stand-in, and then its two OpenSSL
/// objects are exchanged. That relies on private members of .NET: the tests of every key type fail if these change.
/// </remarks>
public static class CertificateKeys
{
    const string OpenSsl = "libcrypto.so.3";
    const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Whether the key is that of the first certificate.</summary>
    /// <exception cref="CryptographicException">The certificate cannot be read, or not on this system.</exception>
    public static bool Match(string certificate, string key)
    {
        using var leaf = X509Certificate2.CreateFromPem(certificate);
        if (!IsKnownToDotNet(leaf))
        {
            using var loaded = LoadKey(leaf, key);
            return loaded is not null;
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

    /// <exception cref="CryptographicException">A text cannot be read, or the two do not belong together.</exception>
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
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var standIn = new CertificateRequest("CN=stand-in", otherKey, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var context = NewContext(standIn, new([.. chain.Skip(1)]), trust: null);
        var certificateField = typeof(SslStreamCertificateContext).GetField("CertificateHandle", Private)!;
        var keyField = typeof(SslStreamCertificateContext).GetField("KeyHandle", Private)!;
        Exchange(certificateField, leaf.Handle, X509_up_ref, X509_free);
        Exchange(keyField, loaded.DangerousGetHandle(), EVP_PKEY_up_ref, EVP_PKEY_free);
        return context;

        void Exchange(FieldInfo field, nint wanted, Func<nint, int> keep, Action<nint> release)
        {
            var handle = (SafeHandle)field.GetValue(context)!;
            _ = keep(wanted);
            release(handle.DangerousGetHandle());
            Marshal.InitHandle(handle, wanted);
        }
    }

    static bool IsKnownToDotNet(X509Certificate2 certificate)
    {
        using var key = certificate.GetRSAPublicKey() ?? (AsymmetricAlgorithm?)certificate.GetECDsaPublicKey();
        return key is not null;
    }

    /// <returns>Null for a text that has no key of this certificate.</returns>
    static SafeEvpPKeyHandle? LoadKey(X509Certificate2 certificate, string key)
    {
        if (!OperatingSystem.IsLinux() || !NativeLibrary.TryLoad(OpenSsl, out _))
        {
            throw new CryptographicException($"keys of type {certificate.GetKeyAlgorithm()} need Linux with OpenSSL 3");
        }

        var text = Encoding.UTF8.GetBytes(key);
        var source = BIO_new(BIO_s_mem());
        _ = BIO_write(source, text, text.Length);

        // With an empty passphrase, OpenSSL asks for none on the terminal.
        var loaded = new SafeEvpPKeyHandle(PEM_read_bio_PrivateKey(source, 0, 0, [0]), ownsHandle: true);
        _ = BIO_free(source);
        var matches = !loaded.IsInvalid && X509_check_private_key(certificate.Handle, loaded.DangerousGetHandle()) == 1;
        ERR_clear_error();
        if (matches)
        {
            return loaded;
        }

        loaded.Dispose();
        return null;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    static extern SslStreamCertificateContext NewContext(
        X509Certificate2 target, ReadOnlyCollection<X509Certificate2> intermediates, SslCertificateTrust? trust);

    [DllImport(OpenSsl)]
    static extern nint BIO_s_mem();

    [DllImport(OpenSsl)]
    static extern nint BIO_new(nint type);

    [DllImport(OpenSsl)]
    static extern int BIO_write(nint target, byte[] data, int length);

    [DllImport(OpenSsl)]
    static extern int BIO_free(nint source);

    [DllImport(OpenSsl)]
    static extern nint PEM_read_bio_PrivateKey(nint source, nint reused, nint ask, byte[] passphrase);

    [DllImport(OpenSsl)]
    static extern int X509_check_private_key(nint certificate, nint key);

    [DllImport(OpenSsl)]
    static extern int X509_up_ref(nint certificate);

    [DllImport(OpenSsl)]
    static extern void X509_free(nint certificate);

    [DllImport(OpenSsl)]
    static extern int EVP_PKEY_up_ref(nint key);

    [DllImport(OpenSsl)]
    static extern void EVP_PKEY_free(nint key);

    [DllImport(OpenSsl)]
    static extern void ERR_clear_error();
}
