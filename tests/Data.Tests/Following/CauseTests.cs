using Slotwise.Data.Backups;

namespace Slotwise.Data.Tests.Following;

/// <summary>The follower asks about each doubt, and names the true cause.</summary>
public sealed class CauseTests
{
    [Fact]
    public async Task An_approval_does_not_count_for_a_later_loss()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await Standby.MakeAsync(link.Endpoint, shards: 1);
        await source.RunAsync("SET", "last", "copy");
        await standby.Start().CatchUpAsync();
        await source.RunAsync("DEBUG", "REPLICATE", "UNKNOWN.COMMAND");
        var asked = await standby.AwaitAsync(Failure.UnsupportedData);

        await standby.KillAsync();
        await using var emptied = await LocalCluster.StartSingleAsync("redis 7.0");
        link.Server = emptied.Endpoint;
        standby.Orders = new() { Approval = asked.ApprovalToken };
        var next = await standby.Start()
            .AwaitAsync(report => report is { ApprovalToken: null } or { Reason: nameof(Failure.SourceLostKeys) });

        Assert.Equal("copy", await standby.GetAsync("last"));
        Assert.NotEqual(asked.ApprovalToken, next.ApprovalToken);
        standby.Orders = new() { Approval = next.ApprovalToken };
        await standby.AssertEqualsAsync(emptied);
    }

    [Fact]
    public async Task The_index_that_a_slot_brings_to_a_master_of_the_source_stops_nothing()
    {
        await using var source = await LocalCluster.StartAsync("redis 8.8");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();

        await source.RunAsync("DEBUG", "REPLICATE", "_FT._RESTOREIFNX", "SCHEMA", 1, "index");
        await source.RunAsync("SET", "after", 1);

        Assert.Equal(0, (await standby.AssertEqualsAsync(source)).Recopies);
    }

    [Theory]
    [InlineData("redis 7.0", "if its log blames")]
    [InlineData("valkey 9", "overflowed")]
    public async Task An_output_buffer_that_overflows_is_named_and_half_a_copy_is_no_backup(string server, string words)
    {
        await using var source = await LocalCluster.StartSingleAsync(server, 0, "--repl-backlog-size", "16kb");
        await source.FillAsync(1000);
        await source.RunAsync(
            "CONFIG", "SET", "client-output-buffer-limit", "replica 64kb 0 0", "rdb-key-save-delay", 100_000);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        using var store = new TestStore();
        var backup = new Backup(standby.Cluster.ListAsync, store.Store, "shop", TestStore.Owner) { IsStandby = true };

        var report = await standby.Start().AwaitAsync(Failure.SourceUnreachable);

        Assert.Matches($"{words}.*client-output-buffer-limit", report.Problem);
        await TestStore.FailsAsync(Failure.ClusterIncomplete, "only a part", backup.RunAsync(default));
        Assert.Empty(store.Ids);
        await writer.DisposeAsync();
        await source.RunAsync("CONFIG", "SET", "client-output-buffer-limit", "replica 0 0 0", "rdb-key-save-delay", 0);
        await source.RunAsync("CLIENT", "KILL", "TYPE", "replica");
        await standby.CatchUpAsync();
        var whole = await backup.RunAsync(default);
        Assert.Equal((false, await source.CountAsync()), (whole.Consistent, whole.Keys));

        await standby.KillAsync();
        var afterLoss = new Backup(standby.Cluster.ListAsync, store.Store, "shop", TestStore.Owner)
        {
            IsStandby = true,
            Protection = new() { LostAt = SystemPlatform.Instance.Now },
        };
        await TestStore.FailsAsync(Failure.ClusterIncomplete, "only a part", afterLoss.RunAsync(default));
    }
}
