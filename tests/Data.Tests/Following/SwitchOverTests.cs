using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

public sealed class SwitchOverTests
{
    [Theory]
    [InlineData("redis 6.2", FollowPhase.Streaming)]
    [InlineData("valkey 9", FollowPhase.Streaming)]
    [InlineData("redis 7.0", FollowPhase.Scanning)]
    public async Task Every_acknowledged_write_arrives_and_the_source_stays_closed(string server, FollowPhase phase)
    {
        await using var source = await LocalCluster.StartSingleAsync(server, replicas: 1);
        await using var standby = await Standby.MakeAsync(source.Endpoint, replicas: 1);
        foreach (var node in phase == FollowPhase.Scanning ? new[] { 0, 1 } : [])
        {
            await source.RunOnAsync(node, "ACL", "SETUSER", "default", "-psync");
        }

        var facts = await standby.CheckSourceAsync();
        Assert.Equal(phase == FollowPhase.Scanning ? 1 : 0, facts.Warnings.Count);
        Assert.Equal("1", (await source.InfoAsync(0))["sync_full"]);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        Assert.Equal(phase, (await standby.Start().CatchUpAsync()).Phase);

        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.PromoteAsync()).Token };

        await writer.AwaitRoundsAsync(2);
        await writer.AssertArrivedAsync(standby.AskAsync);
        await Assert.ThrowsAsync<RedisServerException>(() => source.RunAsync("EVAL", "redis.call('incr', 'a')", 0));

        // One session stays on both sides if the closing came between its creation and its TTL.
        await LocalCluster.UntilAsync(async () => await source.CountAsync() is var keys
            && keys <= (2 * CountingWriter.Lanes) + 1 && await standby.Cluster.CountAsync() == keys);
        await standby.AssertComparesAsync();
        await source.RunOnAsync(1, "REPLICAOF", "NO", "ONE");
        await Assert.ThrowsAsync<RedisServerException>(() => source.RunOnAsync(1, "SET", "a", 1));

        // A server that comes later is closed too, and one that the user opens stays open.
        await source.RunAsync("CONFIG", "SET", ReadOnlyMarker.Directive, 0);
        await using var later = await LocalCluster.StartSingleAsync(server);
        await source.RunAsync("ACL", "SETUSER", "default", "+psync");
        await later.RunAsync("REPLICAOF", "127.0.0.1", source.Endpoint.Port);
        await LocalCluster.UntilAsync(async () => await BarAsync(later) > standby.Orders.KeepsClosed);
        Assert.Equal(0, await BarAsync(source));

        await using var second = await Standby.MakeAsync(source.Endpoint, shards: 1);
        second.Start().Orders = new() { Promotes = true, ClosesSource = true };
        Assert.Contains("another switchover", (await second.AwaitAsync(Failure.SourceNotClosed)).Problem);
    }

    [Fact]
    public async Task A_silent_cut_loses_nothing_and_a_source_that_restarts_later_is_closed_and_reported()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await Standby.MakeAsync(link.Endpoint);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await standby.Start().CatchUpAsync();

        link.IsSilent = true;
        await standby.AwaitAsync(Failure.SourceUnreachable);
        link.IsSilent = false;
        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.PromoteAsync()).Token };
        await writer.AssertArrivedAsync(standby.AskAsync);

        await using var restarted = await LocalCluster.StartSingleAsync("redis 7.0");
        link.Server = restarted.Endpoint;
        await source.Nodes[0].Server.KillAsync();
        Assert.Contains(
            "had restarted",
            (await standby.AwaitAsync(report => report.WritableSourceWarning is not null)).WritableSourceWarning);
        await Assert.ThrowsAsync<RedisServerException>(() => restarted.RunAsync("SET", "a", 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failure_before_the_record_opens_the_source_again(bool isKilled)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 6.2", 1, "--min-replicas-to-write", "1");
        await using var link = new SlowLink(source.Endpoint) { Delay = TimeSpan.FromMilliseconds(100) };
        await using var standby = await Standby.MakeAsync(link.Endpoint);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await standby.Start().CatchUpAsync();

        link.CutsAfter = "-evalsha";
        standby.Orders = new() { Promotes = true, ClosesSource = true };
        await LocalCluster.UntilAsync(async () => link.IsCut && await BarAsync(source) > 1);
        await (isKilled ? standby.KillAsync() : Task.CompletedTask);
        (standby.Orders, link.CutsAfter) = (new(), null);
        _ = isKilled ? standby.Start() : null;

        await LocalCluster.UntilAsync(async () => await BarAsync(source) == 1);
        await source.RunAsync("EVAL", "redis.call('incr', 'a')", 0);
        await writer.AwaitRoundsAsync(3);
        await standby.PromoteAsync();
        await writer.AssertArrivedAsync(standby.AskAsync);
    }

    [Fact]
    public async Task A_source_that_imports_slots_stays_open_and_keeps_their_keys()
    {
        await using var source = await LocalCluster.StartAsync("redis 8.8", 2);
        await source.RunOnAsync(0, "DEBUG", "POPULATE", 40, "{b}");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        await source.RunOnAsync(0, "CONFIG", "SET", "rdb-key-save-delay", 150_000);
        await source.RunOnAsync(1, "CLUSTER", "MIGRATION", "IMPORT", 3300, 3300);

        standby.Orders = new() { Promotes = true, ClosesSource = true };
        await standby.AwaitAsync(Failure.SourceNotClosed);
        await standby.AwaitAsync(report => report.Phase == FollowPhase.Promoted);

        Assert.Equal(40, await source.Nodes[1].Connection.ExecuteAsync(ServerCommands.DbSize));
        Assert.Equal("value:39", await standby.GetAsync("{b}:39"));
    }

    [Theory]
    [InlineData("+psync")]
    [InlineData("-psync")]
    public async Task A_source_that_cannot_be_closed_needs_writers_that_have_stopped(string stream)
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 2);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 3);
        await using var client = await Standby.ConnectAsync(source);
        await Contents.FillAsync(source, seed: 1, hasFieldTtls: false, keys: 30);
        await source.RunAsync("SET", "deleted last", 1);
        await source.RunOnAsync(0, "ACL", "SETUSER", "default", "-config|set", stream);
        await source.RunOnAsync(1, "ACL", "SETUSER", "default", stream);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));

        standby.Start().Orders = new() { Promotes = true, ClosesSource = true };
        Assert.Contains("WritersStopped", (await standby.AwaitAsync(Failure.SourceNotClosed)).Problem);
        standby.Orders = new() { Promotes = true };
        await standby.AwaitAsync(report => $"{report.Problem}".Contains("still arrive", StringComparison.Ordinal));
        standby.Orders = new();

        await source.RunAsync("DEL", "deleted last");
        await writer.DisposeAsync();
        Assert.Equal(SourceWrites.None, (await standby.PromoteAsync(closesSource: false)).LastWrites);

        Assert.Equal(0, writer.Refused);
        Assert.Equal(
            await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(standby.Cluster.Masters));
    }

    [Fact(Explicit = true)]
    [Trait("Needs", "Root")]
    public async Task A_RedisCluster_is_not_closed_under_an_operator_that_would_open_it_again()
    {
        var file = $"{Directory.CreateDirectory("/run/slotwise").FullName}/{Guid.NewGuid()}.conf";
        await File.WriteAllTextAsync(file, "repl-diskless-sync-delay 0\n");
        await using var source =
            await RedisServer.StartAsync([ServerPrograms.Default, file], "--cluster-enabled", "no");
        File.Delete(file);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);

        standby.Start().Orders = new() { Promotes = true, ClosesSource = true };

        Assert.Contains("upgrade", (await standby.AwaitAsync(Failure.SourceNotClosed)).Problem);
        await using var upgraded = await RedisConnection.ConnectAsync(
            source.Endpoint, new("default", "any"), new() { Name = ReadOnlyMarker.OperatorClientName });
        Assert.NotNull((await standby.PromoteAsync()).Token);
    }

    [Fact]
    public async Task Of_two_standbys_that_are_promoted_together_only_one_opens()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var link = new SlowLink(source.Endpoint) { Delay = TimeSpan.FromMilliseconds(200) };
        await using var first = await Standby.MakeAsync(link.Endpoint, shards: 1);
        await using var second = await Standby.MakeAsync(link.Endpoint, shards: 1);
        await Task.WhenAll(first.Start().CatchUpAsync(), second.Start().CatchUpAsync());

        first.Orders = second.Orders = new() { Promotes = true, ClosesSource = true };

        var ends = await Task.WhenAll(new[] { first, second }.Select(one => one.AwaitAsync(report =>
            report.Phase == FollowPhase.Promoted || $"{report.Problem}".Contains("another switchover"))));
        Assert.Single(ends, report => report.Phase == FollowPhase.Promoted);
        Assert.InRange(await BarAsync(source), ReadOnlyMarker.Tentative, int.MaxValue);
    }

    static async Task<int> BarAsync(LocalCluster source) =>
        ReadOnlyMarker.Read(
            await source.Masters.First().ExecuteAsync(ServerCommands.ConfigGet(ReadOnlyMarker.Directive)));
}
