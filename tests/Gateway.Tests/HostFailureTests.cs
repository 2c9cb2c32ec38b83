using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slotwise.Operator.Hosting;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

public sealed class HostFailureTests
{
    [Fact]
    public async Task A_failed_service_exits_with_1()
    {
        var host = GatewayHost.CreateBuilder(new(), FreePort.Find())
            .ConfigureLogging(logging => logging.ClearProviders())
            .ConfigureServices(services => services.AddHostedService<FailingService>())
            .Build();

        var running = GatewayHost.RunAsync(host, CancellationToken.None);

        Assert.Equal(1, await running.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    sealed class FailingService(IHostApplicationLifetime lifetime) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await Task.Delay(Timeout.Infinite, lifetime.ApplicationStarted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new InvalidOperationException("a defect");
        }
    }
}
