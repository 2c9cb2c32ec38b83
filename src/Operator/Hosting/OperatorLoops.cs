using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.LeaderElection;
using Slotwise.Operator.Telemetry;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Runs the informers and controllers of all kinds. Informers also run on a standby. Controllers start once their
/// caches are synced and, with leader election, this process holds the lease.
/// </summary>
sealed class OperatorLoops(
    IOptions<OperatorOptions> options,
    ApiDiscovery discovery,
    Func<OperatorEnvironment, KindServices> createServices,
    IReadOnlyList<Func<KindServices, HostedKind>> kindFactories,
    OperatorHealth health,
    OperatorLog log,
    TimeProvider time,
    LeaderElector? elector = null,
    OperatorTelemetry? telemetry = null) : BackgroundService
{
    /// <summary>The time to finish reconciles and release the lease. Kubernetes kills the pod after 30 s.</summary>
    static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(25);

    /// <summary>A reconcile that runs this long has ignored its cancellation.</summary>
    static readonly TimeSpan StuckAfter = RedisClusterController.Options.ReconcileTimeout!.Value * 2;

    static readonly TimeSpan FirstReport = TimeSpan.FromSeconds(2);
    static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The resource kinds. Only the first affects readiness: after an upgrade of the image alone, a newer kind lacks
    /// its CRD or RBAC permissions. Its controller then waits for its caches, while the others work.
    /// </summary>
    public static readonly IReadOnlyList<Func<KindServices, HostedKind>> AllKinds =
        [RedisClusterHosting.Create, RedisBackupHosting.Create, RedisRestoreHosting.Create];

    /// <exception cref="LeadershipLostException">Another process may lead now.</exception>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        log.Starting(ProgramVersion.Text, options.Value.Scope, options.Value.Kubernetes.Server);
        var services = createServices(await discovery.WaitForApiAsync(stoppingToken));
        var kinds = kindFactories.Select(create => create(services)).ToList();
        health.SetRunning(kinds[0].Informers, () => FindFault(kinds.Max(kind => kind.Queue.LongestRunning)));
        var informers = kinds.SelectMany(kind => kind.Informers).ToList();
        var running = new ControllerHost(informers, token => LeadAsync(kinds, token), elector).RunAsync(stoppingToken);

        await running.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stoppingToken.IsCancellationRequested)
        {
            await running;
            throw new InvalidOperationException("a controller or informer stopped unexpectedly");
        }

        await DrainAsync(running, kinds);
    }

    async Task LeadAsync(List<HostedKind> kinds, CancellationToken cancellationToken)
    {
        telemetry?.Queue = kinds[0].Queue;
        using var reports = time.CreateTimer(_ => ReportMissing(kinds.Skip(1)), null, FirstReport, ReportInterval);
        await foreach (var stopped in Task.WhenEach(kinds.Select(kind => kind.RunAsync(cancellationToken))))
        {
            await stopped;
        }
    }

    void ReportMissing(IEnumerable<HostedKind> kinds)
    {
        foreach (var kind in kinds)
        {
            if (kind.Informers.FirstOrDefault(one => one is { HasSynced: false, LastError: not null }) is { } unsynced)
            {
                log.Missing(kind.Name, unsynced.Name, unsynced.LastError!);
            }
        }
    }

    async Task DrainAsync(Task running, IEnumerable<HostedKind> kinds)
    {
        try
        {
            await FinishAsync().WaitAsync(DrainTimeout, time);
        }
        catch (TimeoutException)
        {
            // Every step can be interrupted safely, because the next leader starts from the state that it observes.
            log.Abandoned(DrainTimeout.TotalSeconds);
        }

        async Task FinishAsync()
        {
            var cleanup = Task.WhenAll(kinds.Select(kind => kind.CleanUpAsync()));
            try
            {
                await running;
            }
            catch (OperationCanceledException)
            {
                // The controllers have stopped as requested.
            }

            await cleanup;
        }
    }

    static string? FindFault(TimeSpan longest) =>
        longest > StuckAfter ? $"a reconcile has been running for {(int)longest.TotalSeconds} s" : null;
}
