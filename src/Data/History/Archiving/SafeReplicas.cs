using Slotwise.Data.Backups;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Archiving;

/// <summary>Finds the replicas that are safe to copy a base from, if the master may not replicate deletions.</summary>
sealed class SafeReplicas(Shard shard, CancellationToken token)
{
    /// <summary>
    /// How often a replica's key counts per slot are compared with its master's before they count as different. Writes
    /// continue, so a busy slot can differ several times.
    /// </summary>
    const int Comparisons = 30;

    /// <returns>The replicas that are safe to snapshot, and a record of which servers' keys may differ.</returns>
    public (List<Server> Safe, ReplicaDivergence? Divergence) Find(ServerSample master, StreamChain? chain)
    {
        var divergence = (chain?.Doubt ?? ReplicaDivergence.None).WithServer(master.Node.Id, isAlike: true);
        var droppedAt = chain is { Stale.IsEmpty: false } ? chain.StaleAt : 0;

        // If a lost slot is back on this master, clients may have rewritten keys that the replicas failed to drop, so
        // only the master is safe to snapshot.
        var hasReturned = chain?.Stale.Overlaps(master.AllSlots) == true;
        var safe = new List<Server>();
        TransferException? failure = null;
        foreach (var replica in shard.Replicas.Where(replica => replica.Info.IsMasterLinkUp))
        {
            failure = TransferException.Catch(() => Evaluate(replica)) ?? failure;
        }

        // If a replica could not be checked, it may only be lagging. Fail and retry later rather than fork the master.
        if (failure is not null && safe is [] && !hasReturned)
        {
            throw failure;
        }

        string[] trusted = [master.Info.RunId, .. safe.Select(replica => replica.Info.RunId)];
        divergence = droppedAt > 0
            ? divergence with { Trusted = trusted, At = Math.Max(divergence.At, droppedAt) }
            : divergence;
        return (safe, divergence.At == 0 ? null : divergence);

        void Evaluate(Server replica)
        {
            var node = replica.Query(ClusterCommands.Nodes, token).Myself!.Id;
            var isAlike = HasSameCounts(replica);
            divergence = divergence.WithServer(node, isAlike);
            droppedAt = isAlike ? droppedAt : master.Second;
            if (!hasReturned && !divergence.MayDiffer(node, replica.Info))
            {
                safe.Add(replica);
            }
        }
    }

    bool HasSameCounts(Server replica)
    {
        var unproven = SlotSet.Full;
        for (var round = 0; round < Comparisons && !unproven.IsEmpty; round++)
        {
            unproven = FindDiffering(replica, unproven);
        }

        return unproven.IsEmpty;
    }

    SlotSet FindDiffering(Server replica, SlotSet slots)
    {
        var before = shard.Master.CountKeysOfEach(slots, token);
        SnapshotSources.AwaitWritesAsync(shard, replica, token).Await();
        var copied = replica.CountKeysOfEach(slots, token);
        var after = shard.Master.CountKeysOfEach(slots, token);
        var differing = slots.Where((_, at) =>
            copied[at] < Math.Min(before[at], after[at]) || copied[at] > Math.Max(before[at], after[at]));
        return SlotSet.Of([.. differing]);
    }
}
