namespace Slotwise.Tools.Status;

sealed record ShardRow(string Index, string Master, string Replicas, string Slots, string Keys, string Memory)
{
    const string Unknown = "-";

    public static readonly IReadOnlyList<string> Headings = ["SHARD", "MASTER", "REPLICAS", "SLOTS", "KEYS", "MEMORY"];

    public IReadOnlyList<string> Cells => [Index, Master, Replicas, Slots, Keys, Memory];

    /// <summary>Builds a row for each desired or still existing shard, ordered by index.</summary>
    public static IReadOnlyList<ShardRow> BuildAll(ClusterSnapshot snapshot)
    {
        var indices = Enumerable.Range(0, snapshot.Spec.Shards).Union(snapshot.Pods.Select(pod => pod.Shard)).Order();
        return
        [
            .. indices.Select(index =>
                snapshot.IsRedisReachable ? BuildFromRedis(snapshot, index) : BuildFromReport(snapshot, index)),
        ];
    }

    static ShardRow BuildFromRedis(ClusterSnapshot snapshot, int index)
    {
        var pods = snapshot.Pods.Where(pod => pod.Shard == index).ToList();
        // While the cluster forms, servers without slots also report as masters, so pick the one with most slots.
        var master = pods.Where(pod => pod.Server is { Myself.IsMaster: true })
            .MaxBy(pod => pod.Server!.Myself.Slots.Count);
        var replicas = pods.Where(pod => pod != master).Select(pod => $"{pod.Name} {Describe(pod, master)}");
        var server = master?.Server;
        return new ShardRow(
            Number(index),
            master?.Name ?? Unknown,
            pods.Count > (master is null ? 0 : 1) ? string.Join(", ", replicas) : Unknown,
            server is null or { Myself.Slots.IsEmpty: true } ? Unknown : Describe(server.Myself.Slots),
            server is null ? Unknown : Number(server.Info.KeysByDatabase.GetValueOrDefault(0)),
            server is null ? Unknown : ByteText.Of(server.Info.UsedMemory));
    }

    static ShardRow BuildFromReport(ClusterSnapshot snapshot, int index)
    {
        var shard = snapshot.Resource.Status?.Shards.FirstOrDefault(candidate => candidate.Index == index);
        return new ShardRow(
            Number(index),
            shard?.Master ?? Unknown,
            shard is { Replicas.Count: > 0 } ? string.Join(", ", shard.Replicas) : Unknown,
            string.IsNullOrEmpty(shard?.Slots) ? Unknown : shard.Slots,
            Unknown,
            Unknown);
    }

    static string Describe(PodSnapshot pod, PodSnapshot? master) => pod.Server switch
    {
        null => pod.IsReady ? "(no answer)" : "(not ready)",
        { Myself.IsMaster: true } => "(joining)",
        { Info.IsMasterLinkUp: false } => "(link down)",
        var server when server.Myself.MasterId != master?.Server?.Myself.Id => "(follows another shard)",
        _ => "(in sync)",
    };

    static string Describe(SlotSet slots) =>
        slots.Ranges.Count() is > 12 and var ranges ? $"{Number(slots.Count)} in {ranges} ranges" : $"{slots}";

    static string Number(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
