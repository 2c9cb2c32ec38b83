using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// The preconditions for the first slot move and every further batch. A move that starts too early does harm: a target
/// that is not serving yet leaves a slot open that no client can use.
/// </summary>
public static class MovePreconditions
{
    static readonly Func<ClusterView, string?>[] Checks =
    [
        FindMissingPod, FindUnavailableMaster, FindLaggingReplica, FindUnmarkedShard, FindStrayKeys,
        FindMissingSlotSizes,
    ];

    /// <summary>Returns what slot moves must wait for, such as a missing pod or a lagging replica, or null.</summary>
    public static Wait? FindUnmet(ClusterView view, SlotPlan plan) =>
        Checks.Select(check => check(view)).FirstOrDefault(reason => reason is not null) is { } reason
            ? Explain(view, plan, reason, view.GossipInterval)
            : null;

    /// <summary>
    /// Explains in the status that pending slot moves are blocked by the given wait, which blocks all disruptive
    /// changes. Returns nothing if no slots have to move.
    /// </summary>
    public static RuleResult Explain(ClusterView view, Wait hold) =>
        SlotPlan.Of(view) is { Remaining: > 0, Kind: not null } plan
            ? RuleResult.Of(Explain(view, plan, hold.Message, hold.RequeueAfter) with { Cause = hold })
            : RuleResult.Nothing;

    static Wait Explain(ClusterView view, SlotPlan plan, string reason, TimeSpan requeueAfter)
    {
        var remedy = plan.Kind == SlotOperationKind.Rebalancing || view.Spec.Autoscaling is not null
            ? ""
            : "; if this cannot be fixed, set spec.shards back to its previous value";
        var slots = Plural.Of(plan.Remaining, "slot is", "slots are");
        return new Wait($"{plan.Kind}", $"{slots} waiting to move: {reason}{remedy}", requeueAfter);
    }

    /// <summary>
    /// Reports a missing pod. Slots that moved to a master without its replica would have a single copy.
    /// </summary>
    static string? FindMissingPod(ClusterView view) => (
        from shard in Enumerable.Range(0, view.Spec.Shards)
        from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
        where view.Observation.Pod(shard, ordinal) is not { Server: not null, IsTerminating: false }
        select $"{ClusterNames.Pod(view.Observation.Key.Name, shard, ordinal)} is not a member yet").FirstOrDefault();

    /// <summary>
    /// Reports a master that is not serving. Its own report is used, as the other servers' view of it may be stale.
    /// </summary>
    static string? FindUnavailableMaster(ClusterView view) => (
        from master in view.Masters
        where !master.Server.Cluster.IsOk || master.Server.Info.IsLoading
        select $"{master} does not serve yet").FirstOrDefault();

    /// <summary>
    /// Reports a replica out of sync. A shard's second master is exempt until its slots have moved away.
    /// </summary>
    static string? FindLaggingReplica(ClusterView view) => (
        from member in view.Members
        where member.Shard < view.Spec.Shards
            && member.Server.Slots.IsEmpty
            && view.LeaderOf(member.Shard)?.Id != member.Id
            && !ServerHealth.IsInSyncWithItsShard(view, member)
        select $"{member} is not a replica in sync").FirstOrDefault();

    /// <summary>Reports a master with stray keys, which would reappear if their slot moved to that master.</summary>
    static string? FindStrayKeys(ClusterView view) =>
        view.Observation.StrayKeys.Keys.Select(id => $"{view.Find(id)} holds keys of others' slots")
            .Concat(view.Observation.UnsearchedMasters.Select(id =>
                $"{view.Find(id)} has not answered the search for stray keys yet, and may be overloaded"))
            .FirstOrDefault();

    /// <summary>Reports missing slot sizes. Moving slots by count instead would undo a balance by weight.</summary>
    static string? FindMissingSlotSizes(ClusterView view) =>
        view.Spec.Rebalance.Measure != RebalanceMeasure.Slots
        && view.Observation.Usage is { Metrics: null, SurveyFailure: { } why }
            ? $"the sizes of the slots are not known yet: {why}"
            : null;

    /// <summary>
    /// Reports a shard that a scale-in removes, but that is not yet annotated as draining. Its slots must not move
    /// before that, as the operator needs the annotation after a crash.
    /// </summary>
    static string? FindUnmarkedShard(ClusterView view) => (
        from shard in view.SurplusShards
        where !ShardAnnotations.Draining.Read(view.StatefulSet(shard))
        select $"shard {shard} is not marked yet as one to be emptied").FirstOrDefault();
}
