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

    public static RuleResult Plan(ClusterView view) => view.Spec.Update.Paused ? RuleResult.Nothing : RuleResult.Of(
    [
        .. from shard in RolloutState.Of(view).Shards
           from pod in shard.Pods
           where Hangs(view, pod) && PodTemplates.StampOf(pod.Pod.Metadata) == shard.LiveStamp
           where view.HasVolume(pod) || !ReplaceStuckPods.MayHaveFiles(view, shard, pod)
           select RolloutSteps.Replace(view, shard, pod) with { Reason = "its server has hung since it restarted" },
    ]);

    /// <summary>
    /// Whether a restarted server hangs: it accepts connections but does not reply. It has passed no probe since the
    /// restart, so it has taken no write.
    /// </summary>
    static bool Hangs(ClusterView view, PodObservation pod) =>
        pod is { Server: null, IsTerminating: false, IsRunning: true, Restarts: > 0, Container.Started: false }
        && pod.IsUnresponsive
        && view.Observation.At - pod.StartedAt > HangTimeout
        && view.Observation.FindNode(pod.NodeName) is { IsReady: true };
}
