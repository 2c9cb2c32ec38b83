using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>The metrics of one shard, and what the next pass compares it with. An unknown figure is null.</summary>
public sealed record ShardFigures(int Index)
{
    /// <summary>The server that last led the shard with slots.</summary>
    public KnownMaster? Master { get; init; }

    /// <summary>Its slots. One that nobody serves counts here until another shard does.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>The keys of its master when that last answered, and the bytes that they took.</summary>
    public (long Keys, long Bytes) Data { get; init; }

    public long? UsedMemory { get; init; }

    public long? MemoryLimit { get; init; }

    /// <summary>The most bytes that one of its servers loses to fragmentation.</summary>
    public long? Fragmentation { get; init; }

    /// <summary>Bytes that its slowest replica lacks. Replicas without a whole copy do not count.</summary>
    public long? Lag { get; init; }

    /// <summary>Its slots that only other shards serve now.</summary>
    internal SlotSet SlotsGoneIn(ClusterView view) =>
        Slots.Intersect(view.ServedSlots).Except(SlotsOf(view, Index));

    internal static IReadOnlyList<ShardFigures> After(IReadOnlyList<ShardFigures> before, ClusterView view) =>
    [
        .. from index in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
           let earlier = before.FirstOrDefault(shard => shard.Index == index) ?? new ShardFigures(index)
           select earlier.After(view),
    ];

    ShardFigures After(ClusterView view)
    {
        var leader = view.LeaderOf(Index);
        var info = leader?.Server.Info;
        var slots = SlotsOf(view, Index).Union(Slots.Except(view.ServedSlots));
        return this with
        {
            Master = KnownMaster.After(Master, view, Index),

            // The same instance, so that a settled cluster keeps nothing new alive.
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
