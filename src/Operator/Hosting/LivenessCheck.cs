using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Slotwise.Operator.Hosting;

/// <summary>Fails when the process is stuck and should be restarted.</summary>
sealed class LivenessCheck(OperatorHealth health) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
        Task.FromResult(health.Fault is { } fault ? HealthCheckResult.Unhealthy(fault) : HealthCheckResult.Healthy());
}
