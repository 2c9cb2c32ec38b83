using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Archiving;

/// <summary>Finds the replicas that can give a base, for a master that drops keys silently.</summary>
sealed class FaithfulReplicas(Shard shard, CancellationToken token)
{
    /// <summary>Clients go on, so a busy slot can seem to differ several times in a row.</summary>
    const int Comparisons = 30;

    static readonly TimeSpan CatchesUpWithin = TimeSpan.FromSeconds(10);

    /// <returns>Also what the chain has to remember of the others.</returns>
    public (List<Server> Faithful, ReplicaDoubt? Doubt) Find(ServerSample master, StreamChain? chain, long second)
    {
        var doubt = chain?.Doubt ?? ReplicaDoubt.None;
        var stale = chain?.Stale ?? SlotSet.Empty;
        var mayHaveDropped = !stale.IsEmpty;
        var faithful = new List<Server>();
        foreach (var replica in shard.Replicas)
        {
            // A replica that cannot be compared gives no base.
            TransferException.Catch(() => Judge(replica));
        }

        string[] trusted = [master.Info.RunId, .. faithful.Select(replica => replica.Info.RunId)];
        doubt = mayHaveDropped ? doubt with { Trusted = trusted, At = second } : doubt;
        return (faithful, doubt.At == 0 ? null : doubt);

        void Judge(Server replica)
        {
            var node = replica.Ask(ClusterCommands.Nodes, token).Myself!.Id;
            var isAlike = HasSameCounts(replica);
            var others = doubt.Unlike.Except([$"{node}"]);
            doubt = doubt with { Unlike = isAlike ? [.. others] : [.. others, $"{node}"] };
            mayHaveDropped |= !isAlike;

            // In a slot that has returned, clients may have written the dropped keys again.
            if (!doubt.Concerns(node, replica.Info) && !stale.Overlaps(master.AllSlots))
            {
                faithful.Add(replica);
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
        if (!shard.TryCatchUpAsync(replica, CatchesUpWithin, token).Await())
        {
            throw new TransferException(Failure.Interrupted, $"{replica} is behind its master");
        }

        var copied = replica.CountKeysOfEach(slots, token);
        var after = shard.Master.CountKeysOfEach(slots, token);
        var differing = slots.Where((_, at) =>
            copied[at] < Math.Min(before[at], after[at]) || copied[at] > Math.Max(before[at], after[at]));
        return SlotSet.Of([.. differing]);
    }
}
