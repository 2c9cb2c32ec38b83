using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.LeaderElection;
using Slotwise.Operator.Hosting.Http;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>Builds and runs the host of <c>slotwise run</c>.</summary>
static class OperatorHost
{
    public static IHostBuilder CreateBuilder(OperatorOptions options) => CommandHost
        .CreateBuilder(
            options.LogLevel,
            HealthEndpoints.OnPort(options.HealthPort),
            MetricsEndpoint.OnPort(options.MetricsPort, options.AuthenticatesScrapers))
        .ConfigureServices(services => services.AddOperator(options));

    public static Task<int> RunAsync(OperatorOptions options, CancellationToken cancellationToken)
    {
        NativeHeap.StopAddingArenas();
        return RunAsync(CreateBuilder(options).Build(), cancellationToken);
    }

    /// <summary>
    /// Runs the host until the token is cancelled or a service fails, and disposes it. After a lost lease the host is
    /// left running, so the process must exit.
    /// </summary>
    /// <returns>The exit code: 0 after a requested shutdown, and 1 after a failure.</returns>
    public static async Task<int> RunAsync(IHost host, CancellationToken cancellationToken)
    {
        var log = host.Services.GetRequiredService<OperatorLog>();
        var hasLostLease = false;
        try
        {
            await CheckKubeconfigAsync(host.Services, cancellationToken);
            await host.StartCommandAsync();
            return await WaitForExitAsync(host, log, cancellationToken);
        }
        catch (LeadershipLostException error)
        {
            // Another process may lead already, so this one exits without waiting for any service or request.
            hasLostLease = true;
            log.Failed(null, error.Message);
            LogOutput.Close(host.Services);
            return 1;
        }
        finally
        {
            if (!hasLostLease)
            {
                await host.DisposeAsync();
            }
        }
    }

    /// <summary>
    /// Contacts the API server first, so that a wrong kubeconfig gives one error line instead of a log. A pod skips
    /// this and waits for the server, because the kubelet delays each restart further, up to five minutes.
    /// </summary>
    static async Task CheckKubeconfigAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        if (!services.GetRequiredService<KubernetesConfiguration>().IsInCluster)
        {
            await services.GetRequiredService<KubernetesApi>().GetVersionAsync(cancellationToken);
        }
    }

    static async Task<int> WaitForExitAsync(IHost host, OperatorLog log, CancellationToken cancellationToken)
    {
        var shutdown = host.WaitForShutdownAsync(cancellationToken);
        try
        {
            await host.WaitForServicesAsync(cancellationToken);
            await shutdown;
            log.Ended();
            return 0;
        }
        catch (Exception error) when (error is not LeadershipLostException)
        {
            // The shutdown releases the lease, and then rethrows the same failure.
            await shutdown.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var line = ErrorText.TryDescribe(error);
            log.Failed(line is null ? error : null, line ?? error.Message);
            return 1;
        }
    }
}
