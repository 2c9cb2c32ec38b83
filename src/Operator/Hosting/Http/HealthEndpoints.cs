using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>Serves /healthz and /readyz for the pod's probes.</summary>
static class HealthEndpoints
{
    const string Liveness = "liveness";
    const string Readiness = "readiness";

    public static HttpPort OnPort(int port) => new(port, "--health-port", app =>
    {
        Map(app, "/healthz", Liveness);
        Map(app, "/readyz", Readiness);
        app.Run(context => context.RespondAsync(HttpStatusCode.NotFound, "there is /healthz and /readyz"));
    });

    public static IServiceCollection AddProbes(this IServiceCollection services)
    {
        services.AddHealthChecks().AddCheck<LivenessCheck>(Liveness).AddCheck<ReadinessCheck>(Readiness);
        return services.AddSingleton<OperatorHealth>().AddSingleton<LivenessCheck>().AddSingleton<ReadinessCheck>();
    }

    static void Map(IApplicationBuilder app, string path, string name)
    {
        var options = new HealthCheckOptions { Predicate = check => check.Name == name, ResponseWriter = WriteAsync };
        app.MapWhen(context => context.Request.Path.Value == path, branch => branch.UseHealthChecks(null, options));
    }

    static Task WriteAsync(HttpContext context, HealthReport report) => report.Status == HealthStatus.Healthy
        ? context.RespondAsync(HttpStatusCode.OK, "ok")
        : context.RespondAsync(HttpStatusCode.ServiceUnavailable, report.Entries.Single().Value.Description!);
}
