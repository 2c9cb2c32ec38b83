using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Autoscaling;

/// <summary>Calculates how many shards the keys and the traffic need, from the masters' own statistics.</summary>
public sealed class ShardDemand
{
    /// <summary>The default memory target, as a fraction of maxmemory.</summary>
    const double DefaultTarget = 0.7;

    /// <summary>
    /// Autoscaling removes a shard only if the others would then use at most this fraction of their memory and CPU
    /// targets.
    /// </summary>
    const double ScaleInThreshold = 0.75;

    /// <summary>How far ahead steady growth is extrapolated: the time that new shards need to receive keys.</summary>
    static readonly TimeSpan LeadTime = TimeSpan.FromMinutes(1);

    static readonly TimeSpan GrowthWindow = TimeSpan.FromSeconds(15);
    static readonly TimeSpan LoadWindow = TimeSpan.FromMinutes(1);

    readonly ClusterView _view;
    readonly SlotPlan _plan;
    readonly List<RedisInfo> _masters;

    /// <summary>The bytes of keys and the CPU cores that one shard may use under the autoscaling targets.</summary>
    readonly (double Bytes, double Cores) _budget;

    ShardDemand(ClusterView view, SlotPlan plan, RedisClusterAutoscaling range)
    {
        (_view, _plan, Range) = (view, plan, range);
        _masters = [.. view.Masters.Where(master => !master.Server.Slots.IsEmpty).Select(master => master.Server.Info)];
        var limits = view.Spec.Resources.Limits!;

        // Use the larger of the spec's and the running maxmemory, so that a mistyped memory limit adds no shards.
        var wanted = RedisConfig.Directives(view.Observation.Cluster, limits["memory"].Amount)["maxmemory"];
        var asked = DirectiveValues.ParseBytes(wanted) is > 0 and var bytes ? bytes : (double)limits["memory"].Amount;
        var capacity = Math.Max(asked, _masters.Min(info => info.MaxMemory));
        var part = range.TargetMemoryPercent / 100.0 * (double)limits["memory"].Amount / asked;
        var target = capacity * Math.Min(part ?? DefaultTarget, 1 - (MemoryHeadroom.ReservedPercent / 100.0));
        var cores = limits.GetValueOrDefault("cpu").Amount is > 0 and < 1 and var limit ? (double)limit : 1;
        _budget = (
            Math.Max(target / 2, target - _masters.Min(info => info.UsedMemory - info.KeyMemory)),
            Math.Max(0.1, cores) * range.TargetCpuPercent / 100);
    }

    public RedisClusterAutoscaling Range { get; }

    /// <summary>Whether the servers may evict any key. Such a cluster fills whatever memory it gets.</summary>
    public bool IsCache => _masters.TrueForAll(info => info.EvictableFraction == 1);

    /// <summary>
    /// The unrounded number of shards that the keys and the CPU load need, now or with the growth expected within
    /// <see cref="LeadTime"/>. It ignores the spec's minimum and maximum.
    /// </summary>
    public double FractionalShards => Math.Max(
        Math.Max(ExpectedBytes / _budget.Bytes, (SustainedCores ?? 0) / _budget.Cores),
        RelievesFullest() ? Shards + 1 : 0);

    public int NeededShards => (int)Math.Ceiling(FractionalShards);

    /// <summary>
    /// Whether scaling out a nearly full cache would evict keys: its clients would fill the new shards before all slots
    /// have arrived there.
    /// </summary>
    public bool WouldEvict =>
        IsCache && !_view.AllowsEviction && UsageBalancing.IsAnyMasterAbove(_view, UsageBalancing.NearlyFull);

    public string Summary =>
        $"the keys take {ByteText.Of(Bytes)}"
        + (GrowthPerSecond > 0 ? $" and grow by {ByteText.Of((long)GrowthPerSecond)} a second" : "")
        + $", {ByteText.Of(_masters.Max(info => info.KeyMemory))} on the fullest shard"
        + (Samples is [.., { Cores: { } cores }] ? $"; the masters use {cores:0.00} cores" : "")
        + $"; the targets allow each shard {ByteText.Of((long)_budget.Bytes)} and {_budget.Cores:0.00} cores";

    int Shards => _view.Spec.Shards;

    long Bytes => _masters.Sum(info => info.KeyMemory);

    IReadOnlyList<UsageSample> Samples => _view.Observation.Usage.Samples;

    public bool IsIdle => _plan is { Kind: null, Operation: null };

