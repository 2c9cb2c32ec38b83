using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Redis;

/// <summary>OpenSSL functions for key types that .NET does not support.</summary>
static class LibCrypto
{
    const string Name = "libcrypto.so.3";

    public static bool IsInstalled => NativeLibrary.TryLoad(Name, out _);

    /// <summary>Returns false for an invalid handle too. Clears OpenSSL's error queue, which .NET also reads.</summary>
    public static bool IsKeyOf(X509Certificate2 certificate, SafeHandle key)
    {
        var matches = key is SafeEvpPKeyHandle
            && key is { IsInvalid: false, IsClosed: false }
            && X509_check_private_key(certificate.Handle, key.DangerousGetHandle()) == 1;
        ERR_clear_error();
        return matches;
    }

    [DllImport(Name)]
    public static extern nint BIO_s_mem();

    [DllImport(Name)]
    public static extern nint BIO_new(nint type);

    [DllImport(Name)]
    public static extern int BIO_write(nint target, byte[] data, int length);

    [DllImport(Name)]
    public static extern int BIO_free(nint source);

    [DllImport(Name)]
    public static extern nint PEM_read_bio_PrivateKey(
        nint source, nint reused, nint passphraseCallback, byte[] passphrase);

    [DllImport(Name)]
    static extern int X509_check_private_key(nint certificate, nint key);

    [DllImport(Name)]
    public static extern int X509_up_ref(nint certificate);

    [DllImport(Name)]
    public static extern void X509_free(nint certificate);

    [DllImport(Name)]
    public static extern int EVP_PKEY_up_ref(nint key);

    [DllImport(Name)]
    public static extern void EVP_PKEY_free(nint key);

    [DllImport(Name)]
    static extern void ERR_clear_error();
}
