using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slotwise.Gateway;
using Slotwise.Operator.Hosting.Http;

namespace Slotwise.Operator.Hosting;

/// <summary>Builds and runs the host of <c>slotwise gateway</c>.</summary>
static class GatewayHost
{
    /// <returns>The exit code: 0 after a requested shutdown, and 1 after a failure.</returns>
    public static async Task<int> RunAsync(GatewayOptions options, int healthPort, CancellationToken cancellationToken)
    {
        var host = CommandHost.CreateBuilder(LogLevel.Information, HealthEndpoints.OnPort(healthPort))
            .ConfigureServices(services => AddGateway(services, options))
            .Build();
        try
        {
            await host.StartCommandAsync();
            return await WaitForExitAsync(host, cancellationToken);
        }
        finally
        {
            await host.DisposeAsync();
        }
    }

    static void AddGateway(IServiceCollection services, GatewayOptions options)
    {
        services.AddParsedOptions(options);
        services.AddSingleton(provider =>
            new GatewayLog(provider.GetRequiredService<ILoggerFactory>().CreateLogger("Slotwise.Gateway")));
        services.AddHostedService<GatewayService>();
    }

    static async Task<int> WaitForExitAsync(IHost host, CancellationToken cancellationToken)
    {
        var log = host.Services.GetRequiredService<GatewayLog>();
        await host.WaitForShutdownAsync(cancellationToken);
        try
        {
            await host.WaitForServicesAsync(cancellationToken);
            log.Ended();
            return 0;
        }
#pragma warning disable CA1031 // Every failure exits the process, because a restart is the only recovery.
        catch (Exception error)
#pragma warning restore CA1031
        {
            log.Failed(error);
            return 1;
        }
    }
}
