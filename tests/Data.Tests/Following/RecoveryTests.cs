using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>A follower has ended between its decision and the promotion.</summary>
public sealed class RecoveryTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_source_that_was_open_meanwhile_is_closed_and_drained_again(int shards)
    {
        await using var source = await (shards == 0
            ? LocalCluster.StartSingleAsync("redis 7.0")
            : LocalCluster.StartAsync("redis 7.0", shards));
        await using var standby = await DecideAsync(source);
        await source.RunOnAsync(source.ShardOf(SlotHash.Of("a")), "CONFIG", "SET", ReadOnlyMarker.Directive, 0);
        await source.RunAsync("INCR", "a");

        await standby.Start().AwaitAsync(report => report.Phase == FollowPhase.Promoted);

        Assert.Equal("2", await standby.GetAsync("a"));
        await Assert.ThrowsAsync<RedisServerException>(() => source.RunAsync("INCR", "a"));
    }

    [Fact]
    public async Task A_source_with_another_history_replaces_no_key_without_an_approval()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await LocalCluster.UntilAsync(async () => (await source.InfoAsync(0)).Uptime.TotalSeconds > 2);
        await using var standby = await DecideAsync(source);
        await source.RunAsync("CONFIG", "SET", ReadOnlyMarker.Directive, 0);
        await source.RunAsync("DEBUG", "CHANGE-REPL-ID");
        await source.RunAsync("SET", "a", "older");

        var asked = await standby.Start().AwaitAsync(Failure.SourceLostKeys);

        Assert.Equal((FollowPhase.Decided, "1"), (asked.Phase, await standby.GetAsync("a")));
        standby.Orders = new() { Approval = asked.ApprovalToken };
        await standby.AwaitAsync(report => report.Phase == FollowPhase.Promoted);
        Assert.Equal("older", await standby.GetAsync("a"));
    }

    [Fact]
    public async Task Writers_that_have_come_back_to_an_open_source_need_an_acceptance()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await source.RunAsync("ACL", "SETUSER", "default", "-config|set");
        await using var standby = await DecideAsync(source, closesSource: false);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));

        var asked = await standby.Start().AwaitAsync(report => $"{report.Problem}".Contains("--accept writers"));

        Assert.Equal(FollowPhase.Decided, asked.Phase);
        var promoted = await standby.PromoteAsync(closesSource: false, Hazard.Writers.IdIn(asked.Run));
        Assert.Equal(SourceWrites.Seen, promoted.LastWrites);
    }

    static async Task<Standby> DecideAsync(LocalCluster source, bool closesSource = true)
    {
        await source.RunAsync("SET", "a", 1);
        var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        var decided = await standby.Start().PromoteAsync(closesSource) with { Phase = FollowPhase.Decided };
        await standby.KillAsync();
        await standby.Cluster.RunAsync("HSET", FollowKeys.Report, FollowReport.Field, decided.ToJson());
        standby.Orders = new();
        return standby;
    }
}
