using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>A store, and restores from it that end or stop halfway.</summary>
public abstract class InPlaceTest : IDisposable
{
    private protected TestStore Store { get; } = new();

    public void Dispose()
    {
        Store.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static async Task RunAsync(LocalCluster cluster, params string[] commands)
    {
        foreach (var command in commands)
        {
            await cluster.RunAsync([.. command.Split(' ')]);
        }
    }

    private protected static async Task<ImportResult> RestoreAsync(PlayedOperator restore)
    {
        await using (restore)
        {
            await restore.CheckAsync();
            return await restore.ApproveAsync();
        }
    }

    /// <summary>Another backup becomes the latest, and the store fails once the keys are deleted.</summary>
    private protected async Task StopHalfwayAsync(PlayedOperator restore, LocalCluster cluster)
    {
        var isBroken = false;
        restore.Source = restore.Source with { Store = new WatchedStore(Store.Store, _ => FailIfBroken()) };
        await restore.CheckAsync();
        await Store.BackUpAsync(cluster);
        await restore.SetUserAsync("app", PartialRestoreMarker.DenyRules);
        isBroken = true;
        await TestStore.FailsAsync(Failure.StoreRefused, "broken", restore.ApproveAsync());
        isBroken = false;
        Assert.Equal(0, await cluster.CountAsync());

        void FailIfBroken()
        {
            if (isBroken)
            {
                throw new TransferException(Failure.StoreRefused, "broken");
            }
        }
    }
}
