using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>Parses PEM certificates and keys. Errors name the origin of the data, and never quote it.</summary>
static class PemCertificates
{
    public static X509Certificate2Collection ReadAuthorities(string pem, string origin)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException exception)
        {
            throw new KubernetesConfigurationException($"{origin} holds a certificate that cannot be read: {exception.Message}", exception);
        }

        return certificates.Count > 0 ? certificates : throw new KubernetesConfigurationException($"{origin} holds no PEM certificate");
    }

    /// <summary>Reads a chain, and its first certificate's RSA or EC key in PKCS #1, SEC 1 or PKCS #8 form.</summary>
    public static Credential ReadClient(string chainPem, string certificateOrigin, string keyPem, string keyOrigin)
    {
        try
        {
            var certificate = X509Certificate2.CreateFromPem(chainPem, keyPem);
            if (OperatingSystem.IsWindows())
            {
                // Schannel cannot use a key that exists only in memory.
                certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
            }

            var intermediates = new X509Certificate2Collection();
            intermediates.ImportFromPem(chainPem);
            intermediates.RemoveAt(0);
            return new Credential(null, certificate) { Intermediates = intermediates };
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new KubernetesConfigurationException($"{certificateOrigin} and {keyOrigin} are not a PEM certificate and its private key: {exception.Message}", exception);
        }
    }
}
