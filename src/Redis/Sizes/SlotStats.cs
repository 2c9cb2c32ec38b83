namespace Slotwise.Redis.Sizes;

/// <summary>What CLUSTER SLOT-STATS says of one slot. A figure that the server does not keep is null.</summary>
/// <param name="Microseconds">Processor time of the slot's commands, since the server last reset it.</param>
public readonly record struct SlotStats(int Slot, long Keys, long? Bytes = null, long? Microseconds = null)
{
    /// <summary>Switches the counting of processor time on. Servers that have the command know the directive.</summary>
    public const string Directive = "cluster-slot-stats-enabled";

    /// <summary>Servers answer only for their own slots.</summary>
    public static RedisCommand<IReadOnlyList<SlotStats>> Between(int first, int last) =>
        new(reply => [.. reply.Items.ToArray().Select(Read)], "CLUSTER", "SLOT-STATS", "SLOTSRANGE", first, last);

    static SlotStats Read(RespValue entry)
    {
        return entry.Items is [var first, _] && first.TryGetInteger(out var slot) && Find("key-count") is { } keys
            ? new((int)slot, keys, Find("memory-bytes"), Find("cpu-usec"))
            : throw new FormatException("CLUSTER SLOT-STATS has an entry without a slot or a key-count");

        long? Find(string name) =>
            entry.Items[1].TryGetEntry(name, out var value) && value.TryGetInteger(out var number) ? number : null;
    }
}
