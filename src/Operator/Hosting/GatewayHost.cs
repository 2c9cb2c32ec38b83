using Microsoft.Extensions.Logging;
using Slotwise.Gateway;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>The process around a gateway: its logs, its health, and how it ends.</summary>
static class GatewayHost
{
    /// <returns>The exit code: 0 when it was asked to end.</returns>
    public static async Task<int> RunAsync(GatewayOptions options, int healthPort, CancellationToken cancellationToken)
    {
        using var loggers = LoggerFactory.Create(logging => LogOutput.Configure(logging, LogLevel.Information, isTerminal: !Console.IsOutputRedirected));
        var log = new GatewayLog(loggers.CreateLogger("Slotwise.Gateway"));
        var health = new OperatorHealth();
        await using var probes = healthPort > 0 ? await HealthServer.StartAsync(health, healthPort) : null;
        using var gateway = new GatewayServer(options, health.WaitingFor, log);
        log.Starting(ProgramVersion.Text, options.SettingsFile);
        try
        {
            await gateway.RunAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // It never had settings.
        }
#pragma warning disable CA1031 // a new process is the only recovery there is to maintain
        catch (Exception error)
#pragma warning restore CA1031
        {
            log.Failed(error);
            return 1;
        }

        log.Ended();
        return 0;
    }
}
