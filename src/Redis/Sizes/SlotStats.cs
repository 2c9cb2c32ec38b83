namespace Slotwise.Redis.Sizes;

/// <summary>One slot's entry in CLUSTER SLOT-STATS. Metrics that the server does not track are null.</summary>
/// <param name="Microseconds">The CPU time of the slot's commands since the last reset.</param>
public readonly record struct SlotStats(int Slot, long Keys, long? Bytes = null, long? Microseconds = null)
{
    /// <summary>The directive that enables CPU time tracking. Every server with SLOT-STATS supports it.</summary>
    public const string Directive = "cluster-slot-stats-enabled";

    /// <summary>Reads the statistics of a range of slots. A server reports only the slots that it owns.</summary>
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
