using System.Text.Json.Nodes;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>Which keys <c>latest</c> brings back when the newest backup is that of an exact restore.</summary>
public sealed class LatestAfterRestoreTests : InPlaceTest
{
    const string Server = "redis 7.0";

    static readonly KeyChoice Carts = new(null, ["cart:*"]);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_recovery_after_a_restore_of_some_keys_has_the_newest_values_of_the_others(bool bySlot)
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var good = await BackUpAndDamageAsync(cluster);
        var choice = bySlot ? new KeyChoice(null, null) { Slots = SlotSet.Of(SlotHash.Of("cart:1")) } : Carts;
        await RestoreAsync(new(cluster, Store) { Choice = choice });

        var warning = await RecoverAsync(cluster);

        Assert.Equal("damaged new", await ValuesAsync(cluster));
        Assert.Contains($"repeat that restore from {good.Id}", warning);
        await RestoreAsync(new(cluster, Store) { Source = SourceOf(good), Choice = choice });
        Assert.Equal("good new", await ValuesAsync(cluster));
    }

    [Fact]
    public async Task A_second_restore_from_latest_skips_the_pinned_backup_only_for_the_same_keys()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        await BackUpAndDamageAsync(cluster);
        await RestoreAsync(new(cluster, Store) { Choice = Carts });
        await cluster.FlushAsync();

        await RestoreAsync(new(cluster, Store) { IsExact = false, Choice = Carts });
        await RestoreAsync(new(cluster, Store) { IsExact = false, Choice = new(null, ["order:*"]) });

        Assert.Equal("good new", await ValuesAsync(cluster));
    }

    [Fact]
    public async Task A_cancelled_restore_hides_no_data()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var good = await BackUpAndDamageAsync(cluster);
        await using (var cancelled = new PlayedOperator(cluster, Store))
        {
            await cancelled.CheckAsync();
            await cancelled.BackUpAsync();
        }

        var warning = await RecoverAsync(cluster);

        Assert.Equal("damaged new", await ValuesAsync(cluster));
        Assert.EndsWith($"such as {good.Id}", warning);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_flush_that_a_restore_of_all_keys_has_undone_stays_undone(bool fromFile)
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        var good = await BackUpAndDamageAsync(cluster);
        await cluster.FlushAsync();
        await RunAsync(cluster, "SET order:1 stray");
        var file = new RestoreSource(Store.Store, Key: null) { Files = [$"{good.Id}/{good.Shards[0].File}"] };
        await RestoreAsync(new(cluster, Store) { Source = fromFile ? file : SourceOf(good) });

        var warning = await RecoverAsync(cluster);

        Assert.Equal("good old", await ValuesAsync(cluster));
        Assert.EndsWith("which a restore has replaced", warning);
    }

    [Fact]
    public async Task A_recovery_after_a_restore_with_except_names_the_backup_that_has_the_excepted_keys()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        await BackUpAndDamageAsync(cluster);
        var restore = new PlayedOperator(cluster, Store) { Choice = new(null, null) { Except = ["order:*"] } };
        await RestoreAsync(restore);

        var warning = await RecoverAsync(cluster);

        Assert.Equal("good old", await ValuesAsync(cluster));
        Assert.EndsWith($"restore them from {restore.UndoBackup}", warning);
    }

    [Fact]
    public async Task A_restore_of_some_keys_that_the_user_has_taken_back_is_not_recommended_again()
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        await BackUpAndDamageAsync(cluster);
        var restore = new PlayedOperator(cluster, Store) { Choice = Carts };
        await RestoreAsync(restore);
        await RestoreAsync(new(cluster, Store) { Source = restore.Source with { Id = restore.UndoBackup } });

        var warning = await RecoverAsync(cluster);

        Assert.Equal("damaged new", await ValuesAsync(cluster));
        Assert.DoesNotContain("repeat", warning);
    }

    [Theory]
    [InlineData("replacedBy", "which a restore has replaced")]
    [InlineData("replacedBy restoresTo writes", "which a restore may have replaced")]
    public async Task An_undo_by_an_earlier_release_stays_undone(string missingFields, string words)
    {
        await using var cluster = await LocalCluster.StartAsync(Server);
        await BackUpAndDamageAsync(cluster);
        var restore = new PlayedOperator(cluster, Store);
        await RestoreAsync(restore);
        var path = Path.Combine(Store.Root, restore.UndoBackup!, Manifest.FileName);
        var manifest = JsonNode.Parse(File.ReadAllText(path))!.AsObject();
        Array.ForEach(missingFields.Split(' '), field => manifest.Remove(field));
        File.WriteAllText(path, manifest.ToJsonString());

        var warning = await RecoverAsync(cluster);

        Assert.Equal("good old", await ValuesAsync(cluster));
        Assert.EndsWith(words, warning);
    }

    static async Task<string> ValuesAsync(LocalCluster cluster) =>
        $"{(await cluster.RunAsync("GET", "cart:1")).AsText()} {(await cluster.RunAsync("GET", "order:1")).AsText()}";

    RestoreSource SourceOf(Manifest backup) => new(Store.Store, Key: null) { Id = backup.Id };

    /// <summary>After the backup, a cart is damaged and an order gets a valid write.</summary>
    async Task<Manifest> BackUpAndDamageAsync(LocalCluster cluster)
    {
        await RunAsync(cluster, "SET cart:1 good", "SET order:1 old");
        var backup = await Store.BackUpAsync(cluster);
        await RunAsync(cluster, "SET cart:1 damaged", "SET order:1 new");
        return backup;
    }

    /// <summary>Loses all keys, restores <c>latest</c> as a new cluster does, and returns the warnings.</summary>
    async Task<string> RecoverAsync(LocalCluster cluster)
    {
        await cluster.FlushAsync();
        return string.Join("; ", (await Store.RestoreAsync(cluster))!.Warnings);
    }
}
