using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Switching;

/// <summary>Waits for the source's writes to reach the target cluster's masters and replicas.</summary>
sealed class Arrival(FollowContext context)
{
    /// <summary>The timeout of each wait. It limits how long a failed switchover blocks the source's writes.</summary>
    static readonly TimeSpan ArrivesWithin = TimeSpan.FromSeconds(3);

    readonly FollowBoard _board = context.Board;

    public bool KeepsUp => _board.Feeds.Any(feed => !feed.IsRetired) && context.Now - _board.SyncedAt < Patience;

    /// <summary>The wait's timeout. Without a stream, it covers the current SCAN round and one full round.</summary>
    TimeSpan Patience => ArrivesWithin + (4 * TimeSpan.FromTicks(_board.Feeds.Sum(feed => feed.Round?.Ticks ?? 0)));

    /// <summary>Waits until the cluster has every write that the source has accepted so far.</summary>
    /// <param name="check">Called while waiting. It can abort the wait by throwing.</param>
    public void AwaitWrites(ConnectedCluster cluster, Action check)
    {
        _board.RequestSync();
        var goal = _board.WantedSync;
        var patience = Patience;
        while (!(_board.SyncedAt >= goal))
        {
            check();
            if (context.Now - goal >= patience)
            {
                throw new TransferException(
                    Failure.Interrupted, $"the last writes did not arrive within {patience.TotalSeconds:0} s");
            }

            context.Sleep(TimeSpan.FromMilliseconds(5));
        }

        context.CopyFunctions();
        AwaitReplicas(cluster);
    }

    public void AwaitReplicas(ConnectedCluster cluster)
    {
        var all = Task.WhenAll(
            from shard in cluster.Shards
            from replica in shard.Replicas.Where(replica => replica.Info.IsMasterLinkUp)
            select shard.TryCatchUpAsync(replica, ArrivesWithin, context.Token));
        if (!all.IsCompleted)
        {
            Task.WhenAny(all, context.Ports.DelayAsync(ArrivesWithin, context.Token)).Await();
        }

        context.Token.ThrowIfCancellationRequested();
        if (!all.IsCompleted || all.Await().Contains(false))
        {
            throw new TransferException(Failure.Interrupted, "a replica of the cluster is behind its master");
        }

        cluster.AssertUnchangedAsync(context.Token).Await();
    }
}
