namespace Slotwise.Data.Following.Translating;

/// <summary>Changes from the source's stream that can be applied together, slot by slot.</summary>
/// <param name="End">The offset up to which the batch has every change.</param>
/// <param name="Database">The database that the stream has selected at that offset.</param>
/// <param name="Sweep">The next command, if it changes keys that it does not name.</param>
sealed record Batch(IReadOnlyList<Change> Changes, long End, int Database, Sweep? Sweep);

/// <summary>A command that may change any key of some slots without naming it, such as FLUSHALL.</summary>
/// <param name="Offset">The source's offset after the command.</param>
abstract record Sweep(long Offset, SlotSet Slots)
{
    public sealed record Flush(long Offset) : Sweep(Offset, SlotSet.Full);

    /// <summary>A command that cannot be replayed, so the slots must be copied again.</summary>
    public sealed record Recopy(long Offset, SlotSet Slots) : Sweep(Offset, Slots);

    /// <summary>An unknown command. A recopy may not reproduce its effect, so the user must approve one.</summary>
    public sealed record Unknown(long Offset, string Command) : Sweep(Offset, SlotSet.Full);
}
