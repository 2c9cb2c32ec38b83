using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>What an archiver does to its cluster, and what it makes of its own troubles.</summary>
public sealed class ArchiverTests
{
    [Fact]
    public async Task A_flush_is_undone_and_the_master_never_sees_the_archiver()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 8.8", replicas: 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await Contents.FillAsync(rig.Cluster, seed: 1, hasFieldTtls: true);
        await rig.Cluster.RunAsync("SET", "large", new Random(1).GetHexString(1 << 20) + "*1\r\n$8\r\nFLUSHALL\r\n");
        var contents = await Contents.DescribeAsync(rig.Cluster.Masters);
        await archiver.AwaitSecondAsync();

        await rig.Cluster.FlushAsync();
        await archiver.AwaitSecondAsync();
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 0);
        await archiver.KillAsync();

        Assert.Equal("1", (await rig.Cluster.InfoAsync(0))["total_forks"]);
        Assert.Single(rig.Outline.Held);
        Assert.Contains("has no keys", Assert.Throws<TransferException>(() => rig.Files.NewestSecond).Message);
        await rig.RestoreAsync(Assert.Single(rig.Outline.Flushes).Before!.Value, rig.Cluster);
        Assert.Equal(contents, await Contents.DescribeAsync(rig.Cluster.Masters));
    }

    [Fact(Explicit = true)]
    public async Task No_WAIT_no_fence_no_slot_move_and_no_shutdown_counts_on_it()
    {
        await using var rig = await ArchiveRig.StartAsync("valkey 9");
        var archiver = rig.Start();
        await rig.AwaitInfoAsync(0, master => master.Replicas is [{ State: "online", Port: 0 }]);
        await rig.Cluster.RunAsync("SET", "a", 1);
        await archiver.AwaitSecondAsync();
        Assert.Equal("0", (await rig.Cluster.RunOnAsync(0, "WAIT", 1, 600)).AsText());
        Assert.Equal("0", (await rig.Cluster.RunOnAsync(0, "WAITAOF", 0, 1, 600)).Items[1].AsText());

        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "min-replicas-to-write", 1);
        await rig.AwaitInfoAsync(0, master => master is { StreamReaders: 0, GoodReplicas: 0 });
        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "min-replicas-to-write", 0);
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 1);
        var bases = rig.Bases;

        // As in a rolling update: a replica comes, and ends.
        await rig.Cluster.AddAsync("valkey 9", master: 0, [.. ArchiveRig.Directives, "--shutdown-timeout", "9999"]);
        await rig.AwaitInfoAsync(1, replica => replica.StreamReaders == 1);
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 0);
        await Assert.ThrowsAsync<RedisConnectionException>(() => rig.Cluster.RunOnAsync(1, "SHUTDOWN"));
        await rig.Cluster.RunAsync("SET", "b", 1);

        Assert.Equal(["a", "b"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
        Assert.Equal(bases, rig.Bases);

        // Valkey knows of a replica, so it waits for its readers to confirm this.
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 1);
        await rig.Cluster.RunOnAsync(0, "CLUSTER", "SETSLOT", 0, "STABLE");
    }

    [Fact(Explicit = true)]
    public async Task An_absent_store_costs_a_gap_and_one_base()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        rig.Limits = rig.Limits with { SpoolBytes = 200_000 };
        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "repl-backlog-size", "16kb");
        var archiver = rig.Start();
        var stored = await archiver.AwaitSecondAsync();
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 1);
        var bases = rig.Bases;

        rig.IsStoreAway = true;
        await archiver.AwaitProblemAsync("the store is away");
        await rig.Cluster.FillAsync(10_000);
        await rig.AwaitInfoAsync(0, master => master.StreamReaders == 0);
        await rig.Cluster.FillAsync(20_000);
        Assert.Equal($"{bases}", (await rig.Cluster.InfoAsync(0))["total_forks"]);
        rig.IsStoreAway = false;

        Assert.Equal(20_000, rig.ReadKeys(await archiver.AwaitSecondAsync()).Count);
        Assert.Equal(bases + 1, rig.Bases);
        Assert.Contains(rig.Outline.Gaps, gap => gap.Cause.Contains("spool was full") && gap.From > stored);
    }

    [Fact(Explicit = true)]
    public async Task A_blocked_master_costs_a_gap_but_no_base_and_no_write_of_another_shard()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 8.8", shards: 2, replicas: 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        await Task.WhenAll(rig.Cluster.RunOnAsync(0, "DEBUG", "SLEEP", 6), rig.Cluster.RunOnAsync(1, "SET", "a", 1));

        Assert.Equal(["a"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
        Assert.NotEmpty(rig.Outline.Gaps);
        Assert.Equal(2, rig.Bases);
    }

    [Fact(Explicit = true)]
    public async Task Two_archivers_share_one_history_and_a_stopped_one_stores_the_last_write()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", replicas: 1);
        var first = rig.Start();
        await first.AwaitSecondAsync();
        var second = rig.Start();
        await rig.Cluster.RunAsync("SET", "a", 1);
        var both = await second.AwaitSecondAsync();
        await first.StopAsync();
        await second.KillAsync();

        rig.Limits = rig.Limits with { SegmentSeconds = 50 };
        await rig.AwaitInfoAsync(1, replica => replica.StreamReaders == 0);
        var third = rig.Start();
        await rig.AwaitInfoAsync(1, replica => replica.StreamReaders == 1);
        await rig.Cluster.RunAsync("SET", "b", 1);
        await third.StopAsync();

        Assert.Equal(["a"], rig.ReadKeys(both));
        Assert.Equal(["a", "b"], rig.ReadKeys(time: null));
        Assert.Equal(1, rig.Bases);
    }

    [Fact(Explicit = true)]
    public async Task A_long_stream_a_new_key_and_a_new_replication_id_each_bring_a_base()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 8.8");
        rig.Limits = rig.Limits with { StreamBytes = 100_000 };
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await rig.Cluster.FillAsync(2000);
        await LocalCluster.UntilAsync(async () =>
            rig.Catalogue.Find(await archiver.AwaitSecondAsync()).Second.Shards[0].Base.Offset > 100_000);
        var plain = await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        await Task.Delay(1100);
        rig.Files.Key = new("new"u8);
        archiver = rig.Start();
        var encrypted = await archiver.AwaitSecondAsync();
        await rig.Cluster.RunOnAsync(0, "DEBUG", "CHANGE-REPL-ID");
        await rig.Cluster.RunAsync("SET", "confidential", 1);
        Assert.Equal(2001, rig.ReadKeys(await archiver.AwaitSecondAsync()).Count);

        rig.Files.Key = null;
        Assert.Equal(2000, rig.ReadKeys(plain).Count);
        Assert.Equal(Failure.WrongKey, Assert.Throws<TransferException>(() => rig.ReadKeys(encrypted)).Reason);
        Assert.Contains(rig.Outline.Gaps, gap => gap.Cause.Contains("encryption key changed"));
    }

    [Fact(Explicit = true)]
    public async Task No_fork_without_memory_and_no_second_of_half_a_copy_or_half_a_restore()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        rig.Cluster.MemoryLimit = 1 << 20;
        rig.Orders = new() { IsOfStandby = true };
        var archiver = rig.Start();
        await archiver.AwaitProblemAsync("to fork");
        Assert.Equal("0", (await rig.Cluster.InfoAsync(0))["total_forks"]);

        rig.Cluster.MemoryLimit = null;
        await archiver.AwaitProblemAsync("only a part");
        Assert.Empty(rig.Seconds);
        var report = new FollowReport("run") { Phase = FollowPhase.Streaming, SyncedAt = DateTimeOffset.UtcNow };
        var amidRestore = report with { SawRestoreAt = DateTimeOffset.UtcNow.AddSeconds(1) };
        await rig.Cluster.RunAsync("HSET", FollowKeys.Report, FollowReport.Field, report.ToJson());
        await archiver.AwaitSecondAsync();
        await rig.Cluster.RunAsync("HSET", FollowKeys.Report, FollowReport.Field, amidRestore.ToJson());
        await archiver.AwaitProblemAsync("only a part");
        await rig.Cluster.RunAsync("HSET", FollowKeys.Report, FollowReport.Field, report.ToJson());
        await archiver.AwaitSecondAsync();

        foreach (var mark in new[] { "slotwise_restore", "slotwise_restoring" })
        {
            await rig.Cluster.RunOnAsync(0, "FUNCTION", "LOAD", Contents.Library.Replace("shop", mark));
            await rig.Cluster.RunAsync("SET", "half", 1);
            await archiver.AwaitProblemAsync("a restore was under way");
            await rig.Cluster.RunAsync("DEL", "half");
            await rig.Cluster.RunOnAsync(0, "FUNCTION", "DELETE", mark);
            await archiver.AwaitSecondAsync();
        }

        Assert.All(rig.Seconds, second => Assert.Empty(rig.ReadKeys(second)));
    }

    [Fact(Explicit = true)]
    public async Task Seconds_have_the_servers_time_whatever_the_archivers_clock_says()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        var began = DateTimeOffset.UtcNow;
        var ports = new SteeredPorts { Shift = TimeSpan.FromDays(400) };
        var archiver = rig.Start(ports);
        foreach (var (index, days) in new[] { 400, 800 }.Index())
        {
            ports.Shift = TimeSpan.FromDays(days);
            await rig.Cluster.RunAsync("SET", $"key:{index}", 1);
            Assert.Equal(index + 1, rig.ReadKeys(await archiver.AwaitSecondAsync()).Count);
        }

        Assert.All(rig.Seconds, second => Assert.InRange(second, began, DateTimeOffset.UtcNow));
    }
}
