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

    /// <summary>Adds the findings to an observation.</summary>
    public async Task<ClusterObservation> AddToAsync(ClusterObservation seen, bool isComplete, DetailObserver details)
    {
        var masters = Member.Of(seen.Pods).FindAll(member => member.Server.IsMaster);

        // While owners are in doubt, the last finding stands.
        if (isComplete
            && !masters.Exists(master => master.Server.IsMovingSlots)
            && new SlotOwners(masters) is { Claimed.IsFull: true, Contested.IsEmpty: true })
        {
            await SearchAsync(seen.Key, masters, details);
        }

        var (found, strays) = (Recall(seen.Key), new SortedDictionary<NodeId, SlotSet>());
        foreach (var master in masters)
        {
            if (found?.GetValueOrDefault(PromotionOf(master))?.Except(master.Server.Slots) is { IsEmpty: false } held)
            {
                strays[master.Id] = held;
            }
        }

        var unsearched = from master in masters
                         where WasPromoted(master) && master.Server.HoldsKeys
                         where found?.ContainsKey(PromotionOf(master)) != true
                         select master.Id;
        return seen with { StrayKeys = strays, UnsearchedMasters = [.. unsearched] };
    }

    /// <summary>Forgets a cluster that was deleted.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _found.Remove(cluster);
        }
    }

    async Task SearchAsync(NamespacedName cluster, List<Member> masters, DetailObserver details)
    {
        var (before, found) = (Recall(cluster), new SortedDictionary<string, SlotSet>(StringComparer.Ordinal));
        var promoted = masters.FindAll(WasPromoted);
        var answers = await Task.WhenAll(promoted.Select(master =>
            SearchAsync(master, before?.GetValueOrDefault(PromotionOf(master)), details)));
        foreach (var (master, held) in promoted.Zip(answers))
        {
            if (held is not null)
            {
                found[PromotionOf(master)] = held;
            }
        }

        lock (_lock)
        {
            _found[cluster] = found;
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

    static bool WasPromoted(Member master) => master.Server.Info["master_replid2"]?.Trim('0').Length > 0;

    static string PromotionOf(Member master) => $"{master.Server.Info.ReplicationId}";

    SortedDictionary<string, SlotSet>? Recall(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _found.GetValueOrDefault(cluster);
        }
    }
}
