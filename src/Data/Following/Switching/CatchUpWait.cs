using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Switching;

/// <summary>Waits for the source's writes to reach the target cluster's masters and replicas.</summary>
sealed class CatchUpWait(FollowContext context)
{
    /// <summary>
    /// The timeout of each wait for the standby to catch up. It limits how long a failed switchover blocks the
    /// source's writes.
    /// </summary>
    static readonly TimeSpan BaseTimeout = TimeSpan.FromSeconds(3);

    readonly FollowerStatus _status = context.Status;

    public bool KeepsUp => _status.Feeds.Any(feed => !feed.IsRetired) && context.Now - _status.SyncedAt < Timeout;

    /// <summary>
    /// How long to wait for the standby to catch up. If the source is copied by repeated SCANs instead of a replication
    /// stream, this covers the current round and one full round.
    /// </summary>
    TimeSpan Timeout =>
        BaseTimeout + (4 * TimeSpan.FromTicks(_status.Feeds.Sum(feed => feed.ScanDuration?.Ticks ?? 0)));

    /// <summary>Waits until the cluster has every write that the source has accepted so far.</summary>
    /// <param name="check">Called while waiting. It can abort the wait by throwing.</param>
    public void AwaitWrites(ConnectedCluster cluster, Action check)
    {
        _status.RequestSync();
        var goal = _status.SyncRequestedAt;
        var timeout = Timeout;
        while (!(_status.SyncedAt >= goal))
        {
            check();
            if (context.Now - goal >= timeout)
            {
                throw new TransferException(
                    Failure.Interrupted, $"the last writes did not arrive within {timeout.TotalSeconds:0} s");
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
            select shard.TryCatchUpAsync(replica, BaseTimeout, context.Token));
        if (!all.IsCompleted)
        {
            Task.WhenAny(all, context.Platform.DelayAsync(BaseTimeout, context.Token)).Await();
        }

        context.Token.ThrowIfCancellationRequested();
        if (!all.IsCompleted || all.Await().Contains(false))
        {
            throw new TransferException(Failure.Interrupted, "a replica of the cluster is behind its master");
        }

        cluster.AssertUnchangedAsync(context.Token).Await();
    }
}
