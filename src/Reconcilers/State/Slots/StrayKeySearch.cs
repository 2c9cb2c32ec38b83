using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Finds keys that a master holds in slots of other masters. Redis replicates the keys of an open slot, but not its
/// MIGRATING or IMPORTING state. So once all masters with that state have failed over, only counting all slots reveals
/// such keys. That takes thousands of commands, so it is done once per promotion, and again after an operator restart.
/// </summary>
sealed class StrayKeySearch(TimeProvider time)
{
    /// <summary>
    /// How long one reconcile may search promoted masters for keys in slots they do not own. The remaining masters wait
    /// for the next reconcile.
    /// </summary>
    static readonly TimeSpan TimePerReconcile = TimeSpan.FromSeconds(1);

    readonly Lock _lock = new();

    /// <summary>The slots found to hold misplaced keys, by cluster and by a promoted master's replication ID.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, Result>> _found = [];

    /// <summary>Searches promoted masters for keys in slots they do not own; adds them to the observation.</summary>
    public async Task<ClusterObservation> AddToAsync(ClusterObservation seen, DetailObserver details)
    {
        // The search for misplaced keys can wait while a slot has no owner or several, as no slot moves then.
        var masters = Member.Of(seen.Pods).FindAll(member => member.Server.IsMaster);
        if (new SlotOwners(masters) is not { Claimed.IsFull: true, Contested.IsEmpty: true })
        {
            return seen;
        }

        var moving = masters.Aggregate(SlotSet.Empty, (slots, master) => slots.Union(MovingSlotsOf(master.Server)));
        var before = FindResults(seen.Key);
        var found = new SortedDictionary<string, Result>(StringComparer.Ordinal);
        var strays = new SortedDictionary<NodeId, SlotSet>();
        var unsearched = new List<NodeId>();
        var start = time.GetTimestamp();
        foreach (var master in masters.Where(master => HasChangedRole(master, masters)))
        {
            var foreign = master.Server.Slots.Complement();
            var last = before?.GetValueOrDefault(PromotionOf(master)) ?? new Result(foreign, SlotSet.Empty);
            var suspects = last.Suspects.Intersect(foreign);
            var held = suspects.IsEmpty || !master.Server.HoldsKeys ? SlotSet.Empty
                : MayHideMigratedKeys(master, masters) ? null
                : time.GetElapsedTime(start) < TimePerReconcile ? await SearchAsync(master, suspects, details)
                : null;

            // Keys in another master's slot are expected while it migrates, and count as misplaced only afterwards.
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

    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _found.Remove(cluster);
        }
    }

    /// <summary>Returns the suspect slots in which the master may hold keys; null if that is unknown now.</summary>
    static async Task<SlotSet?> SearchAsync(Member master, SlotSet suspects, DetailObserver details)
    {
        if (!master.Server.HidesForeignKeys)
        {
            return (await details.FindHeldSlotsAsync(master, suspects))?.Held;
        }

        // Redis 8.4+ counts keys in MIGRATING or IMPORTING slots, but not those that a migration job is importing.
        var open = MovingSlotsOf(master.Server);
        var holds = master.Server.Jobs.Any(job => job.State == SlotMoveJobState.InProgress)
            ? null
            : await details.HoldsOtherKeysAsync(master, master.Server.Slots.Union(open));
        return holds switch { true => master.Server.Slots.Complement(), false => open, _ => null };
    }

    /// <summary>
    /// Whether the master may have replaced the target of an open slot, and does not import it yet. Redis 8.4+ would
    /// not show that the keys in question belong to that slot.
    /// </summary>
    static bool MayHideMigratedKeys(Member master, List<Member> masters) =>
        master.Server.HidesForeignKeys
        && masters.Where(source => source.Id != master.Id)
            .SelectMany(source => source.Server.Myself.Migrating)
            .Any(mark => mark.Peer != master.Id
                && !masters.Exists(peer => peer.Id == mark.Peer && peer.Shard != master.Shard));

    static SlotSet MovingSlotsOf(ServerObservation server) => server.Jobs
        .Where(job => job.State == SlotMoveJobState.InProgress)
        .Aggregate(server.OpenSlots, (slots, job) => slots.Union(job.Slots));

    /// <summary>
    /// Whether the master was promoted, or has lost all slots after its failover. Valkey 8.0 keeps their keys then.
    /// </summary>
    static bool HasChangedRole(Member master, List<Member> masters) =>
        master.Server.Info.FormerReplicationId?.Trim('0').Length > 0
        || (master.Server.Slots.IsEmpty && masters.Exists(other => other.Server.WasPromotedFrom(master.Server)));

    static string PromotionOf(Member master) => $"{master.Server.Info.ReplicationId} {master.Server.Slots.IsEmpty}";

    SortedDictionary<string, Result>? FindResults(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _found.GetValueOrDefault(cluster);
        }
    }

    sealed record Result(SlotSet Suspects, SlotSet Stray);
}
