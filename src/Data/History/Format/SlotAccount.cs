namespace Slotwise.Data.History.Format;

/// <summary>
/// A master's slots, and how many commands it has run on them. Gossip can take a slot away, but only such a command
/// brings it back. So a slot that left and returned between two samples shows as a command that no move explains.
/// </summary>
/// <param name="Process">The run id, as each process counts from 0.</param>
/// <param name="At">By the server's clock, in Unix seconds.</param>
sealed record SlotAccount(string Process, long At, long Commands, SlotSet Owned, SlotSet Open)
{
    /// <summary>In seconds. After a longer time without a sample, the figures have to fit exactly.</summary>
    const int WatchedWithin = 60;

    public long Epoch { get; init; }

    /// <summary>The nodes at the other end of the open slots.</summary>
    public string Peers { get; init; } = "";

    public bool MayHaveRegainedSince(SlotAccount before)
    {
        var isWatched = At - before.At <= WatchedWithin;
        if (Process != before.Process)
        {
            return !isWatched && Commands > 0;
        }

        // One command opens a slot, and one closes it. The operator closes many arriving slots with fewer.
        var moved = Difference(Owned, before.Owned).Except(Open).Except(before.Open);
        var explained = Difference(Open, before.Open).Count + (2 * moved.Count);
        var redirected = Peers == before.Peers ? 0 : Open.Intersect(before.Open).Count;
        var run = Commands - before.Commands;

        // A slot that was taken by force has cost no command, and must not explain the return of another.
        var hasGained = !Owned.IsSubsetOf(before.Owned);
        var least = isWatched && hasGained ? 1 : explained;
        return run != 0 && (run < least || run > explained + redirected || (Epoch > before.Epoch && !hasGained));
    }

    static SlotSet Difference(SlotSet one, SlotSet other) => one.Except(other).Union(other.Except(one));
}
