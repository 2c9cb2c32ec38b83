using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

/// <summary>No write is applied twice or skipped, whatever fails on the way.</summary>
public sealed class FaultTests
{
    static readonly string[] LongBacklog = ["--repl-backlog-size", "64mb"];

    [Fact]
    public async Task Kills_broken_links_and_a_second_follower_cost_no_copy()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", 0, LongBacklog);
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await standby.Start().CatchUpAsync();
        Assert.Equal(RespValue.Integer(0), await source.RunAsync("WAIT", 1, 600));

        for (var (random, round) = (new Random(1), 0); round < 8; round++)
        {
            await standby.KillAsync();
            await Task.Delay(round == 3 ? 2000 : 0);
            standby.Start();
            await Task.Delay(random.Next(700));
            await source.RunAsync("CLIENT", "KILL", "TYPE", "replica");
        }

        await standby.Start().CatchUpAsync();
        await standby.AssertComparesAsync();
        await writer.DisposeAsync();
        await standby.AssertEqualsAsync(source);
        await writer.AssertArrivedAsync(standby.AskAsync);
        Assert.Equal("1", (await source.InfoAsync(0))["sync_full"]);
    }

    [Fact]
    public async Task Beyond_the_backlog_the_follower_copies_again_and_says_so()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", 0, "--repl-backlog-size", "16kb");
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await source.RunAsync("SET", "deleted meanwhile", 1);
        await standby.Start().CatchUpAsync();
        await standby.KillAsync();

        await source.RunAsync("DEL", "deleted meanwhile");
        await source.FillAsync(2000);

        Assert.Contains("copied again", (await standby.Start().AssertEqualsAsync(source)).LastRecopy);
    }

    [Fact]
    public async Task Failovers_and_slot_moves_on_both_sides_leave_both_equal()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 2, 1, LongBacklog);
        await using var standby = await Standby.MakeAsync(source.Endpoint, replicas: 1);
        await using var client = await Standby.ConnectAsync(source);
        await source.FillAsync(500);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        await standby.Start().CatchUpAsync();
        await LocalCluster.UntilAsync(async () => (await source.InfoAsync(2)).StreamReaders == 1);
        Assert.Equal(0, (await source.InfoAsync(0)).StreamReaders);

        // The replica that takes over lacks the last writes.
        await standby.Cluster.RunOnAsync(2, "CONFIG", "SET", "masterauth", "wrong");
        await standby.Cluster.RunOnAsync(0, "CLIENT", "KILL", "TYPE", "replica");
        await client.ExecuteAsync(new RedisCommand("SET", "{b}written once", 1));
        await standby.CatchUpAsync();
        await standby.Cluster.FailOverAsync(0);
        await standby.CatchUpAsync();
        await source.FailOverAsync(0);
        Assert.Equal(0, (await standby.CatchUpAsync()).Recopies);

        var slots =
            CountingWriter.Keys.Select(SlotHash.Of).Where(slot => source.ShardOf(slot) == 1).Distinct().ToList();
        await Task.WhenAll(standby.Cluster.MoveAsync(slots, 1, 0), source.MoveAsync(slots, 1, 0));
        await standby.Cluster.FailOverAsync(1);
        await standby.CatchUpAsync();
        await standby.KillAsync();
        await source.MoveAsync(slots.Take(20), 0, 1);
        await source.MoveAsync(slots.Take(10), 1, 0);
        standby.Source = new(source.Endpoint);
        await writer.AwaitRoundsAsync(3);

        await standby.Start().CatchUpAsync();
        await standby.AssertComparesAsync();
        await writer.DisposeAsync();
        await Task.Delay(writer.Refused > 0 ? 1600 : 0);
        Assert.Contains("moved", (await standby.AssertEqualsAsync(source)).LastRecopy);
    }

    [Fact]
    public async Task A_key_that_a_move_and_a_failover_lose_while_no_follower_runs_comes_back()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, replicas: 1);
        await source.RunAsync("SET", "a", 1);
        await standby.Start().CatchUpAsync();
        await standby.KillAsync();

        await standby.Cluster.MoveAsync([SlotHash.Of("a")], 1, 0);
        await standby.Cluster.RunOnAsync(0, "DEL", "a");
        await Task.Delay(2000);
        await standby.Cluster.FailOverAsync(0);

        await standby.Start().AssertEqualsAsync(source);
    }

    [Theory]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task Slots_that_servers_move_by_themselves_keep_their_keys(string server)
    {
        await using var source = await LocalCluster.StartAsync(server, 2, 0, LongBacklog);
        await using var standby = await Standby.MakeAsync(source.Endpoint, server);
        await using var client = await Standby.ConnectAsync(source);
        await source.FillAsync(500);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        await standby.Start().CatchUpAsync();

        await Task.WhenAll(MoveAsync(source, 0, 1), MoveAsync(standby.Cluster, 0, 1));
        await standby.CatchUpAsync();
        await standby.KillAsync();
        await MoveAsync(source, 1, 0);
        await writer.AwaitRoundsAsync(20);
        await MoveAsync(source, 0, 1);

        await writer.DisposeAsync();
        await standby.Start().AssertEqualsAsync(source);
        await writer.AssertArrivedAsync(standby.AskAsync);

        async Task MoveAsync(LocalCluster cluster, int from, int to)
        {
            var id = await cluster.Nodes[to].Connection.ExecuteAsync(ClusterCommands.MyId);
            await (server == "valkey 9"
                ? cluster.RunOnAsync(from, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 2000, "NODE", id)
                : cluster.RunOnAsync(to, "CLUSTER", "MIGRATION", "IMPORT", 0, 2000));
            await LocalCluster.UntilAsync(async () =>
                (await cluster.Nodes[from].Connection.ExecuteAsync(ClusterCommands.Nodes)).Find(id)!.Slots.Contains(0));
        }
    }

    [Fact]
    public async Task Sentinel_leads_the_follower_to_the_next_master()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", 1, LongBacklog);
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(
            file,
            $"sentinel monitor shop 127.0.0.1 {source.Endpoint.Port} 1\nsentinel down-after-milliseconds shop 2000\n");
        await using var sentinel =
            await RedisServer.StartAsync([ServerPrograms.Default, file, "--sentinel"], "--cluster-enabled", "no");
        await using var standby = await Standby.MakeAsync(sentinel.Endpoint);

        // Sentinel ends the connections of a server that it promotes.
        await using var pool = new RedisConnectionPool();
        await using var writer = new CountingWriter(async command =>
            (await pool.Get(source.Endpoint, $"{source.Endpoint}", null)
                .ExecuteAsync([command], Blocking.ReplyTimeout, default))[0]);
        await standby.Start().CatchUpAsync();

        // As in the middle of a failover: two servers lead, and the writes of one would be left behind.
        await source.RunOnAsync(1, "REPLICAOF", "NO", "ONE");
        standby.Orders = new() { Promotes = true, ClosesSource = true };
        await standby.AwaitAsync(
            report => report.Reason == $"{Failure.SourceNotClosed}" && report.Problem!.Contains("failing over"));
        standby.Orders = new();
        await source.RunOnAsync(1, "REPLICAOF", "127.0.0.1", source.Endpoint.Port);
        await LocalCluster.UntilAsync(async () => (await source.InfoAsync(1)).StreamReaders == 1);

        await source.RunAsync("CLIENT", "PAUSE", 60_000, "WRITE");
        await standby.CatchUpAsync();
        await source.Nodes[0].Server.KillAsync();
        source.Nodes.Reverse();
        await standby.CatchUpAsync();
        await writer.AwaitRoundsAsync(5);

        Assert.Equal(0, (await standby.PromoteAsync()).Recopies);
        await writer.AssertArrivedAsync(standby.AskAsync);
        await standby.AssertComparesAsync();
        File.Delete(file);
    }
}
