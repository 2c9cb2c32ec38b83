using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slotwise.Gateway;
using Slotwise.Operator.Hosting.Http;

namespace Slotwise.Operator.Hosting;

/// <summary>Builds and runs the host of <c>slotwise gateway</c>.</summary>
static class GatewayHost
{
    public static IHostBuilder CreateBuilder(GatewayOptions options, int healthPort) => CommandHost
        .CreateBuilder(LogLevel.Information, HealthEndpoints.OnPort(healthPort))
        .ConfigureServices(services => AddGateway(services, options));

    public static Task<int> RunAsync(GatewayOptions options, int healthPort, CancellationToken cancellationToken) =>
        RunAsync(CreateBuilder(options, healthPort).Build(), cancellationToken);

    /// <summary>Runs the host until the token is cancelled or a service fails, and disposes it.</summary>
    /// <returns>The exit code: 0 after a requested shutdown, and 1 after a failure.</returns>
    public static async Task<int> RunAsync(IHost host, CancellationToken cancellationToken)
    {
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
        try
        {
            await host.WaitForShutdownAsync(cancellationToken);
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
