namespace Slotwise.Data.History.Format;

/// <summary>
/// A master's slots, and how many commands it has run on them. Gossip can take a slot away, but only such a command
/// brings it back. So a slot that left and returned between two samples shows as a command that no move explains.
/// </summary>
/// <param name="At">By the server's clock, in Unix seconds.</param>
sealed record SlotAccount(CommandCount Count, long At, long Epoch, SlotSet Owned, IReadOnlyList<PeerSlots> Open)
{
    /// <summary>In seconds. A process that came in a longer time without a sample may have copied a loss.</summary>
    const int WatchedWithin = 5;

    /// <summary>For replicas that miss a sample, as during their promotion.</summary>
    const int MostAbsent = 2;

    /// <summary>A promoted replica counts on from there.</summary>
    public IReadOnlyList<CommandCount> Replicas { get; init; } = [];

    public SlotAccount WithReplicas(IReadOnlyList<CommandCount> present, SlotAccount? before)
    {
        // A former master keeps its last checked count, so its later commands show if it leads again.
        List<CommandCount> earlier = [.. before?.ListCounts() ?? []];
        var known = present.Select(now => earlier.Find(one => one.Process == now.Process) ?? now)
            .Concat(earlier)
            .ExceptBy([Count.Process], one => one.Process);
        return this with { Replicas = [.. known.Take(present.Count + MostAbsent)] };
    }

    /// <param name="leaders">The nodes that are masters now.</param>
    public SlotActivity CompareWith(SlotAccount before, IEnumerable<string> leaders)
    {
        var counted = before.ListCounts().FirstOrDefault(one => one.Process == Count.Process)
            ?? (At - before.At <= WatchedWithin ? new CommandCount(Count.Process, Slots: 0, Infos: 0) : null);
        if (counted is null || Count.Reset != counted.Reset || Count.Infos < counted.Infos)
        {
            var isCalm = Count.Process == before.Count.Process && At - before.At <= WatchedWithin
                && Count.Slots == 0 && Epoch == before.Epoch && CountMoveCommands(before) == 0;
            return isCalm ? SlotActivity.Reset : SlotActivity.Unexplained;
        }

        // A promoted replica has a new epoch, and no open slots.
        var start = Count.Process == before.Count.Process ? before : before with { Epoch = Epoch, Open = [] };
        var commands = Count.Slots - counted.Slots;
        var surplus = commands - CountMoveCommands(start);

        // After a peer's failover, its slots may be opened towards its successor before they are closed.
        var reopened = SlotsOf(start.Open.ExceptBy(leaders, one => one.Peer)).Except(SlotsOf(Open)).Count;
        return commands == 0 ? SlotActivity.None
            : (surplus == 0 || surplus == reopened) && FitsEpoch(start) ? SlotActivity.Moves
            : SlotActivity.Unexplained;
    }

    static SlotSet SlotsOf(IEnumerable<PeerSlots> open) => SlotSet.UnionOf(open.Select(one => one.Slots));

    /// <summary>A master that gives slots away, or closes them without a move, has no cause for a new epoch.</summary>
    bool FitsEpoch(SlotAccount before) => Epoch == before.Epoch
        || !Owned.IsSubsetOf(before.Owned)
        || (Owned == before.Owned && SlotsOf(before.Open).IsSubsetOf(SlotsOf(Open)));

    IEnumerable<CommandCount> ListCounts() => Replicas.Prepend(Count);

    /// <summary>One command opens a slot, one gives it another peer, and one closes it.</summary>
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

    /// <summary>The counts were wiped, and nothing else has changed.</summary>
    Reset,
    Unexplained,
}

/// <summary>Figures of INFO commandstats.</summary>
/// <param name="Process">The run id, as each process counts from 0.</param>
/// <param name="Slots">The commands that can give the server a slot.</param>
/// <param name="Infos">Grows with each sample, so a fall shows a reset.</param>
/// <param name="Reset">The line of the last CONFIG RESETSTAT, with its microseconds.</param>
sealed record CommandCount(string Process, long Slots, long Infos, string? Reset = null);

/// <param name="Peer">The node at their other end.</param>
sealed record PeerSlots(string Peer, SlotSet Slots);
