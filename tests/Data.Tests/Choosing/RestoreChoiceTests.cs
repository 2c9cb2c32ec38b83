using Slotwise.Data.Tests.History;
using Slotwise.Data.Tests.InPlace;
using Slotwise.Redis;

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

            var request = new LatestRequest { TakesSeconds = takesSeconds };
            RestoreChoice choice = null!;
            var refusal = TransferException.Catch(() => choice = RestoreChoice.Choose(request, store.Contents));

            if (refusal is not null)
            {
                Assert.True(wanted is [], $"seed {seed}: {refusal.Message}");
                continue;
            }

            var chosen = store.Find(choice.Point);
            var (fuller, newer, undone) = choice.Point.Keys is not null
                ? choice.PassedOver
                : RestoreChoice.Review(choice.Point with { Keys = chosen.Keys.Count }, request, store.Contents)
                    .PassedOver;
            var later = store.Stored.FindAll(one => one.Keys.WrittenAt > chosen.Keys.WrittenAt);
            var hasFuller = store.Stored.Except(later)
                .Any(one => !one.IsSecond && one.Keys.Count > 2 * chosen.Keys.Count);
            Assert.True(takesSeconds || !chosen.IsSecond, $"seed {seed}: it is no backup");
            Assert.False(chosen.Keys.Writes.Overlaps(store.GivenUp), $"seed {seed}: undone writes are back");
            Assert.False(later.Intersect(wanted).Any(), $"seed {seed}: newer keys are left");
            Assert.True(later is [] || (newer ?? undone) is not null, $"seed {seed}: newer keys are not named");
            Assert.True(!hasFuller || fuller is not null, $"seed {seed}: a fuller backup is not named");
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
        var passedOver = (await RecoverAsync(wantsSecond: true, "tomorrow")).Chosen.PassedOver;
        Assert.Contains($"goes on from {old.Id}, and that is older than the history", passedOver.Newer);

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
    [InlineData("*", "good")]
    [InlineData("other", "damaged")]
    public async Task A_recovery_does_not_bring_back_what_an_exact_restore_has_replaced(string pattern, string price)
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
            Choice = pattern == "*" ? KeyChoice.None : new KeyChoice(null, [pattern]),
        };
        await undo.CheckAsync();
        await undo.ApproveAsync();
        await cluster.FlushAsync();

        var result = await store.RestoreAsync(cluster);

        Assert.Equal(price, (await cluster.RunAsync("GET", "price")).AsText());
        Assert.Matches($"^{undo.UndoBackup} .* a restore has replaced", Assert.Single(result!.Warnings));
    }
}
