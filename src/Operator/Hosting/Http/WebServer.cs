using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>Adds one Kestrel server to a host, with a separate request pipeline for each port.</summary>
static class WebServer
{
    /// <summary>
    /// Each TLS connection takes memory, and scrapers open far fewer than this. Plain ports have no limit, because a
    /// client that filled the port of the probes could get the pod restarted.
    /// </summary>
    const int MaxTlsConnections = 100;

    /// <summary>Call this before adding other hosted services, so that the server stops last.</summary>
    public static IHostBuilder UseHttpPorts(this IHostBuilder builder, params HttpPort[] ports)
    {
        var enabled = ports.Where(port => port.Number > 0).ToList();
        if (enabled.Count == 0)
        {
            // Add no web server: without any port, Kestrel would listen on its default one.
            return builder;
        }

        return builder
            .ConfigureWebHost(
                web => web.UseKestrelCore()
                    .ConfigureKestrel(kestrel => Listen(kestrel, enabled))
                    .Configure(app => Route(app, enabled)),
                web => web.SuppressEnvironmentConfiguration = true)
            .ConfigureServices(services =>
            {
                enabled.ForEach(port => services.AddSingleton(port));
                services.AddHostedService<WebServerShutdown>();
            });
    }

    static void Listen(KestrelServerOptions kestrel, List<HttpPort> ports)
    {
        kestrel.AddServerHeader = false;
        foreach (var port in ports)
        {
            kestrel.ListenAnyIP(port.Number, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                if (port.UsesTls)
                {
                    listen.Use(next => new ConnectionLimit(next, MaxTlsConnections).OnConnectedAsync);
                    listen.UseHttps(CreateCertificate());
                }
            });
        }
    }

    /// <summary>Routes by the port of the socket, because the client chooses the Host header.</summary>
    static void Route(IApplicationBuilder app, List<HttpPort> ports)
    {
        foreach (var port in ports)
        {
            app.MapWhen(context => context.Connection.LocalPort == port.Number, port.Configure);
        }
    }

    static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=slotwise", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
    }
}
