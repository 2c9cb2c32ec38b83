using Slotwise.Gateway;
using Slotwise.Operator.Hosting;
using Slotwise.Reconcilers.Objects;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.CommandLine;

/// <summary><c>slotwise gateway</c>: the command that the NAME-gateway pods run.</summary>
static class GatewayCommand
{
    public static readonly TimeSpan MaxShutdownDelay = TimeSpan.FromSeconds(60);

    public static Command Build()
    {
        var settings = new Option<string>("--settings")
        {
            Description = "The settings file, which the operator writes",
            HelpName = "FILE",
            DefaultValueFactory = _ => new GatewayOptions().SettingsFile,
        };
        var seeds = new Option<string[]>("--seed")
        {
            Description = "A name or address at which to look for servers; may be given several times [default: the cluster's Services]",
            HelpName = "HOST",
            DefaultValueFactory = _ => [],
        };
        var healthPort = new Option<int>("--health-port")
        {
            Description = "The port of /healthz and /readyz; 0 for none",
            HelpName = "PORT",
            DefaultValueFactory = _ => GatewaySettings.HealthPort,
        }.Within(0, 65535);
        var shutdownDelay = new Option<int>("--shutdown-delay")
        {
            Description = "How long to keep accepting new clients after SIGTERM",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => (int)new GatewayOptions().ShutdownDelay.TotalSeconds,
        }.Within(0, (int)MaxShutdownDelay.TotalSeconds);

        var command = new Command(
            "gateway", "Proxies external clients to the servers of one cluster. The operator runs it for spec.access")
        {
            settings, seeds, healthPort, shutdownDelay,
        };
        command.SetAction((result, cancellationToken) => GatewayHost.RunAsync(
            new GatewayOptions
            {
                SettingsFile = result.GetRequiredValue(settings),
                Seeds = result.GetRequiredValue(seeds),
                ShutdownDelay = TimeSpan.FromSeconds(result.GetValue(shutdownDelay)),
            },
            result.GetValue(healthPort),
            cancellationToken));
        return command;
    }
}
