using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces a pod created by release 1 whose server hangs right after a restart. Its startup probe waits a day for a
/// reply, and no liveness probe runs meanwhile. In later releases, that probe passes as soon as the server listens.
/// </summary>
public static class ReplaceHungStarts
{
    /// <summary>
    /// How long a restarted server may stay unresponsive before its pod is replaced. A liveness probe would have killed
    /// it by then, and a server that is loading data does reply.
    /// </summary>
    static readonly TimeSpan HangTimeout = TimeSpan.FromMinutes(2);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from shard in RolloutState.Of(view).Shards
        from pod in shard.Pods
        where Hangs(view, pod) && PodTemplates.StampOf(pod.Pod.Metadata) == shard.LiveStamp
        select ReplacementGate.Decide(
            view, new(shard, pod, ReplacementClass.Broken, "its server has hung since it restarted")));

    static bool Hangs(ClusterView view, PodObservation pod) =>
        !pod.IsTerminating
        && LastCopy.HangsSinceRestart(pod)
        && view.Observation.At - pod.StartedAt > HangTimeout
        && view.Observation.FindNode(pod.NodeName) is { IsReady: true };
}
