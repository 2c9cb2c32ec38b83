using Slotwise.Data.Tests.History;
using Slotwise.Data.Tests.InPlace;

namespace Slotwise.Data.Tests.Choosing;

public sealed class RestoreChoiceTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Latest_has_the_newest_writes_that_nobody_gave_up_and_names_what_it_passes_over(bool takesSeconds)
    {
        foreach (var seed in Enumerable.Range(0, 1500))
        {
            var store = new DrawnStore(new Random(seed));
            store.Live(steps: 1 + (seed % 25));
            var wanted = store.Stored.FindAll(one => (takesSeconds || !one.IsSecond)
                && one.At == one.Keys.WrittenAt && !one.Keys.Writes.Overlaps(store.GivenUp));

            var request = new LatestRequest { AcceptsSeconds = takesSeconds };
            RestoreChoice choice = null!;
            var refusal = TransferException.Catch(() => choice = RestoreChoice.Choose(request, store.Contents));

            if (refusal is not null)
            {
                Assert.True(wanted is [], $"seed {seed}: {refusal.Message}");
                continue;
            }

            var chosen = store.Find(choice.Point);
            var (fuller, newer, undone) = choice.Point.Keys is not null
                ? choice.Skipped
                : RestoreChoice.Review(choice.Point with { Keys = chosen.Keys.Count }, request, store.Contents)
                    .Skipped;
            var later = store.Stored.FindAll(one => one.Keys.WrittenAt > chosen.Keys.WrittenAt);

            // Of a history, only the last second is compared.
            var hasFuller = store.Stored.Except(later).Any(one => one.Keys.Count > 2 * chosen.Keys.Count
                && (!one.IsSecond || one == store.Stored.FindLast(last => last.IsSecond && last.Owner == one.Owner)));
            Assert.True(takesSeconds || !chosen.IsSecond, $"seed {seed}: it is no backup");
            Assert.False(chosen.Keys.Writes.Overlaps(store.GivenUp), $"seed {seed}: undone writes are back");
            Assert.False(later.Intersect(wanted).Any(), $"seed {seed}: newer keys are left");
            Assert.True(later is [] || (newer ?? undone) is not null, $"seed {seed}: newer keys are not named");
            Assert.True(!hasFuller || fuller is not null, $"seed {seed}: fuller keys are not named");
        }
    }

    [Fact]
    public async Task A_recovery_from_an_old_backup_does_not_hide_the_newer_history()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        await rig.Cluster.RunAsync("SET", "day", "yesterday");
        var old = await rig.Files.BackUpAsync(rig.Cluster);
        var archiver = rig.Start();
        await rig.Cluster.RunAsync("SET", "day", "today");
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        var successor = BackupOwner.Of("orders", "new", DateTimeOffset.UtcNow);
        var origin = (await RecoverAsync(wantsSecond: false, "yesterday")).FindOrigin("shop", "orders");
        await BackUpAsync();

        await RecoverAsync(wantsSecond: true, "today");

        await rig.Cluster.RunAsync("SET", "day", "tomorrow");
        await BackUpAsync();
        var passedOver = (await RecoverAsync(wantsSecond: true, "tomorrow")).Chosen.Skipped;
        Assert.Contains($"was restored from {old.Id}, and that is older than the history", passedOver.Newer);

        Task BackUpAsync() => new Backups.Backup(rig.Cluster.ListAsync, rig.Files.Store, "shop", successor)
        {
            RestoredFrom = origin,
        }.RunAsync(default);

        async Task<Restore> RecoverAsync(bool wantsSecond, string day)
        {
            await rig.Cluster.FlushAsync();
            var source = rig.Source with { Id = "latest", WantsNewestSecond = wantsSecond };
            var restore = new Restore(new Import(rig.Cluster.ListAsync), source);
            await restore.RunAsync(default);
            Assert.Equal(day, (await rig.Cluster.RunAsync("GET", "day")).AsText());
            return restore;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_manifest_of_an_earlier_recovery_names_the_writes_since_and_does_not_give_them_up(bool byTime)
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        await rig.Cluster.RunAsync("SET", "month", "January");
        var backup = await rig.Files.BackUpAsync(rig.Cluster);
        var archiver = rig.Start();
        var second = await archiver.AwaitSecondAsync();
        await rig.Cluster.RunAsync("SET", "month", "damaged");
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        var named = byTime ? rig.Source with { Time = second } : rig.Source with { Id = backup.Id };
        Assert.Null((await SucceedAsync(rig, named, month: "June")).Successor);

        var warning = (await SucceedAsync(rig, named)).Successor;

        Assert.Equal("January", (await rig.Cluster.RunAsync("GET", "month")).AsText());
        foreach (var id in new[] { "latest", warning!.Id })
        {
            Assert.Null((await SucceedAsync(rig, rig.Source with { Id = id })).Successor);
            Assert.Equal("June", (await rig.Cluster.RunAsync("GET", "month")).AsText());
        }
    }

    [Fact]
    public async Task A_recovery_of_some_keys_does_not_hide_the_others()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        await rig.Cluster.RunAsync("SET", "month", "January");
        await rig.Cluster.RunAsync("SET", "other", "kept");
        await rig.Files.BackUpAsync(rig.Cluster);
        var latest = rig.Source with { Id = "latest" };
        await SucceedAsync(rig, latest, keys: ["month"]);

        await SucceedAsync(rig, latest);
        Assert.Equal("kept", (await rig.Cluster.RunAsync("GET", "other")).AsText());

        await SucceedAsync(rig, latest, keys: ["month"], month: "June");
        var passedOver = await SucceedAsync(rig, latest);
        Assert.Contains("only some keys", passedOver.Newer);
        await SucceedAsync(rig, rig.Source with { Id = passedOver.SuggestedId });
        Assert.Equal("kept", (await rig.Cluster.RunAsync("GET", "other")).AsText());
    }

    [Fact]
    public async Task A_recovery_does_not_bring_back_what_an_exact_restore_has_replaced()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        using var store = new TestStore();
        await cluster.RunAsync("SET", "price", "good");
        var good = await store.BackUpAsync(cluster);
        await cluster.RunAsync("SET", "price", "damaged");
        await store.BackUpAsync(cluster);
        await cluster.RunAsync("SET", "price", "worse");
        await using var undo = new PlayedOperator(cluster, store)
        {
            Source = new(store.Store, Key: null) { Id = good.Id },
        };
        await undo.CheckAsync();
        await undo.ApproveAsync();
        await cluster.FlushAsync();

        var result = await store.RestoreAsync(cluster);

        Assert.Equal("good", (await cluster.RunAsync("GET", "price")).AsText());
        Assert.Matches($"^{undo.UndoBackup} .* a restore has replaced", Assert.Single(result!.Warnings));
    }

    /// <summary>A new cluster recovers, may get a write, and makes a backup.</summary>
    static async Task<SkippedPoints> SucceedAsync(
        ArchiveRig rig, RestoreSource source, string[]? keys = null, string? month = null)
    {
        // The time of a cluster's creation has whole seconds.
        await Task.Delay(TimeSpan.FromSeconds(1));
        var owner = BackupOwner.Of("orders", $"{Guid.NewGuid()}", DateTimeOffset.UtcNow);
        await rig.Cluster.FlushAsync();
        var restore = new Restore(new Import(rig.Cluster.ListAsync) { Choice = new(null, keys) }, source);
        await restore.RunAsync(default);
        if (month is not null)
        {
            await rig.Cluster.RunAsync("SET", "month", month);
        }

        await new Backups.Backup(rig.Cluster.ListAsync, rig.Files.Store, "shop", owner)
        {
            RestoredFrom = restore.FindOrigin("shop", "orders"),
        }.RunAsync(default);
        return restore.Chosen.Skipped;
    }
}
