using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OpenTelemetry.Metrics;
using Slotwise.Operator.Telemetry;

namespace Slotwise.Operator.Hosting;

/// <summary>/metrics for Prometheus.</summary>
static class MetricsServer
{
    /// <summary>Serves until disposed.</summary>
    /// <param name="metrics">What.</param>
    /// <param name="port">Where.</param>
    /// <param name="check">Who may read, by HTTPS as tokens are sent; null for everybody, by plain HTTP.</param>
    public static Task<IAsyncDisposable> StartAsync(MeterProvider metrics, int port, ScraperCheck? check) =>
        HttpPort.OpenAsync(port, "--metrics-port", check is null ? null : CreateCertificate(), app =>
        {
            app.Use((context, next) => AdmitAsync(context, check, next));
            app.UseOpenTelemetryPrometheusScrapingEndpoint(metrics, predicate: _ => true, path: null, configureBranchedPipeline: null, optionsName: null);
        });

    static async Task AdmitAsync(HttpContext context, ScraperCheck? check, RequestDelegate next)
    {
        if (context.Request.Path != ScraperCheck.Path)
        {
            await context.AnswerAsync(HttpStatusCode.NotFound, $"there is {ScraperCheck.Path}");
        }
        else if (check is not null && await check.RefuseAsync(context.Request.Headers.Authorization, context.RequestAborted) is var (code, text))
        {
            await context.AnswerAsync(code, text);
        }
        else
        {
            await next(context);
        }
    }

    /// <summary>Self-signed, and gone with the process.</summary>
    static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=slotwise", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
    }
}
