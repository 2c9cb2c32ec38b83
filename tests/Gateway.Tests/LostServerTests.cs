using System.Net.Sockets;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

public sealed class LostServerTests
{
    [Fact]
    public async Task The_clients_of_a_lost_host_are_cut_off_and_those_of_a_busy_server_are_not()
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        var lost = cluster.Add("orders-2-0", arguments: ["--tcp-backlog", "1"]);
        await lost.StartAsync();
        var settings = cluster.Settings with { Routes = [.. cluster.Settings.Routes, LoopbackCluster.NewRoute(lost.Pod)] };
        await using var gateway = await RunningGateway.StartAsync(cluster, settings, RunningGateway.Quick with { Seeds = [cluster[0].Ip, lost.Ip] });
        await Eventually.HoldsAsync(async () => await Caller.AskAsync(gateway.PortOf(lost), "PING") == "+PONG", "the server is found");
        using var patient = await Caller.ConnectAsync(gateway.PortOf(cluster[1]));
        using var stranded = await Caller.ConnectAsync(gateway.PortOf(lost));
        Assert.Equal("+PONG", await patient.AskAsync("PING"));
        Assert.Equal("+PONG", await stranded.AskAsync("PING"));

        // With a full backlog the kernel drops new connections, as if the host were gone.
        await cluster[1].FreezeAsync();
        await lost.FreezeAsync();
        using TcpClient first = new(), second = new();
        await Task.WhenAny(Task.WhenAll(first.ConnectAsync(lost.Ip, ClusterPorts.Data), second.ConnectAsync(lost.Ip, ClusterPorts.Data)), Task.Delay(1000));
        var answer = patient.AskAsync("PING");

        Assert.Null(await stranded.AskAsync("PING"));
        await cluster[1].ThawAsync();
        Assert.Equal("+PONG", await answer);
        Assert.Contains(gateway.Warnings, line =>
            line.Contains($"pod orders-2-0 at {lost.Ip}: its node does not answer", StringComparison.Ordinal));
    }
}

public sealed class FailedServerTests
{
    [Fact]
    public async Task The_clients_of_a_server_that_hangs_are_cut_off_once_the_cluster_has_given_up_on_it()
    {
        await using var cluster = await LoopbackCluster.StartAsync(3);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.PortOf(cluster[2]));
        Assert.Equal("+PONG", await client.AskAsync("PING"));

        await cluster[2].FreezeAsync();
        await cluster[0].SendAsync("CONFIG", "SET", "cluster-node-timeout", 1500);
        await cluster[1].SendAsync("CONFIG", "SET", "cluster-node-timeout", 1500);

        Assert.Null(await client.AskAsync("PING"));
        Assert.Contains(gateway.Warnings, line => line.Contains("the cluster has declared it failed", StringComparison.Ordinal));
    }
}
