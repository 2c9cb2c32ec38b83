using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Slotwise.Redis.LibCrypto;

namespace Slotwise.Redis;

/// <summary>Creates TLS certificate contexts for key types that only OpenSSL supports.</summary>
/// <remarks>
/// On Linux, .NET uses OpenSSL for the handshake, which can sign with Ed25519 and RSA-PSS keys, but .NET has no class
/// to pass such keys in. So the context is created with a placeholder certificate, and then its two OpenSSL objects are
/// replaced. That relies on private members of .NET, so all are checked before either object is changed.
/// </remarks>
sealed class OpenSslContexts
{
    const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
    const string CertificateField = "CertificateHandle";
    const string KeyField = "KeyHandle";

    // The private members of SslStreamCertificateContext are used by reflection, so Native AOT must not trim them.
    const DynamicallyAccessedMemberTypes Used =
        DynamicallyAccessedMemberTypes.NonPublicConstructors | DynamicallyAccessedMemberTypes.NonPublicFields;

    readonly ConstructorInfo? _constructor;
    readonly FieldInfo? _certificate;
    readonly FieldInfo? _key;
    bool _isChecked;

    /// <summary>Looks up the private members through which an OpenSSL key is put into a TLS context.</summary>
    /// <param name="type">The runtime's <see cref="SslStreamCertificateContext"/>.</param>
    public OpenSslContexts([DynamicallyAccessedMembers(Used)] Type type)
    {
        Type[] parameters =
            [typeof(X509Certificate2), typeof(ReadOnlyCollection<X509Certificate2>), typeof(SslCertificateTrust)];
        _constructor = type.GetConstructor(Private, parameters);
        _certificate = type.GetField(CertificateField, Private);
        _key = type.GetField(KeyField, Private);
    }

    /// <summary>Checks that this .NET version has the private members needed to use Ed25519 and RSA-PSS keys.</summary>
    /// <exception cref="CryptographicException">The runtime's private members differ.</exception>
    public void CheckRuntime()
    {
        if (!_isChecked)
        {
            _ = CreateWithPlaceholder(new([]));
            _isChecked = true;
        }
    }

    /// <summary>Creates a TLS context for a certificate whose key is an OpenSSL handle that .NET cannot load.</summary>
    /// <exception cref="CryptographicException">The runtime's private members differ.</exception>
    public SslStreamCertificateContext Create(
        X509Certificate2 leaf, SafeHandle key, ReadOnlyCollection<X509Certificate2> issuers)
    {
        var made = CreateWithPlaceholder(issuers);
        ReplaceHandle(made.Certificate, leaf.Handle, X509_up_ref, X509_free);
        ReplaceHandle(made.Key, key.DangerousGetHandle(), EVP_PKEY_up_ref, EVP_PKEY_free);
        return (SslStreamCertificateContext)made.Context;
    }

    static void ReplaceHandle(SafeHandle handle, nint wanted, Func<nint, int> keep, Action<nint> release)
    {
        _ = keep(wanted);
        release(handle.DangerousGetHandle());
        Marshal.InitHandle(handle, wanted);
    }

    static CryptographicException Unsupported(string member) => new(
        $"Ed25519 and RSA-PSS keys do not work on {RuntimeInformation.FrameworkDescription}, as the private {member} "
            + $"of its {nameof(SslStreamCertificateContext)} has changed: use an RSA or ECDSA key, "
            + "or a native build of Slotwise (make downloads)");

    [SuppressMessage("Reliability", "CA2000", Justification = "the context keeps the certificate")]
    (object Context, SafeHandle Certificate, SafeHandle Key) CreateWithPlaceholder(
        ReadOnlyCollection<X509Certificate2> issuers)
    {
        using var placeholderKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var placeholder = new CertificateRequest("CN=stand-in", placeholderKey, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var context = Construct(placeholder, issuers);
        if (_certificate?.GetValue(context) is not SafeHandle certificate
            || certificate.DangerousGetHandle() != placeholder.Handle)
        {
            throw Unsupported($"field {CertificateField}");
        }

        if (_key?.GetValue(context) is not SafeHandle key || !IsKeyOf(placeholder, key))
        {
            throw Unsupported($"field {KeyField}");
        }

        return (context, certificate, key);
    }

    object Construct(X509Certificate2 placeholder, ReadOnlyCollection<X509Certificate2> issuers)
    {
        try
        {
            return _constructor?.Invoke([placeholder, issuers, null]) ?? throw Unsupported("constructor");
        }
        catch (TargetInvocationException)
        {
            throw Unsupported("constructor");
        }
    }
}
