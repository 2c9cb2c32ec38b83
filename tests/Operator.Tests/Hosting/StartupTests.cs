using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Operator.Hosting;
using Slotwise.Reconcilers;
using Slotwise.Testing;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Tests.Hosting;

public sealed class StartupTests : ILoggerProvider, ILogger
{
    readonly ConcurrentQueue<string> _lines = [];

    [Fact]
    public async Task Conflicting_options_fail_validation_before_any_service_runs()
    {
        await using var api = await ApiServer.StartAsync();
        var port = FreePort.Find();
        var options = OptionsFor(api) with { HealthPort = port, MetricsPort = port };
        using var host = OperatorHost.CreateBuilder(options).Build();

        var error = await Assert.ThrowsAsync<UserErrorException>(host.StartCommandAsync);

        Assert.IsType<OptionsValidationException>(error.InnerException);
        Assert.Equal(0, api.ClusterLists);
    }

    [Fact]
    public async Task Retries_for_a_missing_CRD_double_their_delay_up_to_30_s_and_never_stop()
    {
        await using var server = await ApiServer.StartAsync();
        server.KnowsRedisCluster = false;
        var options = OptionsFor(server);
        using var api = new KubernetesApi(options.Kubernetes, TimeProvider.System);
        using var loggers = new LoggerFactory([this]);
        var time = new FakeTimeProvider();
        var discovery = new ApiDiscovery(Options.Create(options), api, new(), new OperatorLog(loggers), time);

        // The uncapped delay would overflow a TimeSpan within this many attempts.
        int[] delays = [1, 2, 4, 8, 16, .. Enumerable.Repeat(30, 65)];
        var waiting = discovery.WaitForApiAsync(CancellationToken.None);
        for (var attempt = 1; attempt <= delays.Length; attempt++)
        {
            await Eventually.HoldsAsync(() => _lines.Count == attempt, "the attempt has failed");
            server.KnowsRedisCluster = attempt == delays.Length;
            await Eventually.HoldsAsync(() => time.FireNext(), "it waits for the next attempt");
        }

        await waiting;
        Assert.Equal(delays.Select(delay => $"{ErrorText.NotInstalled}; retrying in {delay} s"), _lines);
        Assert.Equal(delays.Sum(), time.Elapsed.TotalSeconds);
    }

    [Fact]
    public void The_rules_do_not_depend_on_the_container_or_the_host() => Assert.DoesNotContain(
        typeof(Rules).Assembly.GetReferencedAssemblies(),
        used => used.Name!.Split('.') is [_, "Extensions", "DependencyInjection" or "Hosting" or "Options", ..]);

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<T>(T state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<T>(LogLevel level, EventId id, T state, Exception? error, Func<T, Exception?, string> format) =>
        _lines.Enqueue(format(state, error));

    public void Dispose() => _lines.Clear();

    static OperatorOptions OptionsFor(ApiServer api) => new()
    {
        Kubernetes = KubernetesConfiguration.Load(api.Kubeconfig, null, TimeProvider.System),
        LeaderElectionNamespace = "default",
    };
}