    public bool IsScalingOut => _plan.Kind == SlotOperationKind.ScalingOut;

    double ExpectedBytes => _masters.Sum(info => info.KeyMemory * (1 - info.EvictableFraction))
        * (1 + Math.Min(1, GrowthPerSecond * LeadTime.TotalSeconds / Math.Max(1, Bytes)));

    double? SustainedCores => SamplesOver(LoadWindow)?.Min(sample => sample.Cores ?? 0);

    /// <summary>
    /// How fast the keys' memory grows, in bytes per second. It is the lowest rate between recent samples, so that one
    /// large write does not count as a trend.
    /// </summary>
    double GrowthPerSecond => SamplesOver(GrowthWindow) is [_, _, ..] last
        ? Math.Max(0, last.Zip(last.Skip(1), (a, b) => (b.Bytes - a.Bytes) / (b.At - a.At).TotalSeconds).Min())
        : 0;

    /// <summary>
    /// Calculates the need for shards; null without autoscaling, with an invalid spec, or while a slot has no master.
    /// </summary>
    public static ShardDemand? Of(ClusterView view) => view.GetOrCompute(nameof(ShardDemand), view =>
        view.Spec.Autoscaling is { } range && InvalidSpec.Of(view).Count == 0 && SlotPlan.Of(view) is { } plan
            ? new ShardDemand(view, plan, range)
            : null);

    /// <summary>Whether the keys would fit comfortably into one fewer shard right now.</summary>
    public bool FitsInFewerShards() =>
        IsIdle && Shards > Math.Max(Range.MinShards, NeededShards)
        && Bytes <= ScaleInThreshold * _budget.Bytes * (Shards - 1)
        && _view.Observation.Usage.Metrics?.WithKeysAbove(SlotMove.BytesPerStallSecond)
            .Overlaps(_plan.Holders[^1].Slots) != true
        && LargestShardBytesWith(Shards - 1) <= _budget.Bytes;

    /// <summary>Whether one fewer shard would have been enough throughout the last shrinkAfterSeconds.</summary>
    public bool HasStayedLow() =>
        SamplesOver(TimeSpan.FromSeconds(Range.ShrinkAfterSeconds))?.TrueForAll(sample =>
            !sample.HasEvicted
            && sample.Bytes <= ScaleInThreshold * _budget.Bytes * (Shards - 1)
            && sample.Cores <= ScaleInThreshold * _budget.Cores * (Shards - 1)) == true;

    /// <summary>Returns the memory and CPU samples of the last <c>span</c>; null if they cover less time.</summary>
    List<UsageSample>? SamplesOver(TimeSpan span) =>
        Samples.Count(sample => sample.At <= _view.Observation.At - span) is > 0 and var earlier
            ? [.. Samples.Skip(earlier - 1)]
            : null;

    /// <summary>
    /// Whether adding a shard would relieve a nearly full master, which the average memory usage hides. False when
    /// slots are balanced by memory, as that relieves the master anyway.
    /// </summary>
    bool RelievesFullest() =>
        IsIdle && UsageBalancing.MeasureOf(_view) != RebalanceMeasure.Memory
        && _masters.MaxBy(info => info.KeyMemory) is { MaxMemory: > 0 } fullest
        && fullest.KeyMemory * (1 - fullest.EvictableFraction) > _budget.Bytes
        && fullest.UsedMemory > UsageBalancing.NearlyFull * fullest.MaxMemory
        && _view.Observation.Usage.Metrics is not null
        && LargestShardBytesWith(Shards + 1) < 0.9 * fullest.KeyMemory;

    double LargestShardBytesWith(int shards)
    {
        var holders = _plan.Holders;
        List<ShardShare> shares =
        [
            .. from index in Enumerable.Range(0, Math.Max(shards, holders.Count))
               select new ShardShare(index, holders.ElementAtOrDefault(index)?.Slots ?? SlotSet.Empty, index < shards),
        ];
        var bytes = shares.ConvertAll(one => holders.ElementAtOrDefault(one.Shard)?.Master?.Server.Info.KeyMemory ?? 0);
        foreach (var move in UsageBalancing.PlanScaling(_view, shares, true)
            ?? SlotBalancer.Plan(shares, rebalance: true))
        {
            var size = MoveSize.Of(_view, holders[move.From].Master, move.Slots).Bytes;
            bytes[move.From] -= size;
            bytes[move.To] += size;
        }

        return bytes.Max();
    }
}
