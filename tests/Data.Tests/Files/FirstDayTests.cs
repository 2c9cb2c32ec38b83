using Slotwise.Data.Stores;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Files;

public sealed class FirstDayTests : FilesTest
{
    [Fact]
    public async Task A_cluster_starts_empty_only_where_the_store_has_no_trace_of_a_backup()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await TestStore.FailsAsync(Failure.NoSuchBackup, "startEmptyIfNoBackup: true", Store.RestoreAsync(cluster));
        Assert.True(await StartsEmptyAsync(new StoreAddress(PathOf("not/made/yet")).Open()));
        var refusing = new WatchedStore(Store.Store, _ => throw new TransferException(Failure.StoreRefused, "403"));
        await TestStore.FailsAsync(Failure.StoreRefused, "403", StartsEmptyAsync(refusing));
        var noFolder = new StoreAddress(PathOf(Put("notes.txt", []))).Open();
        await TestStore.FailsAsync(Failure.StoreRefused, "notes.txt", StartsEmptyAsync(noFolder));

        await cluster.FillAsync(10);
        var id = (await Store.BackUpAsync(cluster)).Id;
        Assert.False(await StartsEmptyAsync(Store.Store));
        Assert.Equal(10, await cluster.CountAsync());

        await TestStore.FailsAsync(Failure.NoSuchBackup, "only backups of orders", StartsEmptyAsync(Store.Store, "b"));
        Assert.True(await StartsEmptyAsync(Store.Store, "b", of: "b"));
        await TestStore.FailsAsync(Failure.NoSuchBackup, $"as it has {id}", StartsEmptyAsync(Store.Store, of: "order"));

        (string Damage, Failure Reason, string Words)[] steps =
        [
            ($"echo x > {id}/shard-0.rdb.zst", Failure.BadFile, "shard-0"),
            ($"echo x > {id}/manifest.json", Failure.BadFile, "no valid manifest"),
            ($"rm {id}/manifest.json", Failure.NoSuchBackup, "is not empty"),
            ($"mkdir -p deep/er; mv {id} deep/er/renamed", Failure.NoSuchBackup, "deep/er/renamed"),
        ];
        foreach (var (damage, reason, words) in steps)
        {
            await ShellAsync(damage);
            await TestStore.FailsAsync(reason, words, StartsEmptyAsync(Store.Store));
        }

        await ShellAsync("rm -r deep");
        await cluster.Masters.First().ExecuteAsync(new RestoreProgressMarker(id, 0, 10, 0, 0, 0).Write);
        await TestStore.FailsAsync(Failure.NoSuchBackup, "has no backup", StartsEmptyAsync(Store.Store));

        async Task<bool> StartsEmptyAsync(IStore store, string name = "orders", string? of = null)
        {
            await cluster.FlushAsync();
            var import = new Import(cluster.ListAsync);
            var source = new RestoreSource(store, null) { Id = "latest", Cluster = of };
            var restore = new Restore(import, source) { MayStartEmptyAs = name };
            await restore.RunAsync(default);
            return restore.HasStartedEmpty;
        }
    }
}
