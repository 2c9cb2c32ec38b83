using System.Net;
using System.Net.Security;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Client;

/// <summary>Configures the connections to the API server: TLS, the proxy and the detection of dead peers.</summary>
public static class ServerConnection
{
    /// <summary>Requests must use this version, as .NET can repeat a header only in HTTP/1.1.</summary>
    public static Version VersionFor(KubernetesConfiguration configuration) =>
        configuration.ImpersonationHeaders.Any(header => header.Value.Contains(HeaderLinesEncoding.Separator))
            ? HttpVersion.Version11
            : HttpVersion.Version20;

    public static void Configure(
        SocketsHttpHandler handler, KubernetesConfiguration configuration, Credential credential)
    {
        handler.ConnectTimeout = TimeSpan.FromSeconds(10);
        handler.EnableMultipleHttp2Connections = true;

        // A watch may be idle for minutes, and only pings detect a dead connection. The sum of both times is short
        // enough for a leader to renew its lease over another connection.
        handler.KeepAlivePingDelay = TimeSpan.FromSeconds(3);
        handler.KeepAlivePingTimeout = TimeSpan.FromSeconds(4);
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests;
        handler.PooledConnectionIdleTimeout = TimeSpan.FromMinutes(2);
        handler.AutomaticDecompression = DecompressionMethods.GZip;
        handler.AllowAutoRedirect = false; // A redirect would carry the credential elsewhere.
        handler.UseCookies = false;
        handler.Proxy = configuration.Proxy;
        handler.UseProxy = configuration.Proxy is not null;
        handler.RequestHeaderEncodingSelector = (name, _) =>
            name.StartsWith("Impersonate-", StringComparison.OrdinalIgnoreCase) ? new HeaderLinesEncoding(name) : null;

        handler.SslOptions = new SslClientAuthenticationOptions
        {
            ClientCertificateContext = credential.Certificate is { } certificate
                ? SslStreamCertificateContext.Create(certificate, credential.Intermediates, offline: true)
                : null,
        };
        if (configuration.SkipTlsVerify)
        {
#pragma warning disable CA5359 // the user asked for it: insecure-skip-tls-verify
            handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
#pragma warning restore CA5359
        }
        else if (configuration.CertificateAuthorities is { } authorities)
        {
            ServerTrust.Apply(handler.SslOptions, authorities);
        }
    }
}
