using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

public static class Leaders
{
    /// <summary>
    /// Returns the master that a shard's other servers should replicate: the one that owns slots. If other shards own
    /// all slots, it is the empty master with the most replicas, then the best placed, then the lowest ordinal, so that
    /// a new shard has its replicas before its first slot. Returns null for a shard without slots while any slot is
    /// unserved, as that slot may belong to this shard.
    /// </summary>
    public static Member? LeaderOf(this ClusterView view, int shard)
    {
        var owner = view.MasterOf(shard);
        if (owner is not null || !view.ServedSlots.IsFull)
        {
            return owner;
        }

        return view.MembersOf(shard)
            .Where(member => member.Server is { IsMaster: true, Info.IsLoading: false })
            .OrderByDescending(member => view.ReplicasOf(member.Id).Count())
            .ThenByDescending(member => member.Ordinal == FirstMasters.Of(view).ElementAtOrDefault(shard))
            .ThenBy(member => member.Ordinal)
            .FirstOrDefault();
    }
}
