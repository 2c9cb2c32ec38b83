using System.Text.RegularExpressions;
using Slotwise.Data.Backups;
using Slotwise.Data.Tests.History;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>A recovery drops what the lost cluster had only with an approval, and nothing else needs one.</summary>
public sealed class RecoveryGuardTests : InPlaceTest
{
    const string Server = "redis 7.0";

    RestoreSource Latest => new(Store.Store, Key: null) { Id = "latest" };

    [Fact]
    public async Task A_source_that_is_left_in_the_manifest_waits_and_both_remedies_work()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var january = await BackUpAsync(cluster, "January");
        await ServeAsync(cluster, await RecoverAsync(cluster, january, Guard("second")), "June");

        var question = await RefuseAsync(cluster, january, Guard("third"));

        await RecoverAsync(cluster, Latest with { WantsNewestSecond = true }, Guard("third"));
        Assert.Equal("June", await ReadAsync(cluster));
        await RecoverAsync(cluster, Latest with { Id = Find(@"or id: (\S+),", question) }, Guard("third"));
        Assert.Equal("June", await ReadAsync(cluster));
        var approved = await RecoverAsync(cluster, january, Guard("third", question));
        Assert.Equal("January", await ReadAsync(cluster));

        // The approval has given up June, and stays in the manifest for the next disaster.
        await ServeAsync(cluster, approved, month: null);
        await RecoverAsync(cluster, Latest, Guard("fourth", question));
        Assert.Equal("January", await ReadAsync(cluster));
        await RefuseAsync(cluster, january, Guard("fourth", question));
    }

    [Fact]
    public async Task An_approval_covers_neither_another_source_nor_another_cluster_s_writes()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var january = await BackUpAsync(cluster, "January");
        var february = await BackUpAsync(cluster, "February");
        var ofJanuary = await RecoverAsync(cluster, january, Guard("second"));
        await ServeAsync(cluster, ofJanuary, "June");
        await ServeAsync(cluster, await RecoverAsync(cluster, february, Guard("third")), "July");
        var approval = Guard("fourth", await RefuseAsync(cluster, january, Guard("fourth")));

        await RefuseAsync(cluster, february, approval);
        await ServeAsync(cluster, ofJanuary, "August");
        await RefuseAsync(cluster, january, approval);
    }

    [Fact]
    public async Task A_time_that_is_left_in_the_manifest_waits_too()
    {
        await using var rig = await ArchiveRig.StartAsync(Server);
        await RunAsync(rig.Cluster, "SET month January");
        var archiver = rig.Start();
        var named = rig.Source with { Time = await archiver.AwaitSecondAsync() };
        await RunAsync(rig.Cluster, "SET month damaged");
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        await ServeAsync(rig.Cluster, await RecoverAsync(rig.Cluster, named, Guard("second")), "June", rig.Files);

        var question = await RefuseAsync(rig.Cluster, named, Guard("third"));

        await RecoverAsync(rig.Cluster, named, Guard("third", question));
        Assert.Equal("January", await ReadAsync(rig.Cluster));
    }

    [Fact]
    public async Task A_first_way_back_a_copy_and_a_repetition_that_drops_nothing_do_not_wait()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var january = await BackUpAsync(cluster, "January");
        await BackUpAsync(cluster, "February");
        await ServeAsync(cluster, await RecoverAsync(cluster, Latest, Guard("second")), "June");

        await ServeAsync(cluster, await RecoverAsync(cluster, january, Guard("third")), month: null);
        await ServeAsync(cluster, await RecoverAsync(cluster, january, Guard("fourth")), "July");

        var fifth = Guard("fifth");
        await RefuseAsync(cluster, january, fifth);
        foreach (var copy in new[] { null, fifth with { Cluster = "staging" }, fifth with { Namespace = "test" } })
        {
            await RecoverAsync(cluster, january, copy);
            Assert.Equal("January", await ReadAsync(cluster));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Latest_waits_while_it_would_undo_an_exact_restore(bool ofSomeKeys)
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        await BackUpAsync(cluster, "damaged");
        var file = Store.Add(TestStore.Rdb([0, 5, .. "month"u8, 4, .. "good"u8])).Stored.Name;
        var source = new RestoreSource(Store.Store, Key: null) { Files = [file] };
        var choice = ofSomeKeys ? new KeyChoice(null, ["mon*"]) : KeyChoice.None;
        await RestoreAsync(new(cluster, Store) { Source = source, Choice = choice });

        var question = await RefuseAsync(cluster, Latest, Guard("second"));

        await RecoverAsync(cluster, Latest, Guard("second", question));
        Assert.Equal("damaged", await ReadAsync(cluster));
        await RestoreAsync(new(cluster, Store) { Source = source, Choice = choice });
        await Store.BackUpAsync(cluster);
        await RecoverAsync(cluster, Latest, Guard("third"));
        Assert.Equal("good", await ReadAsync(cluster));
    }

    [Fact]
    public async Task Latest_does_not_wait_after_a_rollback_of_all_keys_or_a_restore_that_was_taken_back()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var january = await BackUpAsync(cluster, "January");
        await RunAsync(cluster, "SET month June");
        var some = new PlayedOperator(cluster, Store) { Source = january, Choice = new(null, ["mon*"]) };
        await RestoreAsync(some);

        foreach (var (id, month) in new[] { (some.UndoBackup, "June"), (january.Id, "January") })
        {
            await RestoreAsync(new(cluster, Store) { Source = Latest with { Id = id } });
            await RecoverAsync(cluster, Latest, Guard("second"));
            Assert.Equal(month, await ReadAsync(cluster));
        }
    }

    static RecoveryGuard Guard(string uid, string? question = null) => new(
        "shop", "orders", uid, question is null ? null : Find(@"slotwise.dev/approve-recovery=(\S+)$", question));

    static string Find(string pattern, string text) => Assert.Single(Regex.Matches(text, pattern)).Groups[1].Value;

    static async Task<string?> ReadAsync(LocalCluster cluster) => (await cluster.RunAsync("GET", "month")).AsText();

    static async Task<Restore> RecoverAsync(LocalCluster cluster, RestoreSource source, RecoveryGuard? guard)
    {
        await cluster.FlushAsync();
        var restore = new Restore(new Import(cluster.ListAsync), source) { Guard = guard };
        await restore.RunAsync(default);
        return restore;
    }

    static async Task<string> RefuseAsync(LocalCluster cluster, RestoreSource source, RecoveryGuard guard)
    {
        var error = await Assert.ThrowsAsync<TransferException>(() => RecoverAsync(cluster, source, guard));
        Assert.Equal((Failure.RecoveryNeedsApproval, 0), (error.Reason, await cluster.CountAsync()));
        return error.Message;
    }

    async Task<RestoreSource> BackUpAsync(LocalCluster cluster, string month)
    {
        await cluster.RunAsync("SET", "month", month);
        return Latest with { Id = (await Store.BackUpAsync(cluster)).Id };
    }

    /// <summary>The recovered cluster may get a write, and makes a backup.</summary>
    async Task ServeAsync(LocalCluster cluster, Restore recovery, string? month, TestStore? store = null)
    {
        // The time of a cluster's creation has whole seconds.
        await Task.Delay(TimeSpan.FromSeconds(1));
        var owner = BackupOwner.Of("orders", $"{Guid.NewGuid()}", DateTimeOffset.UtcNow);
        if (month is not null)
        {
            await cluster.RunAsync("SET", "month", month);
        }

        await new Backup(cluster.ListAsync, (store ?? Store).Store, "shop", owner)
        {
            RestoredFrom = recovery.FindOrigin("shop", "orders"),
        }.RunAsync(default);
    }
}
