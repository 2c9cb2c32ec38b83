using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Client;
using Slotwise.Operator.Telemetry;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>The process around the operator: its logs, its health, its metrics, and how it ends.</summary>
static partial class OperatorHost
{
    /// <summary>Runs until cancelled or until a loop fails.</summary>
    /// <returns>The exit code: 0 when it was asked to end.</returns>
    public static async Task<int> RunAsync(OperatorOptions options, CancellationToken cancellationToken)
    {
        NativeHeap.StopAddingArenas();
        using var loggers = LoggerFactory.Create(logging => LogOutput.Configure(logging, options.LogLevel, isTerminal: !Console.IsOutputRedirected));
        using var telemetry = OperatorTelemetry.Start(isScraped: options.MetricsPort > 0, TimeProvider.System);
        using var kubernetes = new KubernetesApi(options.Kubernetes, TimeProvider.System, loggers.CreateLogger<KubernetesApi>());

        // By itself, as renewing the lease must not wait until a hundred writes have passed a slow webhook.
        using var elections = new KubernetesApi(options.Kubernetes, TimeProvider.System, loggers.CreateLogger<KubernetesApi>());

        // Before anything else starts: a mistake in the kubeconfig is one line for the user, not a log. A pod waits for the server instead: with every end its kubelet would leave
        // more time until the next start, up to five minutes.
        if (!options.Kubernetes.IsInCluster)
        {
            await kubernetes.GetVersionAsync(cancellationToken);
        }

        var health = new OperatorHealth();
        await using var server = options.HealthPort > 0 ? await HealthServer.StartAsync(health, options.HealthPort) : null;
        using var scrapers = options.AuthenticatesScrapers ? new ScraperCheck(kubernetes, TimeProvider.System) : null;
        await using var metrics = options.MetricsPort > 0 ? await MetricsServer.StartAsync(telemetry!.Metrics, options.MetricsPort, scrapers) : null;
        await using var trimming = IdleHeap.StartTrimming(TimeProvider.System);
        var logger = loggers.CreateLogger("Slotwise.Operator");
        LogStarting(logger, ProgramVersion.Text, options.Scope, options.Kubernetes.Server);
        try
        {
            await new OperatorLoops(options, kubernetes, elections, health, telemetry, loggers, TimeProvider.System).RunAsync(cancellationToken);
            LogEnded(logger);
            return 0;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogEnded(logger);
            return 0;
        }
#pragma warning disable CA1031 // whatever a loop throws ends the process: a new one is the only recovery there is to maintain
        catch (Exception error)
#pragma warning restore CA1031
        {
            var line = ErrorText.TryDescribe(error);
            LogFailed(logger, line is null ? error : null, line ?? error.Message);
            return 1;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "slotwise {Version} looks after {Scope} of {Server}")]
    static partial void LogStarting(ILogger logger, string version, string scope, Uri server);

    [LoggerMessage(Level = LogLevel.Information, Message = "Ended as asked")]
    static partial void LogEnded(ILogger logger);

    [LoggerMessage(Level = LogLevel.Critical, Message = "Ending: {Reason}")]
    static partial void LogFailed(ILogger logger, Exception? error, string reason);
}
