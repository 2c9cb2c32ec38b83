using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Tools.Tests.Login;

/// <summary>The certificates of the mock servers and of their clients.</summary>
static class LoginPki
{
    public const string TeleportName = "kube-teleport-proxy-alpn.teleport.localhost";

    public static X509Certificate2 Root { get; } = Create("root", issuer: null, IsAuthority());

    public static X509Certificate2 Server { get; } = Create("server", Root, ServerNames());

    static X509Certificate2 Intermediate { get; } = Create("intermediate", Root, IsAuthority());

    /// <summary>Returns PEM texts. A chained certificate is valid only with the intermediate that follows it.</summary>
    public static (string Chain, string Key) Client(string name, bool isChained)
    {
        var issuer = isChained ? Intermediate : Root;
        using var leaf = Create(name, issuer, X509BasicConstraintsExtension.CreateForEndEntity());
        using var key = leaf.GetECDsaPrivateKey()!;
        var rest = isChained ? Intermediate.ExportCertificatePem() : "";
        return ($"{leaf.ExportCertificatePem()}\n{rest}", key.ExportECPrivateKeyPem());
    }

    static X509BasicConstraintsExtension IsAuthority() => X509BasicConstraintsExtension.CreateForCertificateAuthority();

    static X509Extension ServerNames()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("api.localhost");
        names.AddDnsName(TeleportName);
        return names.Build();
    }

    static X509Certificate2 Create(string name, X509Certificate2? issuer, X509Extension extension)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(extension);
        if (issuer is null)
        {
            return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        }

        using var signed = request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }
}
