namespace Slotwise.Reconcilers.State;

/// <summary>
/// Finds keys that a master holds in slots of other masters. Replicas of Redis copy the keys of an open slot, but not
/// its marks. So when every marked master has failed over, only a count of all slots tells of such keys. That takes
/// thousands of commands, and is done once for each promotion. If this memory is lost, a master is searched again.
/// </summary>
sealed class StrayKeySearch
{
    readonly Lock _lock = new();

    /// <summary>By cluster and by the replication id that a master got when it was promoted.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, SlotSet>> _found = [];

    /// <returns>The slots of such keys, by the node id of their master. Masters without any are left out.</returns>
    public async Task<IReadOnlyDictionary<NodeId, SlotSet>> SearchAsync(ClusterObservation seen, DetailObserver details)
    {
        var strays = new SortedDictionary<NodeId, SlotSet>();
        var masters = Member.Of(seen.Pods).FindAll(member => member.Server.IsMaster);
        if (masters.Exists(master => master.Server.IsMovingSlots)
            || new SlotClaims(masters) is not { Claimed.IsFull: true, Contested.IsEmpty: true })
        {
            return strays;
        }

        var (before, found) = (Recall(seen.Key), new SortedDictionary<string, SlotSet>(StringComparer.Ordinal));
        var promoted = masters.FindAll(master => master.Server.Info["master_replid2"]?.Trim('0').Length > 0);
        var answers = await Task.WhenAll(promoted.Select(master =>
            SearchAsync(master, before?.GetValueOrDefault(PromotionOf(master)), details)));
        foreach (var (master, held) in promoted.Zip(answers))
        {
            if (held is not null)
            {
                found[PromotionOf(master)] = held;
            }

            if (held is { IsEmpty: false })
            {
                strays[master.Id] = held;
            }
        }

        lock (_lock)
        {
            _found[seen.Key] = found;
        }

        return strays;
    }

    /// <summary>Forgets a cluster that was deleted.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _found.Remove(cluster);
        }
    }

    /// <param name="master">The master.</param>
    /// <param name="known">What its last search found; null if it has not answered one.</param>
    /// <param name="details">Asks it.</param>
    static async Task<SlotSet?> SearchAsync(Member master, SlotSet? known, DetailObserver details)
    {
        var foreign = master.Server.Slots.Complement();
        var suspects = known?.Intersect(foreign) ?? foreign;
        if (suspects.IsEmpty || !master.Server.HoldsKeys)
        {
            return SlotSet.Empty;
        }

        return master.Server.HidesForeignKeys
            ? await details.HoldsForeignKeysAsync(master) switch { true => foreign, false => SlotSet.Empty, _ => known }
            : (await details.FindHeldSlotsAsync(master, suspects))?.Held ?? known;
    }

    static string PromotionOf(Member master) => $"{master.Server.Info.ReplicationId}";

    SortedDictionary<string, SlotSet>? Recall(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _found.GetValueOrDefault(cluster);
        }
    }
}
