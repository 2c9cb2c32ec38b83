using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Decides which keys in the slots of other masters are outdated copies that a failover has left in a move. Such keys
/// are either migrated ones, which have no other copy, or they belong to a history that clients no longer use. Only
/// proof of the second counts (law 10): the replication IDs of a shard's masters, or a <see cref="Departure"/>.
/// </summary>
public static class StaleCopies
{
    /// <summary>
    /// Returns the slots in which the master has outdated copies. Redis 8.4+ reveals only that it has keys in slots of
    /// others, so there these are all slots in which any key would be outdated.
    /// </summary>
    public static SlotSet On(ClusterView view, Member holder) =>
        FindHeld(view, holder) is { IsEmpty: false } held
            ? view.GetOrCompute($"{nameof(StaleCopies)} {holder}", view => SlotSet.UnionOf(
                from owner in view.Masters
                let owned = owner.Server.Slots.Intersect(held)
                where !owned.IsEmpty
                let redirected = SlotsOf(owner.Server.Myself.Migrating.Where(mark => mark.Peer == holder.Id))
                select FindOutdated(view, holder, owner).Intersect(owned).Except(redirected)))
            : SlotSet.Empty;

    /// <summary>
    /// Whether the keys of a master without slots may come from a move. Other rules then migrate or delete them, so
    /// nobody may be asked to flush it.
    /// </summary>
    public static bool MayExplainKeysOf(ClusterView view, Member master) =>
        master.Server.IsMovingSlots
        || view.Observation.UnsearchedMasters.Contains(master.Id)
        || !On(view, master).IsEmpty;

    /// <summary>
    /// Whether a master claims slots that it lost while it was away: its replica has been elected, and may even have
    /// passed them on. Its keys there prove nothing, as clients may have deleted them since.
    /// </summary>
    public static bool HasOutdatedClaim(ClusterView view, Member master) =>
        master.Server.Slots.Overlaps(view.Owners.Contested) && HasFailedOver(view, master);

    /// <summary>
    /// Whether an election has given all slots of a master to its replica. Redis makes the former master a replica only
    /// if its successor has no other slots. So a target that returns in the middle of a move stays a master.
    /// </summary>
    public static bool HasReplaced(ClusterView view, Member successor, Member former) =>
        IsBranchOf(successor, former) && HasAllSlotsOf(view, successor, former);

    static SlotSet FindHeld(ClusterView view, Member holder) => view.Observation.Keys.Held
        .GetValueOrDefault(holder.Id, SlotSet.Empty)
        .Union(view.Observation.StrayKeys.GetValueOrDefault(holder.Id, SlotSet.Empty))
        .Except(holder.Server.Slots)
        .Except(view.Owners.Contested);

    /// <summary>Returns slots in which the holder's keys are outdated if that owner has them.</summary>
    static SlotSet FindOutdated(ClusterView view, Member holder, Member owner)
    {
        var imported = SlotsOf(holder.Server.Myself.Importing);
        var departed = Departure.SlotsOf(view, departure => departure.Shard == holder.Shard);

        // A server forgets replication IDs when it restarts, or after an hour without replicas. The record remains.
        var arriving = Departure.SlotsOf(view, departure => departure.Shard != holder.Shard).Except(departed);

        // A shard has two masters if a target was cut off. Each has the current keys of the slots that it owns, unless
        // clients were sent to the successor for them. Only Valkey's replicas import slots without being told to.
        if (owner.Shard == holder.Shard)
        {
            var redirected = holder.Version is { ReplicatesOpenSlots: true } ? SlotSet.Empty : imported;
            return IsBranchOf(holder, owner) ? redirected.Complement()
                : IsBranchOf(owner, holder) ? imported.Union(arriving)
                : arriving;
        }

        // A source releases a slot only when the target has all its keys. Its replica may not have got that far, and
        // a source that was replaced has missed what its successor released.
        var left = HasFailedOver(view, holder)
            ? departed
            : Departure.SlotsOf(view, departure => departure.Shard == holder.Shard && !departure.IsFrom(holder));

        // A target that has been replaced has missed all later writes to the slots that it was importing.
        var shard = view.MembersOf(holder.Shard).ToList();
        if (shard.Find(other => HasAllSlotsOf(view, other, holder)) is { } successor)
        {
            return left.Union(IsBranchOf(successor, holder) ? imported : imported.Intersect(arriving));
        }

        // If it has kept some slots, new keys may have moved to it since. Their source would then still redirect
        // clients there, unless it has failed over too.
        return shard.Exists(other => IsBranchOf(other, holder))
            ? left.Union(imported.Intersect(Departure.SlotsOf(view, departure => departure.IsFrom(owner))))
            : left;
    }

    /// <summary>
    /// Whether a master was elected in place of the other. A server without slots may only have stopped replicating,
    /// and hold writes of its own.
    /// </summary>
    static bool IsBranchOf(Member successor, Member former) =>
        !successor.Server.Slots.IsEmpty && successor.Server.WasPromotedFrom(former.Server);

    static bool HasFailedOver(ClusterView view, Member master) => view.MembersOf(master.Shard).Any(successor =>
        successor.Server.WasPromotedFrom(master.Server)
        && successor.Server.Myself.ConfigEpoch > master.Server.Myself.ConfigEpoch);

    static bool HasAllSlotsOf(ClusterView view, Member successor, Member former) =>
        successor.Server is { IsMaster: true, Slots.IsEmpty: false }
        && (former.Server.Slots.IsEmpty || (former.Server.Slots.IsSubsetOf(view.Owners.Contested)
            && former.Server.Myself.ConfigEpoch < successor.Server.Myself.ConfigEpoch));

    static SlotSet SlotsOf(IEnumerable<OpenSlot> marks) => SlotSet.Of([.. marks.Select(mark => mark.Slot)]);
}
