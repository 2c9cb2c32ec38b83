namespace Slotwise.Tools.Status;

sealed record ShardRow(string Index, string Master, string Replicas, string Slots, string Keys, string Memory)
{
    const string Unknown = "-";

    public static readonly IReadOnlyList<string> Headings = ["SHARD", "MASTER", "REPLICAS", "SLOTS", "KEYS", "MEMORY"];

    public IReadOnlyList<string> Cells => [Index, Master, Replicas, Slots, Keys, Memory];

    public static IReadOnlyList<ShardRow> BuildAll(ClusterSnapshot snapshot) =>
        [.. ShardState.Of(snapshot).Select(Build)];

    static ShardRow Build(ShardState shard)
    {
        var replicas = shard.Replicas.Select(one => one.State is null ? one.Pod : $"{one.Pod} ({one.State})");
        return new ShardRow(
            Number(shard.Index),
            shard.Master ?? Unknown,
            shard.Replicas is [] ? Unknown : string.Join(", ", replicas),
            shard.Slots is { IsEmpty: false } slots ? Describe(slots) : shard.ReportedSlots ?? Unknown,
            shard.Keys is { } keys ? Number(keys) : Unknown,
            shard.UsedMemory is { } bytes ? ByteText.Of(bytes) : Unknown);
    }

    static string Describe(SlotSet slots) =>
        slots.Ranges.Count() is > 12 and var ranges ? $"{Number(slots.Count)} in {ranges} ranges" : $"{slots}";

    static string Number(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
