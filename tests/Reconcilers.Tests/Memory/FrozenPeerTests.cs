using System.Diagnostics;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Scripts.Tests;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Memory;

/// <summary>Tests the limit of the cluster bus on real servers with only their redis.conf, and no operator.</summary>
[Trait("Needs", "Linux")]
public sealed class FrozenPeerTests
{
    const int Limit = 256 << 20;

    [Theory]
    [InlineData("redis", "7.0", 8)]
    [InlineData("redis", "8.8", 24)]
    [InlineData("valkey", "9", 24)]
    public async Task A_large_message_arrives_and_frozen_peers_fail_no_write(string product, string version, int size)
    {
        var cluster = new RedisCluster
        {
            Metadata = new() { Name = "orders" },
            Spec = new() { Shards = 2, ReplicasPerShard = 1, Image = $"{product}:{version}" },
        };
        var directives = RedisConfig.Directives(cluster, Limit);
        string[] arguments =
            ["--maxmemory", directives["maxmemory"], $"--{BusBuffers.Directive}", directives[BusBuffers.Directive]];
        var program = ServerPrograms.Find(product, version).Server;
        await using var master = await RedisServer.StartAsync(program, arguments);
        await using var first = await RedisServer.StartAsync(program, arguments);
        await using var second = await RedisServer.StartAsync(program, arguments);
        await using var third = await RedisServer.StartAsync(program, arguments);
        RedisServer[] peers = [first, second, third];
        await using var client = await master.ConnectAsync();
        await FormAsync(client, peers);

        await client.ExecuteAsync(new RedisCommand("PUBLISH", "news", new byte[size << 20]));
        foreach (var peer in peers)
        {
            await using var connection = await peer.ConnectAsync();
            await Eventually.HoldsAsync("the message has arrived", async () =>
                (await connection.ExecuteAsync(ClusterCommands.Info))["cluster_stats_messages_publish_received"] == "1"
                    ? null
                    : "it has not");
        }

        Assert.Equal(0, (await client.ExecuteAsync(ClusterCommands.Info)).ClosedLinks);
        await FillAsync(client, fraction: 0.78);
        await Task.WhenAll(peers.Select(FreezeAsync));

        // These 60 MB exceed the unused maxmemory, also after the sockets have taken their part.
        var batch = Enumerable.Repeat(new RedisCommand("PUBLISH", "news", new byte[10_000]), 20).ToList();
        for (var round = 0; round < 300; round++, await Task.Delay(10))
        {
            await client.ExecuteAsync(batch);
            Assert.Equal(RespValue.Ok, await client.ExecuteAsync(new RedisCommand("SET", "probe", round)));
        }

        Assert.InRange((await client.ExecuteAsync(ClusterCommands.Info)).ClosedLinks, peers.Length, long.MaxValue);
    }

    static async Task FormAsync(RedisConnection master, RedisServer[] peers)
    {
        await master.ExecuteAsync(new RedisCommand("CLUSTER", "ADDSLOTSRANGE", 0, SlotSet.SlotCount - 1));
        foreach (var peer in peers)
        {
            await master.ExecuteAsync(ClusterCommands.Meet(peer.Endpoint.Host, peer.Endpoint.Port, peer.BusPort));
        }

        await Eventually.HoldsAsync("the cluster has formed", async () =>
            (await master.ExecuteAsync(ClusterCommands.Info)).IsOk
            && (await master.ExecuteAsync(ClusterCommands.Nodes)).Nodes.All(node => !node.IsInHandshake)
                ? null
                : "it has not");
    }

    static async Task FillAsync(RedisConnection master, double fraction)
    {
        var memory = ServerCommands.Info("memory");
        for (var key = 0; await master.ExecuteAsync(memory) is var info && info.UsedMemory < info.MaxMemory * fraction;)
        {
            await master.ExecuteAsync(new RedisCommand("SETRANGE", $"key:{key++}", 1_000_000, "x"));
        }
    }

    static async Task FreezeAsync(RedisServer server)
    {
        await using var connection = await server.ConnectAsync();
        var process = (await connection.ExecuteAsync(ServerCommands.Info("server"))).Number("process_id");
        using var kill = Process.Start("sh", ["-c", $"kill -STOP {process}"]);
        await kill.WaitForExitAsync();
    }
}
