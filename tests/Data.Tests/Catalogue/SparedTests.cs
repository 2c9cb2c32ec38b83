using Slotwise.Data.Backups;

namespace Slotwise.Data.Tests;

/// <summary>A loss never destroys its own remedy (law 18).</summary>
public sealed class SparedTests : IDisposable
{
    static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    /// <summary>Hourly backups, each with the keys of its shards.</summary>
    [Theory]
    [InlineData("1000 900 1100 600", "")]
    [InlineData("1000 1000 1 1", "1")]
    [InlineData("1000 0 1 2000", "0")]
    [InlineData("1000 700 450 400", "0")]
    [InlineData("1000 600 1", "0 1")]
    [InlineData("500+500+500 500+0+500", "0")]
    [InlineData("5+5+5 5+1+5", "")]
    [InlineData("900+900 600+600+600", "")]
    [InlineData("1000 3 1 3 1 3 1 3 1", "0 5 7")]
    [InlineData("1200 1 1100 1 1000 3 1", "0 2 4 5")]
    public void The_last_backup_before_a_fall_is_held(string keys, string held)
    {
        var all = keys.Split(' ').Select(Describe).ToList();
        var chained = new List<Manifest>();
        all.ForEach(one => chained.Add(one with { Spared = ProtectedBackups.Of([.. chained, one], new()) }));

        Assert.Equal(held, string.Join(' ', ProtectedBackups.Of(all, new()).Held));
        Assert.Equal(held, string.Join(' ', chained[^1].Spared!.Held));
    }

    [Fact]
    public void A_loss_holds_a_backup_also_where_new_keys_hide_it_and_only_once()
    {
        var all = "900 1000 990 995".Split(' ').Select(Describe).ToList();
        var loss = new ProtectionOrders { LostAt = Start.AddHours(1.5) };
        Assert.Equal(["1"], ProtectedBackups.Of(all, loss).Held);

        all[^1] = all[^1] with { Spared = ProtectedBackups.Of(all, loss with { Released = ["1"] }) };

        Assert.Empty(ProtectedBackups.Of(all, loss).Held);
    }

    [Fact]
    public async Task A_hold_outlasts_new_keys_until_its_release_and_a_nightly_flush_fills_no_store()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var full = await BackUpAsync(cluster, 1000);
        foreach (var night in Enumerable.Range(1, 8))
        {
            await BackUpAsync(cluster, 1);
            await BackUpAsync(cluster, 900 - night);
        }

        Assert.Equal((full.Id, 4), (_store.Ids[0], _store.Ids.Count));
        var held = _store.Keep(1)!.Held.Select(one => one.Id).ToList();
        var last = await BackUpAsync(cluster, 900, new() { Released = held });
        Assert.Equal([last.Id], _store.Ids);
    }

    [Fact]
    public async Task A_fall_over_several_backups_keeps_its_beginning()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var full = await BackUpAsync(cluster, 1000);

        foreach (var keys in new[] { 800, 640, 510, 410 })
        {
            await BackUpAsync(cluster, keys);
        }

        Assert.Equal(full.Id, Assert.Single(_store.Keep(1)!.Held).Id);
    }

    [Fact]
    public async Task A_pin_does_not_count_and_outlasts_its_resource()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var pinning = new Backup(cluster.ListAsync, _store.Store, "shop", TestStore.Owner) { StartsPinned = true };
        var first = await pinning.RunAsync(default);
        var second = await BackUpAsync(cluster, 10);
        await BackUpAsync(cluster, 10, new() { Pinned = [second.Id] });

        var fourth = await BackUpAsync(cluster, 10);
        Assert.Equal([first.Id, second.Id, fourth.Id], _store.Ids);
        Assert.Equal([first.Id, second.Id], _store.Keep(1)!.Older);

        var fifth = await BackUpAsync(cluster, 10, new() { Unpinned = [first.Id] });
        Assert.Equal([second.Id, fifth.Id], _store.Ids);
    }

    [Fact]
    public async Task Latest_names_the_fuller_backup_of_a_predecessor()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var full = await BackUpAsync(cluster, 1000);
        await BackUpAsync(cluster, 7);
        await cluster.FlushAsync();
        await cluster.FillAsync(3);
        await _store.NewBackup(cluster, BackupOwner.Of("orders", "new", DateTimeOffset.UtcNow)).RunAsync(default);
        await cluster.FlushAsync();
        var restore = new Restore(new Import(cluster.ListAsync), new(_store.Store, Key: null) { Id = "latest" });

        await restore.RunAsync(default);

        Assert.Matches(
            $"only 3 keys, and the earlier {full.Id} has 1,000, and .* has 7$", restore.Chosen.Skipped.WithMoreKeys);
    }

    static Manifest Describe(string shards, int hour) => new()
    {
        Format = 1,
        Id = $"{hour}",
        Namespace = "shop",
        Cluster = "orders",
        TakenAt = Start.AddHours(hour),
        Consistent = true,
        Shards =
        [
            .. shards.Split('+').Select((keys, index) =>
                new ShardFile("", $"{index} of {shards.Split('+').Length}", "", "", 0, 0, "", long.Parse(keys, null))),
        ],
    };

    /// <summary>As a Job does with <c>keep: {last: 1}</c>.</summary>
    async Task<Manifest> BackUpAsync(LocalCluster cluster, int keys, ProtectionOrders? orders = null)
    {
        await cluster.FlushAsync();
        await cluster.FillAsync(keys);
        var backup =
            new Backup(cluster.ListAsync, _store.Store, "shop", TestStore.Owner) { Protection = orders ?? new() };
        var made = await backup.RunAsync(default);
        _store.Keep(1);
        return made;
    }
}
