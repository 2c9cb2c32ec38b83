using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Slotwise.Operator.Hosting;

/// <summary>Fails while the process cannot do its work, and reports what it is waiting for.</summary>
sealed class ReadinessCheck(OperatorHealth health) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult(
            health.NotReadyReason is { } why ? HealthCheckResult.Unhealthy(why) : HealthCheckResult.Healthy());
}
