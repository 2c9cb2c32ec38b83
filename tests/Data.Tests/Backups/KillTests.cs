using Slotwise.Data.Backups;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>
/// A transfer is cut off at each of its requests to the store in turn, and reaches the store no more, as when its Job
/// or the store is killed.
/// </summary>
public sealed class KillTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Only_whole_backups_are_offered_wherever_a_backup_or_retention_ends()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2, 0, "--hz", "100");
        await cluster.FillAsync(100);
        await BackUpAsync();

        await CutOffEverywhereAsync(BackUpAsync, async () =>
        {
            var offered = new BackupCatalogue(_store.Store, default).List("", error => throw error).ToList();
            Assert.NotEmpty(offered);
            foreach (var backup in offered)
            {
                Assert.Equal(100, (await BackupCheck.VerifyAsync(_store.Store, backup, null, new(), default)).Keys);
            }

            await BackUpAsync();
            Assert.Equal(3, Directory.GetFiles(_store.Root, "*", SearchOption.AllDirectories).Length);
        });

        async Task BackUpAsync()
        {
            await _store.BackUpAsync(cluster);
            _store.Keep(1);
        }
    }

    [Fact]
    public async Task A_restore_goes_on_wherever_it_ends()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2);
        await cluster.FillAsync(8000);
        await _store.BackUpAsync(cluster);
        var (digests, halves) = (await DigestAsync(), 0);
        await cluster.FlushAsync();

        await CutOffEverywhereAsync(() => _store.RestoreAsync(cluster), async () =>
        {
            halves += await cluster.CountAsync() is > 0 and < 8000 ? 1 : 0;
            await _store.RestoreAsync(cluster);
            Assert.Equal(digests, await DigestAsync());
            await cluster.FlushAsync();
        });

        Assert.NotEqual(0, halves);

        Task<RespValue[]> DigestAsync() =>
            Task.WhenAll(cluster.RunOnAsync(0, "DEBUG", "DIGEST"), cluster.RunOnAsync(1, "DEBUG", "DIGEST"));
    }

    [Theory]
    [InlineData("waiting for servers to fork")]
    [InlineData("copying")]
    public async Task A_backup_outlasts_a_killed_master(string phase)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 1);
        await cluster.FillAsync(1000);
        await cluster.RunOnAsync(0, "WAIT", 1, 0);
        await cluster.RunOnAsync(1, "CONFIG", "SET", "rdb-key-save-delay", 2000, "repl-diskless-sync-delay", 2);
        var backup = _store.NewBackup(cluster);
        var making = backup.RunAsync(default);
        await LocalCluster.UntilAsync(() => Task.FromResult(backup.Progress.Phase == phase));

        await cluster.Nodes[0].Server.KillAsync();
        await cluster.RunOnAsync(1, "CLUSTER", "FAILOVER", "TAKEOVER");

        Assert.Equal(1000, (await making).Keys);
        Assert.Single(Directory.GetDirectories(_store.Root));
    }

    async Task CutOffEverywhereAsync(Func<Task> transfer, Func<Task> check)
    {
        var store = _store.Store;
        for (var (end, wasCutOff) = (1, true); wasCutOff; end++)
        {
            var watched = new WatchedStore(store, point => ArgumentOutOfRangeException.ThrowIfGreaterThan(point, end));
            _store.Store = watched;
            wasCutOff = await Record.ExceptionAsync(transfer) is not null;
            Assert.Equal(watched.Points > end, wasCutOff);
            _store.Store = store;
            await check();
        }
    }
}
