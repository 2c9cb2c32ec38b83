namespace Slotwise.Data.History.Format;

/// <summary>
/// A master's slots and its count of slot commands. Gossip can take a slot away, but only a command brings it back. So
/// a slot that left and returned between two samples shows up as a command that no migration explains.
/// </summary>
/// <param name="At">The time of the sample by the server's clock, in Unix seconds.</param>
sealed record SlotAccount(CommandCount Count, long At, long Epoch, SlotSet Owned, IReadOnlyList<PeerSlots> Open)
{
    /// <summary>
    /// The longest gap between two polls of a master, in seconds, across which a new process or reset statistics are
    /// tolerated. A server that started during a longer gap may have replicated a loss of keys.
    /// </summary>
    const int MaxSampleGap = 5;

    /// <summary>How many replicas' command counts are kept while they miss a sample, as during a promotion.</summary>
    const int MaxAbsent = 2;

    /// <summary>Each replica's count of slot commands, which is the baseline if that replica is promoted.</summary>
    public IReadOnlyList<CommandCount> Replicas { get; init; } = [];

    public SlotAccount WithReplicas(IReadOnlyList<CommandCount> present, SlotAccount? before)
    {
        // A former master keeps its last checked command count, so later commands are noticed if it is promoted again.
        List<CommandCount> earlier = [.. before?.ListCounts() ?? []];
        var known = present.Select(now => earlier.Find(one => one.Process == now.Process) ?? now)
            .Concat(earlier)
            .ExceptBy([Count.Process], one => one.Process);
        return this with { Replicas = [.. known.Take(present.Count + MaxAbsent)] };
    }

    /// <summary>Classifies what a master's commands have done to its slots since an earlier sample.</summary>
    /// <param name="masterIds">The node IDs of the current masters.</param>
    public SlotActivity CompareWith(SlotAccount before, IEnumerable<string> masterIds)
    {
        var counted = before.ListCounts().FirstOrDefault(one => one.Process == Count.Process)
            ?? (At - before.At <= MaxSampleGap ? new CommandCount(Count.Process, Slots: 0, Infos: 0) : null);
        if (counted is null || Count.Reset != counted.Reset || Count.Infos < counted.Infos)
        {
            var isUnchanged = Count.Process == before.Count.Process && At - before.At <= MaxSampleGap
                && Count.Slots == 0 && Epoch == before.Epoch && CountMoveCommands(before) == 0;
            return isUnchanged ? SlotActivity.Reset : SlotActivity.Unexplained;
        }

        // If a replica was promoted since the last sample, expect a new epoch and no migrating slots.
        var start = Count.Process == before.Count.Process ? before : before with { Epoch = Epoch, Open = [] };
        var commands = Count.Slots - counted.Slots;
        var surplus = commands - CountMoveCommands(start);

        // If the other master of a migration fails over, CLUSTER SETSLOT may be repeated for its successor before the
        // migration finishes, which adds one command per slot.
        var reopened = SlotsOf(start.Open.ExceptBy(masterIds, one => one.Peer)).Except(SlotsOf(Open)).Count;
        return commands == 0 ? SlotActivity.None
            : (surplus == 0 || surplus == reopened) && FitsEpoch(start) ? SlotActivity.Moves
            : SlotActivity.Unexplained;
    }

    static SlotSet SlotsOf(IEnumerable<PeerSlots> open) => SlotSet.UnionOf(open.Select(one => one.Slots));

    /// <summary>
    /// Whether ordinary migrations can explain the config epoch. Giving slots away, or cancelling their migration,
    /// never raises it.
    /// </summary>
    bool FitsEpoch(SlotAccount before) => Epoch == before.Epoch
        || !Owned.IsSubsetOf(before.Owned)
        || (Owned == before.Owned && SlotsOf(before.Open).IsSubsetOf(SlotsOf(Open)));

    IEnumerable<CommandCount> ListCounts() => Replicas.Prepend(Count);

    /// <summary>
    /// Counts the CLUSTER SETSLOT calls that ordinary migrations need between the two samples: one each to start a
    /// slot's migration, to point it at another server, and to end it.
    /// </summary>
    int CountMoveCommands(SlotAccount before)
    {
        var everOpen = SlotsOf(Open.Concat(before.Open));
        var untouched = Open.Join(
            before.Open, now => now.Peer, then => then.Peer, (now, then) => now.Slots.Intersect(then.Slots).Count);
        var moved = Owned.Except(before.Owned).Union(before.Owned.Except(Owned));
        return everOpen.Count - untouched.Sum() + (2 * moved.Except(everOpen).Count);
    }
}

/// <summary>What a master's commands have done to its slots between two samples.</summary>
enum SlotActivity
{
    None,
    Moves,

    /// <summary>The master's INFO commandstats were reset, but its slots and epoch have not changed.</summary>
    Reset,
    Unexplained,
}

/// <summary>Counters from INFO commandstats.</summary>
/// <param name="Process">The server's run ID, because each process counts from 0.</param>
/// <param name="Slots">The number of commands that can assign a slot to the server.</param>
/// <param name="Infos">The number of INFO calls. It grows with each sample, so a decrease reveals a reset.</param>
/// <param name="Reset">The statistics line of the last CONFIG RESETSTAT, including its microseconds.</param>
sealed record CommandCount(string Process, long Slots, long Infos, string? Reset = null);

/// <param name="Peer">The node ID of the server that the slots are migrating to or from.</param>
sealed record PeerSlots(string Peer, SlotSet Slots);
