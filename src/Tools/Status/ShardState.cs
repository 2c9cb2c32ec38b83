namespace Slotwise.Tools.Status;

/// <summary>One shard as its servers report it or, if none answers, as the resource's status does.</summary>
/// <param name="Replicas">The shard's other pods. Their state is null if no server answers.</param>
sealed record ShardState(int Index, string? Master, IReadOnlyList<(string Pod, string? State)> Replicas)
{
    public SlotSet? Slots { get; init; }

    /// <summary>The slots in the resource's status, which may abbreviate them. Null if servers answer.</summary>
    public string? ReportedSlots { get; init; }

    public long? Keys { get; init; }

    public long? UsedMemory { get; init; }

    /// <summary>Returns each desired or still existing shard, ordered by index.</summary>
    public static IEnumerable<ShardState> Of(ClusterSnapshot snapshot) =>
        from index in Enumerable.Range(0, snapshot.Spec.Shards).Union(snapshot.Pods.Select(pod => pod.Shard)).Order()
        select snapshot.IsRedisReachable ? FromServers(snapshot, index) : FromStatus(snapshot, index);

    static ShardState FromServers(ClusterSnapshot snapshot, int index)
    {
        var pods = snapshot.Pods.Where(pod => pod.Shard == index).ToList();

        // While the cluster forms, servers without slots also report as masters, so pick the one with most slots.
        var master = pods.Where(pod => pod.Server is { Myself.IsMaster: true })
            .MaxBy(pod => pod.Server!.Myself.Slots.Count);
        var replicas = pods.Where(pod => pod != master).Select(pod => (pod.Name, (string?)Describe(pod, master)));
        return new ShardState(index, master?.Name, [.. replicas])
        {
            Slots = master?.Server?.Myself.Slots,
            Keys = master?.Server?.Info.KeysByDatabase.GetValueOrDefault(0),
            UsedMemory = master?.Server?.Info.UsedMemory,
        };
    }

    static ShardState FromStatus(ClusterSnapshot snapshot, int index)
    {
        var shard = snapshot.Resource.Status?.Shards.FirstOrDefault(candidate => candidate.Index == index);
        return new ShardState(index, shard?.Master, [.. shard?.Replicas.Select(pod => (pod, (string?)null)) ?? []])
        {
            ReportedSlots = shard?.Slots is { Length: > 0 } slots ? slots : null,
        };
    }

    static string Describe(PodSnapshot pod, PodSnapshot? master) => pod.Server switch
    {
        null => pod.IsReady ? "no answer" : "not ready",
        { Myself.IsMaster: true } => "joining",
        { Info.IsMasterLinkUp: false } => "link down",
        var server when server.Myself.MasterId != master?.Server?.Myself.Id => "follows another shard",
        _ => "in sync",
    };
}
