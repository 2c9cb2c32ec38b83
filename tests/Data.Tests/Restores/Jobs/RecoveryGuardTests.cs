using System.Text.RegularExpressions;
using Slotwise.Data.Backups;
using Slotwise.Data.Stores;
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
    [InlineData("id")]
    [InlineData("latest")]
    [InlineData("files")]
    public async Task A_source_that_is_left_in_another_store_waits_too(string kind)
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        using var own = new TestStore();
        var january = await BackUpAsync(cluster, "January");
        var file = Store.Add(TestStore.Rdb([0, 5, .. "month"u8, 7, .. "January"u8])).Stored.Name;
        var source = kind == "files" ? Latest with { Id = null, Files = [file] } : kind == "id" ? january : Latest;
        await ServeAsync(cluster, await RecoverAsync(cluster, source, Elsewhere("second")), "June", own);

        var question = await RefuseAsync(cluster, source, Elsewhere("third"));

        var kept = Latest with { Store = own.Store, Cluster = Find(@"cluster: (\S+)", question) };
        await RecoverAsync(cluster, kept with { WantsNewestSecond = true }, Guard("third"));
        Assert.Equal("June", await ReadAsync(cluster));
        await RecoverAsync(cluster, source, Elsewhere("third", question));
        Assert.Equal("January", await ReadAsync(cluster));
        await RefuseAsync(cluster, source, Elsewhere("fourth", question));

        RecoveryGuard Elsewhere(string uid, string? question = null) =>
            Guard(uid, question) with { OtherStore = new(own.Root) };
    }

    [Fact]
    public async Task A_store_that_the_cluster_has_left_and_a_mistyped_one_wait_too()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        using var own = new TestStore();
        using var mistyped = new TestStore();
        var guard = Guard("second") with { OtherStore = new(own.Root) };
        var january = await BackUpAsync(cluster, "January");
        await RunAsync(cluster, "SET month June");
        await own.BackUpAsync(cluster);

        var question = await RefuseAsync(cluster, Latest, guard);

        var june = Latest with { Store = own.Store, Id = Find(@"and id: (\S+)\. ", question) };
        await RecoverAsync(cluster, june, Guard("second"));
        Assert.Equal("June", await ReadAsync(cluster));
        await RecoverAsync(cluster, january, guard);
        Assert.Equal("January", await ReadAsync(cluster));
        await cluster.FlushAsync();
        var start = new Restore(new Import(cluster.ListAsync), Latest with { Store = mistyped.Store })
        {
            MayStartEmptyAs = "orders",
            Guard = guard,
        };
        await TestStore.FailsAsync(Failure.RecoveryNeedsApproval, "earlier cluster", start.RunAsync(default));
    }

    [Fact]
    public async Task A_copy_that_is_refreshed_from_a_newer_source_does_not_wait()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        using var own = new TestStore();
        var guard = Guard("copy") with { OtherStore = new(own.Root) };
        await BackUpAsync(cluster, "January");
        await ServeAsync(cluster, await RecoverAsync(cluster, Latest, guard), "test data", own);
        await BackUpAsync(cluster, "February");

        await RecoverAsync(cluster, Latest, guard);

        Assert.Equal("February", await ReadAsync(cluster));
    }

    [Fact]
    public async Task An_own_store_that_refuses_the_job_is_a_warning_and_one_that_is_down_a_question()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var january = await BackUpAsync(cluster, "January");
        await cluster.FlushAsync();
        var refusing = Guard("second") with { OtherStore = new("ftp://backups") };
        var result = await new Restore(new Import(cluster.ListAsync), january) { Guard = refusing }.RunAsync(default);
        Assert.Contains(result!.Warnings, warning => warning.StartsWith("it is unknown whether spec.backup.store"));

        // The store fails only when the cluster's own backups are listed, after the files have been checked.
        var file = Store.Add(TestStore.Rdb([0, 5, .. "month"u8, 4, .. "June"u8])).Stored.Name;
        var source = new RestoreSource(new UnlistableStore(Store.Store), Key: null) { Files = [file] };
        var question = await RefuseAsync(cluster, source, Guard("third"));

        await RecoverAsync(cluster, source, Guard("third", question));
        Assert.Equal("June", await ReadAsync(cluster));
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

    sealed class UnlistableStore(IStore store) : IStore
    {
        public string Location => store.Location;

        public IEnumerable<StoredFile> List(string prefix, CancellationToken token) => prefix == "orders-"
            ? throw new TransferException(Failure.StoreUnavailable, "the store does not answer")
            : store.List(prefix, token);

        public long SizeOf(string name, CancellationToken token) => store.SizeOf(name, token);

        public Stream Read(StoredFile file, CancellationToken token) => store.Read(file, token);

        public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
            store.Write(name, maxSize, write, token);

        public void Delete(string name, CancellationToken token) => store.Delete(name, token);

        public void Dispose() => store.Dispose();
    }
}
