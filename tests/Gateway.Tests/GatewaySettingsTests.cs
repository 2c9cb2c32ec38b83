using System.Net;
using System.Net.Sockets;
using System.Text;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

public sealed class GatewaySettingsTests
{
    [Fact]
    public async Task Ports_come_and_go_with_the_routes_and_other_connections_stay()
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        var former = gateway.PortOf(cluster[1]);
        using var staying = await Caller.ConnectAsync(gateway.PortOf(cluster[0]));
        using var leaving = await Caller.ConnectAsync(former);
        Assert.Equal("+PONG", await staying.AskAsync("PING"));
        Assert.Equal("+PONG", await leaving.AskAsync("PING"));

        await gateway.ApplyAsync(cluster.Settings with { Routes = [.. cluster.Settings.Routes.Take(2), LoopbackCluster.NewRoute(cluster[1].Pod)] });

        Assert.Equal(cluster[1].Id, await Caller.AskAsync(gateway.PortOf(cluster[1]), "CLUSTER MYID"));
        Assert.Null(await Caller.AskRouteAsync(former));
        Assert.Null(await leaving.ReadAsync());
        Assert.Equal("+PONG", await staying.AskAsync("PING"));
    }

    [Fact]
    public async Task A_port_that_is_given_to_another_pod_keeps_no_client_of_the_former()
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        var route = cluster.Settings.Routes[1];
        using var client = await Caller.ConnectAsync(route.ListenPort);
        Assert.Equal(cluster[0].Id, await client.AskAsync("CLUSTER MYID"));

        await gateway.ApplyAsync(cluster.Settings with { Routes = [route with { Pod = cluster[1].Pod }] });

        Assert.Null(await client.ReadAsync());
        Assert.Equal(cluster[1].Id, await Caller.AskAsync(route.ListenPort, "CLUSTER MYID"));
    }

    [Fact]
    public async Task The_largest_cluster_has_all_its_ports()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        var settings = cluster.Settings with { Routes = [.. Enumerable.Range(0, 1001).Select(shard => LoopbackCluster.NewRoute($"orders-{shard}-0"))] };
        await using var gateway = await RunningGateway.StartAsync(cluster, settings);

        var stamp = GatewaySettings.StampOf(settings.ToJson());
        foreach (var route in settings.Routes)
        {
            Assert.Equal(settings.ProbeReplyOf(route, stamp), await Caller.AskRouteAsync(route.ListenPort));
        }
    }

    [Fact]
    public async Task A_port_takes_clients_of_IPv6()
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6, "the kernel has no IPv6");
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);

        using var client = await Caller.ConnectAsync(gateway.AnyPort, IPAddress.IPv6Loopback);

        Assert.Equal("+PONG", await client.AskAsync("PING"));
    }

    [Theory]
    [InlineData("}]}", "}", "it is not JSON")]
    [InlineData("\"routes\":[", "\"routes\":[null,", "each route needs its own")]
    [InlineData("\"routes\":[", "\"routes\":[{\"listenPort\":70000},", "listenPort is 70000")]
    [InlineData("}]}", """}],"tls":{"certificate":"a","key":"b","authorities":"c","mode":"Required","clientCertificates":"None"}}""", "its certificate cannot be used")]
    public async Task A_file_that_cannot_be_used_changes_nothing_and_is_logged_once(string good, string bad, string reason)
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);

        await gateway.WriteAsync(Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(cluster.Settings.ToJson()).Replace(good, bad, StringComparison.Ordinal)));
        await Eventually.HoldsAsync(() => gateway.Warnings.Count > 0, "the file is refused");
        await Task.Delay(400);

        Assert.Contains(reason, Assert.Single(gateway.Warnings), StringComparison.Ordinal);
        Assert.True(await gateway.AnswersAsync());
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
        await gateway.ApplyAsync(cluster.Settings with { ClusterUid = "mended" });
    }

    [Fact]
    public async Task It_is_ready_once_it_has_settings_ports_and_a_server_and_then_stays_so()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await cluster[0].KillAsync();
        using var squatter = new TcpListener(IPAddress.Loopback, cluster.Settings.Routes[0].ListenPort);
        squatter.Start();
        await using var gateway = new RunningGateway(RunningGateway.Quick with { Seeds = [cluster[0].Ip] });
        await WaitsForAsync("gateway.json has not been read");

        await gateway.ApplyAsync(cluster.Settings);
        await WaitsForAsync("the port of a route cannot be opened");
        squatter.Stop();
        await WaitsForAsync("no server of the cluster has answered yet");
        await cluster[0].StartAsync();
        await Eventually.HoldsAsync(() => gateway.Health.NotReadyReason is null, "the gateway is ready");

        await cluster[0].KillAsync();
        Assert.Null(await Caller.AskAsync(gateway.AnyPort, "PING"));
        Assert.Null(gateway.Health.NotReadyReason);
        Assert.True(await gateway.AnswersAsync());

        Task WaitsForAsync(string what) => Eventually.HoldsAsync(() => gateway.Health.NotReadyReason?.EndsWith(what, StringComparison.Ordinal) == true, what);
    }
}
