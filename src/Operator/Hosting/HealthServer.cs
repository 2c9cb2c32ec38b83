using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Slotwise.Operator.Hosting;

/// <summary>/healthz and /readyz over HTTP, for the probes of the operator's own pod.</summary>
static class HealthServer
{
    /// <summary>Serves until disposed.</summary>
    public static Task<IAsyncDisposable> StartAsync(OperatorHealth health, int port) =>
        HttpPort.OpenAsync(port, "--health-port", certificate: null, app => app.Run(context => context.Request.Path.Value switch
        {
            "/healthz" => ReportAsync(context, health.Fault),
            "/readyz" => ReportAsync(context, health.NotReady),
            _ => context.AnswerAsync(HttpStatusCode.NotFound, "there is /healthz and /readyz"),
        }));

    static Task ReportAsync(HttpContext context, string? trouble) =>
        context.AnswerAsync(trouble is null ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable, trouble ?? "ok");
}
