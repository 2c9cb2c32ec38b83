using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>A port on which the operator answers HTTP.</summary>
static class HttpPort
{
    /// <summary>Far more than scrapers open. Each takes memory, of which the pod has little. The port of the probes has no limit: who filled it could have the pod restarted.</summary>
    const int MaxTlsConnections = 100;

    /// <summary>Serves until disposed.</summary>
    /// <param name="port">Where, on all addresses.</param>
    /// <param name="option">The option that names the port.</param>
    /// <param name="certificate">For HTTPS; null for plain HTTP.</param>
    /// <param name="serve">Says how requests are answered.</param>
    /// <exception cref="UserErrorException">The port is taken.</exception>
    public static async Task<IAsyncDisposable> OpenAsync(int port, string option, X509Certificate2? certificate, Action<IApplicationBuilder> serve)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = certificate is null ? null : MaxTlsConnections;
            kestrel.ListenAnyIP(port, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                if (certificate is not null)
                {
                    listen.UseHttps(certificate);
                }
            });
        });
        var app = builder.Build();
        serve(app);
        try
        {
            await app.StartAsync();
            return app;
        }
        catch (IOException error) when (error.InnerException is AddressInUseException)
        {
            await app.DisposeAsync();
            throw new UserErrorException($"port {port} is taken; give another one with {option}, or 0 for none", error);
        }
    }

    public static Task AnswerAsync(this HttpContext context, HttpStatusCode code, string line)
    {
        context.Response.StatusCode = (int)code;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(line + "\n");
    }
}
