using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the skew and autoscaling conditions. They omit figures that change with traffic.</summary>
static class CapacityConditions
{
    const string SeeDoctor = "slotwise doctor has the figures";

    public static IEnumerable<Condition> Build(ClusterView view) =>
        new[] { BuildLoadSkew(view) ?? BuildMemorySkew(view), BuildAutoscaled(view) }.OfType<Condition>();

    /// <summary>Builds the Balanced condition for a cluster that is balanced by memory or load.</summary>
    public static Condition BuildBalanced(ClusterView view)
    {
        var byLoad = UsageBalancing.MeasureOf(view) == RebalanceMeasure.Load;
        return SlotPlan.Of(view) is not { Kind: null } ? new(Balanced, false, "Unbalanced", "slots have to move")
            : (byLoad ? BuildLoadSkew(view) : BuildMemorySkew(view)) is { } skew
                ? new(Balanced, false, "Unbalanced", skew.Message)
            : new(Balanced, true, "Balanced", $"no lasting skew of {(byLoad ? "load" : "memory")} is known");
    }

    public static IEnumerable<Condition> FindWarnings(ClusterView view)
    {
        var (spec, seen) = (view.Spec, view.Observation);
        if (UsageBalancing.MeasureOf(view) != spec.Rebalance.Measure)
        {
            yield return new(SpecWarning, true, "LoadUnknown", "spec.rebalance.by is Load, but the servers do not "
                + "report the load of a slot, so slots are spread by memory: use Valkey 8 or Redis 8.2, and leave "
                + $"{SlotStats.Directive} out of spec.config");
        }

        if (spec.Rebalance.Measure == RebalanceMeasure.Load && seen.Usage.Metrics is { MissesScripts: true })
        {
            yield return new(SpecWarning, true, "LoadUnknown", "spec.rebalance.by is Load, but much of the load is of "
                + "scripts that servers count for no slot: begin those scripts with #!lua, or balance by Memory");
        }

        if (seen.Usage.OtherAutoscaler is { } other)
        {
            yield return new(SpecWarning, true, "TwoAutoscalers", $"HorizontalPodAutoscaler {other} sets spec.shards, "
                + "which has no effect beside spec.autoscaling: remove one of them");
        }

        if (spec.Autoscaling is null && spec.Shards != seen.SpecShards)
        {
            yield return new(SpecWarning, true, "ShardsKept", $"spec.shards is {seen.SpecShards}, but the "
                + $"{Plural.Of(spec.Shards, "shard")} of autoscaling will stay until you change that field: "
                + $"set it to {spec.Shards}");
        }
    }

    static Condition? BuildMemorySkew(ClusterView view)
    {
        if (!UsageBalancing.HasLastingMemorySkew(view))
        {
            return null;
        }

        var remedy = UsageBalancing.MeasureOf(view) == RebalanceMeasure.Memory
            ? ""
            : "set spec.rebalance.by to Memory; ";
        return FormatSlots(view.Observation.Usage.LargeSlots) is { } slots
            ? new(Skewed, true, "LargeSlot", $"too large for any shard's share: slot {slots}; {SeeDoctor}")
            : new(Skewed, true, "MemorySkew", $"the shards hold unequal amounts of keys: {remedy}{SeeDoctor}");
    }

    static Condition? BuildLoadSkew(ClusterView view)
    {
        var metrics = view.Observation.Usage.Metrics;
        var wasSkewed = HasReason(view, "HotSlot") || HasReason(view, "LoadSkew");
        return !Skew.IsStillNotable(wasSkewed, part => Skew.OfLoad(view.Masters, metrics, part)) ? null
            : FormatSlots(metrics!.Load!.FindOversized(view.Spec.Shards, Skew.MinLoad)) is { } slots
                ? new(Skewed, true, "HotSlot", $"too busy for any shard's share: slot {slots}; {SeeDoctor}")
            : new(Skewed, true, "LoadSkew", $"loads are unequal, and slots move only into free memory; {SeeDoctor}");
    }

    static string? FormatSlots(IReadOnlyList<int> slots) => slots is [] ? null : string.Join(", ", slots);

    static bool HasReason(ClusterView view, string reason) =>
        view.Observation.Cluster.Status?.Conditions.Any(condition => condition.Reason == reason) == true;

    static Condition? BuildAutoscaled(ClusterView view)
    {
        if (ShardDemand.Of(view) is not { } demand)
        {
            return view.Spec.Autoscaling is null ? null : new(Autoscaled, false, "Pending", "see Ready and Stalled");
        }

        var (shards, range) = (view.Spec.Shards, demand.Range);
        var within = $"{Plural.Of(shards, "shard")} of {range.MinShards} to {range.MaxShards}";
        var isRetrying = HasReason(view, "NoRoomForPods") && view.MasterOf(shards - 1) is null;

        // Whether more shards are needed. The 10 % hysteresis keeps the AtMaxShards reason from flapping.
        var lacks = demand.FractionalShards > shards * (HasReason(view, "AtMaxShards") ? 0.9 : 1);
        return isRetrying || (lacks && shards < range.MaxShards && Autoscale.AnnotationOf(view)?.RetryAfter > 0)
                ? new(Autoscaled, false, "NoRoomForPods", "the pods of a new shard did not start: raise the quota, add "
                    + $"nodes, or lower spec.autoscaling.maxShards; it is tried every {Autoscale.RetrySeconds} s")
            : lacks && shards == range.MaxShards
                ? new(
                    Autoscaled,
                    false,
                    "AtMaxShards",
                    $"more than {Plural.Of(shards, "shard is", "shards are")} needed: raise "
                    + "spec.autoscaling.maxShards or spec.resources.limits")
            : lacks && demand.WouldEvict
                ? new(Autoscaled, false, "CacheFull", "more shards are needed, and moves in a full cache evict keys: "
                    + $"accept that with the annotation {RedisClusterAnnotations.AllowEviction}=true")
            : demand.IsCache
                ? new(Autoscaled, true, "Cache", $"{within}; keys may be evicted, so only processor time adds shards")
            : new(Autoscaled, true, "WithinRange", within);
    }
}
