using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Replaces a pod of the first release whose server hangs right after a restart. Its startup probe waits a day for an
/// answer, and no liveness probe runs meanwhile. The startup probe of later pods passes as soon as the server listens.
/// </summary>
public static class ReplaceHungStarts
{
    /// <summary>A liveness probe would have ended the server by then. A server that loads its data answers.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static RuleResult Plan(ClusterView view) => view.Spec.Update.Paused ? RuleResult.Nothing : RuleResult.Of(
    [
        .. from shard in RollState.Of(view).Shards
           from pod in shard.Pods
           where Hangs(view, pod) && PodTemplates.StampOf(pod.Pod.Metadata) == shard.LiveStamp
           where view.HasVolume(pod) || !ReplaceStuckPods.MayHaveFiles(view, shard, pod)
           select RollSteps.Replace(view, shard, pod) with { Reason = "its server has hung since it restarted" },
    ]);

    /// <summary>The server accepts connections, and has never answered the kubelet. So it has taken no write.</summary>
    static bool Hangs(ClusterView view, PodObservation pod) =>
        pod is { Server: null, IsTerminating: false, IsRunning: true, Restarts: > 0, Container.Started: false }
        && pod.IsMute
        && view.Observation.At - pod.StartedAt > Patience
        && view.Observation.Host(pod.Host) is { IsReady: true };
}
