using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>The metrics of one shard, and the baseline for the next reconcile. Unknown values are null.</summary>
public sealed record ShardMetricValues(int Index)
{
    /// <summary>The server that was last seen as the shard's master with slots.</summary>
    public KnownMaster? Master { get; init; }

    /// <summary>The shard's slots. An unserved slot stays here until another shard serves it.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>The key count and dataset size of the shard's master when it last responded.</summary>
    public (long Keys, long Bytes) Data { get; init; }

    public long? UsedMemory { get; init; }

    public long? MemoryLimit { get; init; }

    /// <summary>The most bytes that any server of the shard loses to fragmentation.</summary>
    public long? Fragmentation { get; init; }

    /// <summary>The slowest replica's lag in bytes. Replicas without a complete copy do not count.</summary>
    public long? Lag { get; init; }

    /// <summary>Returns the slots that this shard had in these metrics, and that other shards serve now.</summary>
    internal SlotSet SlotsMovedAway(ClusterView view) =>
        Slots.Intersect(view.ServedSlots).Except(SlotsOf(view, Index));

    internal static IReadOnlyList<ShardMetricValues> Next(IReadOnlyList<ShardMetricValues> before, ClusterView view) =>
    [
        .. from index in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
           let earlier = before.FirstOrDefault(shard => shard.Index == index) ?? new ShardMetricValues(index)
           select earlier.Next(view),
    ];

    ShardMetricValues Next(ClusterView view)
    {
        var leader = view.LeaderOf(Index);
        var info = leader?.Server.Info;
        var slots = SlotsOf(view, Index).Union(Slots.Except(view.ServedSlots));
        return this with
        {
            Master = KnownMaster.Next(Master, view, Index),

            // Keep the old object if the slots are equal, so that an unchanged cluster retains no new allocations.
            Slots = slots.Equals(Slots) ? Slots : slots,
            Data = info is null ? Data : (info.KeyCount, info.DatasetMemory),
            UsedMemory = info?.UsedMemory,
            MemoryLimit = info is null ? null
                : info.MaxMemory > 0 ? info.MaxMemory
                : (long?)RedisConfig.MemoryLimit(view.Spec.Resources),
            Fragmentation = view.MembersOf(Index).Max(member => (long?)member.Server.Memory.Fragmentation),
            Lag = leader is null ? null : LagBehind(leader, view),
        };
    }

    static SlotSet SlotsOf(ClusterView view, int shard) => view.MembersOf(shard)
        .Where(member => member.Server.IsMaster)
        .Aggregate(SlotSet.Empty, (slots, master) => slots.Union(master.Server.Slots));

    static long? LagBehind(Member master, ClusterView view) => (
        from replica in view.ReplicasOf(master.Id)
        let info = replica.Server.Info
        where !info.IsMasterSyncInProgress
        where info.IsMasterLinkUp || info.MasterLinkDownFor is not null
        select (long?)Math.Max(0, master.Server.Info.MasterOffset - info.ReplicaOffset)).Max();
}
