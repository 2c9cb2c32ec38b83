using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Finds keys that a master holds in slots of other masters. Replicas of Redis copy the keys of an open slot, but not
/// its marks. So when every marked master has failed over, only a count of all slots tells of such keys. That takes
/// thousands of commands, and is done once for each promotion. If this memory is lost, a master is searched again.
/// </summary>
sealed class StrayKeySearch(TimeProvider time)
{
    /// <summary>Masters are searched in turn. Those that are left after this time wait for the next pass.</summary>
    static readonly TimeSpan PerPass = TimeSpan.FromSeconds(1);

    readonly Lock _lock = new();

    /// <summary>By cluster and by the replication id of a promoted master.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, Result>> _found = [];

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
        var (before, found) = (Recall(seen.Key), new SortedDictionary<string, Result>(StringComparer.Ordinal));
        var (strays, unsearched) = (new SortedDictionary<NodeId, SlotSet>(), new List<NodeId>());
        var start = time.GetTimestamp();
        foreach (var master in masters.Where(master => master.Server.Info["master_replid2"]?.Trim('0').Length > 0))
        {
            var foreign = master.Server.Slots.Complement();
            var last = before?.GetValueOrDefault(PromotionOf(master)) ?? new Result(foreign, SlotSet.Empty);
            var suspects = last.Suspects.Intersect(foreign);
            var held = suspects.IsEmpty || !master.Server.HoldsKeys ? SlotSet.Empty
                : time.GetElapsedTime(start) < PerPass ? await SearchAsync(master, suspects, details)
                : null;

            // Keys of a slot that moves are not astray, unless they stay when its marks are gone.
            var result = found[PromotionOf(master)] = held is null ? last : new Result(held, held.Except(moving));
            if (result.Stray.Intersect(foreign) is { IsEmpty: false } stray)
            {
                strays[master.Id] = stray;
            }
            else if (held is null)
            {
                unsearched.Add(master.Id);
            }
        }

        lock (_lock)
        {
            _found[seen.Key] = found;
        }

        return seen with { StrayKeys = strays, UnsearchedMasters = unsearched };
    }

    /// <summary>Forgets a cluster that was deleted.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _found.Remove(cluster);
        }
    }

    /// <summary>The slots in which the master may hold keys; null if it cannot tell now.</summary>
    static async Task<SlotSet?> SearchAsync(Member master, SlotSet suspects, DetailObserver details)
    {
        if (!master.Server.HidesForeignKeys)
        {
            return (await details.FindHeldSlotsAsync(master, suspects))?.Held;
        }

        // Such a server counts the keys of an open slot, but not those that a job is bringing.
        var open = MovingAt(master.Server);
        var holds = master.Server.Jobs.Any(job => job.State == SlotMoveJobState.InProgress)
            ? null
            : await details.HoldsOtherKeysAsync(master, master.Server.Slots.Union(open));
        return holds switch { true => master.Server.Slots.Complement(), false => open, _ => null };
    }

    static SlotSet MovingAt(ServerObservation server) => server.Jobs
        .Where(job => job.State == SlotMoveJobState.InProgress)
        .Aggregate(server.MarkedSlots, (slots, job) => slots.Union(job.Slots));

    static string PromotionOf(Member master) => $"{master.Server.Info.ReplicationId}";

    SortedDictionary<string, Result>? Recall(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _found.GetValueOrDefault(cluster);
        }
    }

    sealed record Result(SlotSet Suspects, SlotSet Stray);
}
