using System.Diagnostics;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>The hook that runs before a pod's server is stopped, with real servers under writes and nobody to help them.</summary>
public sealed class HandoverTests(ITestOutputHelper output)
{
    static readonly TimeSpan LessThanAFailedHandover = HandoverLimits.Timeout - TimeSpan.FromSeconds(1);

    public static TheoryData<string, string, string> Images => ScriptedCluster.Images;

    [Theory]
    [MemberData(nameof(Images))]
    public async Task A_master_hands_over_and_loses_no_write(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1);
        await AssertHandsOverAsync(cluster, cluster[0, 0], cluster[0, 1]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task It_needs_no_majority_besides_the_masters_that_are_there(int shards)
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards, replicas: 1);
        await AssertHandsOverAsync(cluster, cluster[0, 0], cluster[0, 1]);
    }

    [Theory]
    [InlineData("dash", 2)]
    [InlineData("busybox", 3)]
    public async Task Masters_that_stop_together_all_hand_over(string shell, int shards)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, "redis", "7.0", shards, replicas: 1, ("cluster-node-timeout", "15000"));

        var hooks = await Task.WhenAll(Enumerable.Range(0, shards).Select(shard => cluster[shard, 0].HandOverAsync()));

        foreach (var (shard, hook) in hooks.Index())
        {
            Assert.True((await cluster[shard, 1].MyselfAsync()).IsMaster, hook.Said);
        }
    }

    /// <summary>As in a rolling restart: each time the candidate is a process that was started since the last handover.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "8.1")]
    public async Task A_new_process_takes_over_right_after_it_gave_the_slots_away_as_the_old_one(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1, ("cluster-node-timeout", "15000"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        for (var round = 0; round < 2; round++)
        {
            await AssertHandsOverAsync(cluster, master, replica);
            await master.KillAsync();
            await master.StartAsync();
            await cluster.SettledAsync();
            (master, replica) = (replica, master);
        }
    }

    /// <summary>
    /// It has the votes of its last election still, and would make itself master by them under an old epoch. The hook waits until voters would vote
    /// again, which is sooner.
    /// </summary>
    [Theory]
    [InlineData("redis", "7.0")]
    [InlineData("redis", "8.0")]
    [InlineData("valkey", "8.1")]
    public async Task A_process_that_won_an_election_a_short_time_ago_is_not_asked(string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", product, version, shards: 3, replicas: 1, ("cluster-node-timeout", "5000"));
        var (first, second) = (cluster[0, 0], cluster[0, 1]);
        await AssertHandsOverAsync(cluster, first, second);
        await GoesOnAsync(first);
        await cluster.SettledAsync();
        await AssertHandsOverAsync(cluster, second, first);
        await GoesOnAsync(second);
        await cluster.SettledAsync();

        var (code, said) = await first.HandOverAsync();

        Assert.Equal(0, code);
        Assert.Contains("stood in an election a short time ago", said, StringComparison.Ordinal);
        Assert.True((await first.MyselfAsync()).IsMaster);
    }

    [Fact]
    public async Task Of_several_replicas_one_takes_over_that_has_not_won_an_election_yet()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 2, ("cluster-node-timeout", "4000"));
        var (first, second, third) = (cluster[0, 0], cluster[0, 1], cluster[0, 2]);
        await TakeOverAsync(cluster, second);
        await TakeOverAsync(cluster, first);

        // until the voters vote about the first again
        await Task.Delay(TimeSpan.FromSeconds(8), TestContext.Current.CancellationToken);
        await AssertHandsOverAsync(cluster, first, third);
    }

    /// <summary>Without a handover its clients would lose their answers and wait for an election.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_replica_that_is_catching_up_is_waited_for(string shell)
    {
        // a master begins to send its data so many seconds after it was asked
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 3, replicas: 1, ("repl-diskless-sync-delay", "4"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await replica.KillAsync();
        await replica.StartAsync();

        await AssertHandsOverAsync(cluster, master, replica);
    }

    /// <summary>It would claim them, and their new owner would delete their keys.</summary>
    [Theory]
    [MemberData(nameof(Images))]
    public async Task A_replica_that_has_not_heard_which_slots_its_master_gave_away_is_not_asked(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var last = (await master.MyselfAsync()).Slots.Ranges.Last().Last;

        // nobody claims the slot, so nobody tells the replica
        await master.AskAsync("CLUSTER", "DELSLOTS", last);
        var (code, said) = await master.HandOverAsync();
        Assert.Equal(0, code);
        Assert.Contains("does not know the slots of this server yet", said, StringComparison.Ordinal);
        Assert.True((await master.MyselfAsync()).IsMaster);

        await master.AskAsync("CLUSTER", "ADDSLOTS", last);
        await AssertHandsOverAsync(cluster, master, replica);
    }

    /// <summary>The servers would hold all clients back for five seconds, and then go on as before.</summary>
    [Fact]
    public async Task A_master_does_not_ask_for_votes_that_it_cannot_get_yet()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, ("cluster-node-timeout", "15000"));
        var (first, second) = (cluster[0, 0], cluster[0, 1]);
        foreach (var (master, replica) in new[] { (first, second), (second, first) })
        {
            await AssertHandsOverAsync(cluster, master, replica);
            await master.KillAsync();
            await master.StartAsync();
            await cluster.SettledAsync();
        }

        await using var writer = await SteadyWriter.StartAsync(cluster, await ScriptedCluster.TagOfAsync(first));
        var (_, said) = await first.HandOverAsync();
        Assert.Contains("do not vote about it again so soon", said, StringComparison.Ordinal);
        Assert.InRange(writer.LongestWait, TimeSpan.Zero, LessThanAFailedHandover);
    }

    [Fact]
    public async Task It_waits_for_voters_that_will_vote_again_in_a_few_seconds()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, ("cluster-node-timeout", "3000"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        for (var round = 0; round < 3; round++)
        {
            await AssertHandsOverAsync(cluster, master, replica);
            await master.KillAsync();
            await master.StartAsync();
            await cluster.SettledAsync();
            (master, replica) = (replica, master);
        }
    }

    [Fact]
    public async Task Long_enough_after_its_election_a_process_takes_over_again()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1);
        var (first, second) = (cluster[0, 0], cluster[0, 1]);
        await AssertHandsOverAsync(cluster, first, second);
        await GoesOnAsync(first);
        await cluster.SettledAsync();
        await AssertHandsOverAsync(cluster, second, first);
        await GoesOnAsync(second);
        await cluster.SettledAsync();

        // four times cluster-node-timeout after the kubelet first saw it as the master
        Assert.Equal(0, (await first.RunAsync(ConfigMaps.ProbeScript, "readiness")).Code);
        await Task.Delay(TimeSpan.FromSeconds(9), TestContext.Current.CancellationToken);
        await AssertHandsOverAsync(cluster, first, second);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_replica_and_a_master_that_shall_have_none_end_at_once(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 3, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        Assert.Equal((0, ""), await replica.HandOverAsync());
        Assert.True((await master.MyselfAsync()).IsMaster);

        await replica.KillAsync();
        cluster.Ask(master, "replicas", "0");
        var (code, said) = await master.HandOverAsync();
        Assert.Equal(0, code);
        Assert.StartsWith("handover: no replica can take over", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redis", "7.0")]
    [InlineData("valkey", "9")]
    public async Task Nothing_is_handed_over_to_a_replica_that_is_being_deleted_too(string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", product, version, shards: 3, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        cluster.Ask(master, "grace", "30");
        Assert.Equal((0, ""), await replica.HandOverAsync());

        var (_, said) = await master.HandOverAsync();

        Assert.Contains($"{replica.Address} is being stopped too, or runs an older version than this server", said, StringComparison.Ordinal);
        Assert.True((await master.MyselfAsync()).IsMaster);
    }

    /// <summary>Kubelets start the hooks of pods that were deleted together seconds apart.</summary>
    [Fact]
    public async Task Nothing_is_handed_over_to_a_replica_that_is_deleted_while_the_voters_are_asked()
    {
        await using var cluster = await ScriptedCluster.FormAsync("busybox", "redis", "7.0", shards: 3, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        cluster.Ask(master, "grace", "30");

        // Only the count of the voters needs grep, which waits here for the replica's hook.
        await File.AppendAllTextAsync(
            Path.Combine(master.Data, "..", "config", ConfigMaps.ShardScript),
            """grep() { : > /data/counts; until [ -e /data/go ]; do pause; done; command grep "$@"; }""",
            TestContext.Current.CancellationToken);
        var hook = master.HandOverAsync();
        await Eventually.HoldsAsync("the hook counts the voters", () =>
            Task.FromResult(File.Exists(Path.Combine(master.Data, "counts")) ? null : "it does not"));

        Assert.Equal((0, ""), await replica.HandOverAsync());
        await File.WriteAllTextAsync(Path.Combine(master.Data, "go"), "", TestContext.Current.CancellationToken);

        Assert.Contains($"{replica.Address} is being stopped too", (await hook).Said, StringComparison.Ordinal);
        Assert.True((await master.MyselfAsync()).IsMaster);
    }

    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_replica_that_its_master_is_about_to_ask_stays_and_keeps_the_keys(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        cluster.Ask(replica, "grace", "30");
        await master.AskAsync("CONFIG", "SET", "cluster-replica-no-failover", "yes");
        var hook = replica.HandOverAsync();
        await Eventually.HoldsAsync("the replica's hook runs", async () =>
            (await replica.MyselfAsync()).Flags.HasFlag(ClusterNodeFlags.NoFailover) ? null : "it has set no flag");
        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);

        await replica.AskAsync("CLUSTER", "FAILOVER");

        Assert.Contains("no replica can take over", (await hook).Said, StringComparison.Ordinal);
        Assert.True((await replica.MyselfAsync()).IsMaster);
    }

    /// <summary>Clients have to learn of a new master from the old one.</summary>
    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "8.1")]
    public async Task A_replica_that_was_the_master_between_two_probes_stays_for_a_second(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        await TakeOverAsync(cluster, cluster[0, 1]);
        var took = Stopwatch.StartNew();

        Assert.Equal((0, ""), await cluster[0, 0].HandOverAsync());

        Assert.True(took.Elapsed >= TimeSpan.FromSeconds(1), $"it stayed for {took.Elapsed}");
    }

    [Fact]
    public async Task A_replica_that_hangs_is_not_asked_and_holds_no_client_up()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, ("cluster-node-timeout", "15000"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        cluster.Ask(master, "grace", "30");
        await using var writer = await SteadyWriter.StartAsync(cluster, await ScriptedCluster.TagOfAsync(master));
        await replica.SignalAsync("STOP");
        try
        {
            var (code, said) = await master.HandOverAsync();
            Assert.Equal(0, code);
            Assert.Contains("no replica can take over", said, StringComparison.Ordinal);
        }
        finally
        {
            await replica.SignalAsync("CONT");
        }

        await writer.WroteAsync(10);
        Assert.InRange(writer.LongestWait, TimeSpan.Zero, LessThanAFailedHandover);
    }

    [Fact]
    public async Task A_master_that_hangs_is_waited_for_only_until_the_deadline()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1);
        var master = cluster[0, 0];
        cluster.Ask(master, "busy_seconds", "1");
        cluster.Ask(master, "grace", "30");
        await master.SignalAsync("STOP");
        try
        {
            Assert.Equal((0, "handover: the server does not answer\n"), await master.HandOverAsync());
        }
        finally
        {
            await master.SignalAsync("CONT");
        }
    }

    /// <summary>After its hook, which ends every other server.</summary>
    static Task<RespValue> GoesOnAsync(ScriptedPod pod) => pod.AskAsync("CONFIG", "SET", "cluster-replica-no-failover", "no");

    /// <summary>A handover that somebody else asks for.</summary>
    static async Task TakeOverAsync(ScriptedCluster cluster, ScriptedPod heir)
    {
        await heir.AskAsync(ClusterCommands.Failover(FailoverMode.Handover));
        await Eventually.HoldsAsync($"{heir.Name} took over", async () => (await heir.MyselfAsync()).IsMaster ? null : "it did not");
        await cluster.SettledAsync();
    }

    async Task AssertHandsOverAsync(ScriptedCluster cluster, ScriptedPod master, ScriptedPod heir)
    {
        await using var writer = await SteadyWriter.StartAsync(cluster, await ScriptedCluster.TagOfAsync(master));
        var took = Stopwatch.StartNew();

        var (code, said) = await master.HandOverAsync();

        took.Stop();
        Assert.Equal(0, code);
        Assert.True(said.EndsWith("has the slots\n", StringComparison.Ordinal), said);
        await writer.WroteAsync(100);
        Assert.True((await heir.MyselfAsync()) is { IsMaster: true, Slots.IsEmpty: false });
        await writer.AssertNothingLostAsync(heir);
        output.WriteLine($"{took.ElapsedMilliseconds} ms for the hook, the longest wait for a write was {writer.LongestWait.TotalMilliseconds:0} ms, {writer.Acknowledged} writes");
    }
}
