using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

public static class Leaders
{
    /// <summary>
    /// The master that the other nodes of a shard should follow: the one that owns slots. A shard may own none because
    /// others own them all. Then it is the empty master with most replicas, then the one that is placed best, then the
    /// first. So a new shard has its replicas before it gets its first slot. Null while slots are unserved, as they may
    /// belong to a shard that seems to own none.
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
