using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Autoscaling;

/// <summary>Chooses the number of shards. The scaling rules then treat that number as spec.shards.</summary>
public static class Autoscale
{
    /// <summary>The delay before shards whose pods did not start are tried again.</summary>
    public const int RetrySeconds = 300;

    /// <summary>The time after which a pod that does not exist is assumed to be rejected, as by a quota.</summary>
    static readonly TimeSpan CreationTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long a new pod may take to run: long enough to provision a node.</summary>
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long to wait for new shards to get their slots before adding more, in case a move is stuck.
    /// </summary>
    static readonly TimeSpan FillTimeout = TimeSpan.FromMinutes(15);

    /// <summary>Plans recording the number of shards that autoscaling chooses.</summary>
    /// <param name="isSettled">Whether no other rule has anything to do.</param>
    public static RuleResult Plan(ClusterView view, bool isSettled) =>
        view.ConfigMap is not null && Decide(view, isSettled) is { } step ? RuleResult.Of([step]) : RuleResult.Nothing;

    public static AutoscaledShards? AnnotationOf(ClusterView view) =>
        AutoscaledShards.Read(view.Observation.Cluster, view.Observation.Objects);

    static RecordShardCount? Decide(ClusterView view, bool isSettled)
    {
        var (seen, recorded, shards) = (view.Observation, AnnotationOf(view), view.Spec.Shards);
        var map = view.ConfigMap!.Metadata;
        if (view.Spec.Autoscaling is null)
        {
            return recorded is not null && shards == seen.SpecShards ? new(map, null, "forget autoscaling") : null;
        }

        // Do not autoscale during a restore: it has checked that the backup's keys fit the current shards.
        if (ShardDemand.Of(view) is not { } demand || RestoreState.Of(view).WasLocked
            || WriteState.Of(view).Current.IsRestoring)
        {
            return null;
        }

        if (recorded?.Shards != shards || recorded.SpecShards != seen.SpecShards)
        {
            var kept = recorded?.Shards == shards ? recorded with { SpecShards = seen.SpecShards } : null;
            return new(map, kept ?? new(shards, seen.SpecShards, seen.At), "record the number of shards");
        }

        if (FindUnstarted(view, seen.At - recorded.At) is { } unstarted && unstarted >= demand.Range.MinShards)
        {
            // A shard may have failed to start only because later ones took the nodes' capacity. So if several shards
            // are removed now, retry scaling out soon.
            var retrySeconds = shards - unstarted > 1 ? 1 : RetrySeconds;
            return ScaleTo(unstarted, $"the pods of shard {unstarted} do not start", retrySeconds);
        }

        if (Math.Min(demand.NeededShards, demand.Range.MaxShards) is var needed
            && needed > shards
            && !demand.WouldEvict)
        {
            // While a scale-out is in progress, add no more shards: no slot moves while pods start, so the shards that
            // were just added would stay empty.
            return demand.IsScalingOut && seen.At - recorded.At < FillTimeout ? null
                : recorded.RetryAfter is not { } seconds ? ScaleTo(needed, demand.Summary)
                : demand.IsIdle && seen.At > recorded.At.AddSeconds(seconds)
                    ? ScaleTo(shards + 1, demand.Summary, needed > shards + 1 ? 0 : null)
                : null;
        }

        return isSettled && demand.HasStayedLow() && demand.FitsInFewerShards()
            ? ScaleTo(shards - 1, demand.Summary)
            : null;

        RecordShardCount ScaleTo(int next, string why, int? retryAfter = null) =>
            new(
                map,
                new(next, seen.SpecShards, seen.At, retryAfter),
                $"scale from {shards} to {Plural.Of(next, "shard")}")
            {
                Reason = why,
            };
    }

    /// <summary>
    /// Returns the first new shard, still without slots, with a pod that failed to start in time; or null. No slot
    /// moves before all pods run, so that shard would keep the other new ones empty.
    /// </summary>
    static int? FindUnstarted(ClusterView view, TimeSpan waited) => (
        from shard in Enumerable.Range(0, view.Spec.Shards).Reverse().TakeWhile(shard => view.MasterOf(shard) is null)
        from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
        let pod = view.Observation.Pod(shard, ordinal)
        let age = view.Observation.At - view.StatefulSet(shard)?.Metadata.CreationTimestamp
        let timeout = pod is null ? CreationTimeout : StartTimeout
        where pod?.Server is null && waited > timeout && age > timeout
        select (int?)shard).Min();
}
