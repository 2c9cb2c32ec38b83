using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Slotwise.Operator.Telemetry;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>Serves /metrics for Prometheus.</summary>
static class MetricsEndpoint
{
    /// <param name="authenticates">Whether scrapers must send a token. Tokens require HTTPS.</param>
    public static HttpPort OnPort(int port, bool authenticates) =>
        new(port, "--metrics-port", app => Configure(app, authenticates)) { UsesTls = authenticates };

    static void Configure(IApplicationBuilder app, bool authenticates)
    {
        var authorizer = authenticates ? app.ApplicationServices.GetRequiredService<ScraperAuthorizer>() : null;
        app.Use((context, next) => AdmitAsync(context, authorizer, next));
        app.UseOpenTelemetryPrometheusScrapingEndpoint(
            app.ApplicationServices.GetRequiredService<OperatorTelemetry>().Metrics,
            predicate: _ => true,
            path: null,
            configureBranchedPipeline: null,
            optionsName: null);
    }

    static async Task AdmitAsync(HttpContext context, ScraperAuthorizer? authorizer, RequestDelegate next)
    {
        if (context.Request.Path != ScraperAuthorizer.Path)
        {
            await context.RespondAsync(HttpStatusCode.NotFound, $"there is {ScraperAuthorizer.Path}");
        }
        else if (authorizer is not null
            && await authorizer.FindRejectionAsync(context.Request.Headers.Authorization, context.RequestAborted)
                is { } rejection)
        {
            await context.RespondAsync(rejection.Code, rejection.Text);
        }
        else
        {
            await next(context);
        }
    }
}
