using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Operator.Hosting;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.CommandLine;

[Trait("Needs", "Linux")]
public sealed class ExitTests
{
    /// <summary>Kestrel would wait 30 s for the rest of a request.</summary>
    static readonly TimeSpan Promptly = TimeSpan.FromSeconds(10);

    readonly int _port = FreePort.Find();

    [Fact]
    public async Task A_lost_lease_does_not_wait_for_a_hosted_service()
    {
        await using var api = await ApiServer.StartAsync();
        var stop = new TaskCompletionSource();
        using var host = Build(api, new Service(stop.Task));
        var running = OperatorHost.RunAsync(host, CancellationToken.None);
        await WaitForLeaseAsync(api);

        TakeLease(api);

        Assert.Equal(1, await running.WaitAsync(TimeSpan.FromSeconds(30)));
        stop.SetResult();
    }

    [Fact]
    public async Task A_failed_service_exits_with_1_and_releases_the_lease()
    {
        await using var api = await ApiServer.StartAsync();
        var failure = new TaskCompletionSource();
        var running = OperatorHost.RunAsync(Build(api, new Service(failure.Task)), CancellationToken.None);
        await WaitForLeaseAsync(api);

        failure.SetException(new InvalidOperationException("a defect"));

        Assert.Equal(1, await running.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Equal("", Holder(api));
    }

    [Fact]
    public async Task A_lost_lease_does_not_wait_for_an_open_request_and_is_logged()
    {
        await using var api = await ApiServer.StartAsync();
        using var process = StartProcess(api);
        await WaitForLeaseAsync(api);
        using var request = await BeginRequestAsync();

        TakeLease(api);

        var result = await process.EndAsync().WaitAsync(Promptly);
        Assert.Equal((1, ""), (result.ExitCode, result.Errors));
        Assert.Contains("Exiting: lease default/slotwise is held by another", result.Output);
    }

    [Fact]
    public async Task SIGTERM_does_not_wait_for_an_open_request()
    {
        await using var api = await ApiServer.StartAsync();
        using var process = StartProcess(api);
        await WaitForLeaseAsync(api);
        using var request = await BeginRequestAsync();

        var result = await process.TerminateAsync().WaitAsync(Promptly);

        Assert.Equal((0, ""), (result.ExitCode, Holder(api)));
        Assert.DoesNotContain("\"category\":\"Microsoft", result.Output);
    }

    static IHost Build(ApiServer api, IHostedService service)
    {
        var options = new OperatorOptions
        {
            Kubernetes = KubernetesConfiguration.Load(api.Kubeconfig, null, TimeProvider.System),
            LeaderElect = true,
            LeaderElectionNamespace = "default",
            LogLevel = LogLevel.None,
        };
        return OperatorHost.CreateBuilder(options)
            .ConfigureServices(services => services.AddSingleton(service))
            .Build();
    }

    static string? Holder(ApiServer api) => (string?)api.Lease?["spec"]?["holderIdentity"];

    static Task WaitForLeaseAsync(ApiServer api) =>
        Eventually.HoldsAsync(() => Holder(api) is { Length: > 0 }, "the lease is taken");

    static void TakeLease(ApiServer api)
    {
        var lease = JsonNode.Parse(api.Lease!.ToJsonString())!.AsObject();
        lease["spec"]!["holderIdentity"] = "another";
        lease["metadata"]!["resourceVersion"] = "1000";
        api.Lease = lease;
    }

    SlotwiseProcess StartProcess(ApiServer api) =>
        SlotwiseProcess.Start("run", "--kubeconfig", api.Kubeconfig, "--health-port", $"{_port}", "--leader-elect");

    /// <summary>Sends one and a half requests. The first response shows that the server has read them.</summary>
    async Task<TcpClient> BeginRequestAsync()
    {
        var client = new TcpClient("127.0.0.1", _port);
        await client.Client.SendAsync("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\nGET /healthz HTTP/1.1\r\n"u8.ToArray());
        Assert.NotEqual(0, await client.Client.ReceiveAsync(new byte[1024]));
        return client;
    }

    /// <summary>Ignores the shutdown, and runs until the test completes its task.</summary>
    sealed class Service(Task work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work;
    }
}
