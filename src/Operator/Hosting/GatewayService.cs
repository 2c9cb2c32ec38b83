using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Slotwise.Gateway;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>Runs the gateway until the host stops, and then until its clients are drained.</summary>
sealed class GatewayService(IOptions<GatewayOptions> options, OperatorHealth health, GatewayLog log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var gateway = new GatewayServer(options.Value, health.SetNotReady, log);
        log.Starting(ProgramVersion.Text, options.Value.SettingsFile);
        await gateway.RunAsync(stoppingToken);
    }
}
