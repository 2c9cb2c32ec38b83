using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Finds keys that a master holds in slots of other masters. Replicas of Redis copy the keys of an open slot, but not
/// its marks. So when every marked master has failed over, only a count of all slots tells of such keys. That takes
/// thousands of commands, and is done once for each promotion. If this memory is lost, a master is searched again.
/// </summary>
sealed class StrayKeySearch
{
    readonly Lock _lock = new();

    /// <summary>The slots to look at again, by cluster and by the replication id of a promoted master.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, SlotSet>> _found = [];

    /// <summary>Adds the findings to an observation.</summary>
    public async Task<ClusterObservation> AddToAsync(ClusterObservation seen, DetailObserver details)
    {
        // No slot moves while owners are in doubt.
        var masters = Member.Of(seen.Pods).FindAll(member => member.Server.IsMaster);
        if (new SlotOwners(masters) is not { Claimed.IsFull: true, Contested.IsEmpty: true })
        {
            return seen;
        }

        var moving = masters.Aggregate(SlotSet.Empty, (slots, master) => slots.Union(MovingAt(master.Server)));
        var (before, found) = (Recall(seen.Key), new SortedDictionary<string, SlotSet>(StringComparer.Ordinal));
        var promoted = masters.FindAll(master => master.Server.Info["master_replid2"]?.Trim('0').Length > 0);
        var answers = await Task.WhenAll(promoted.Select(master =>
            SearchAsync(master, before?.GetValueOrDefault(PromotionOf(master)), details)));
        var strays = new SortedDictionary<NodeId, SlotSet>();
        foreach (var (master, held) in promoted.Zip(answers).Where(answer => answer.Second is not null))
        {
            // Keys of a slot that moves are not astray, unless they stay when its marks are gone.
            found[PromotionOf(master)] = held!;
            if (held!.Except(moving).Except(master.Server.Slots) is { IsEmpty: false } stray)
            {
                strays[master.Id] = stray;
            }
        }

        lock (_lock)
        {
            _found[seen.Key] = found;
        }

        var unsearched = promoted.Where((_, index) => answers[index] is null).Select(master => master.Id);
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

        if (!master.Server.HidesForeignKeys)
        {
            return (await details.FindHeldSlotsAsync(master, suspects))?.Held ?? known;
        }

        // Such a server counts the keys of an open slot, but not those that a job is bringing.
        var open = MovingAt(master.Server);
        var holds = master.Server.Jobs.Any(job => job.State == SlotMoveJobState.InProgress)
            ? null
            : await details.HoldsOtherKeysAsync(master, master.Server.Slots.Union(open));
        return holds switch { true => foreign, false => open, _ => known };
    }

    static SlotSet MovingAt(ServerObservation server) => server.Jobs
        .Where(job => job.State == SlotMoveJobState.InProgress)
        .Aggregate(
            SlotSet.Of([.. server.Myself.Migrating.Concat(server.Myself.Importing).Select(open => open.Slot)]),
            (slots, job) => slots.Union(job.Slots));

    static string PromotionOf(Member master) => $"{master.Server.Info.ReplicationId}";

    SortedDictionary<string, SlotSet>? Recall(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _found.GetValueOrDefault(cluster);
        }
    }
}
