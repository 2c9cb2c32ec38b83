using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Records since when a running canary has been unready without making progress, for <see cref="CanaryPodFailure"/>.
/// The pod's age is no substitute for that time, as a healthy replica stays unready throughout a long sync.
/// </summary>
public static class TrackUnreadyCanaries
{
    /// <summary>The time a new pod gets to join its shard, so that ordinary updates write no annotation.</summary>
    static readonly TimeSpan JoinGracePeriod = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from shard in RolloutState.Of(view).Shards
           from pod in shard.Pods
           where !pod.IsTerminating
           let isStuck = IsStuckWithNewTemplate(view, shard, pod)
           where isStuck != PodAnnotations.UnreadySince.Read(pod.Pod).HasValue
           select Annotate(pod, isStuck ? view.Observation.At : null),
    ]);

    /// <summary>Returns how long its new template has kept an updated pod unready; null if it does not.</summary>
    public static TimeSpan? DurationOf(ClusterView view, ShardRollout shard, PodObservation pod) =>
        IsStuckWithNewTemplate(view, shard, pod)
            ? view.Observation.At - PodAnnotations.UnreadySince.Read(pod.Pod)
            : null;

    /// <summary>Whether a pod is unready, and neither its start, a sync nor a lost node explains that.</summary>
    public static bool IsStuck(ClusterView view, PodObservation pod) =>
        pod is { IsServerReady: false, IsRunning: true, IsStarting: false, IsAtGate: false }
        && view.Observation.At - pod.Container?.State?.Running?.StartedAt > JoinGracePeriod
        && view.Observation.FindNode(pod.NodeName) is not { IsReady: false }
        && (pod.ReadinessBlocker is not null || !MayBeSyncing(view, pod));

    /// <summary>Whether a replica loads keys or catches up, or its master prepares or sends a full sync.</summary>
    static bool MayBeSyncing(ClusterView view, PodObservation pod)
    {
        var (master, own) = (view.MasterOf(pod.Shard)?.Server.Info, pod.Server);
        var isBehind = master?.MasterOffset - own?.Info.ReplicaOffset > HandoverLimits.MaxPlannedLag;
        return own is { Info.IsLoading: true } or { Info.IsMasterSyncInProgress: true }
            || (own is { IsInSync: true } && isBehind)
            || master?.Replicas.Any(replica => replica is { Port: not 0, State: not "online" }) == true;
    }

    /// <summary>
    /// Whether an updated pod is stuck unready while its master, still on the old template, is fine. That points to the
    /// new template, as an outside cause would affect the master too.
    /// </summary>
    static bool IsStuckWithNewTemplate(ClusterView view, ShardRollout shard, PodObservation pod) =>
        IsStuck(view, pod)
        && shard.IsCurrent(pod)
        && view.MasterOf(shard.Shard) is { Pod.IsServerReady: true, Server.Cluster.IsOk: true } master
        && shard.PredatesUpdate(master.Pod);

    static AnnotatePod Annotate(PodObservation pod, DateTimeOffset? since)
    {
        var description = $"{(since is null ? "forget" : "record")} since when {pod.Name} is unready";
        var done = new StepOutcome(StepResult.Done, description);
        return new(ObjectReference.Of(pod.Pod), PodAnnotations.UnreadySince.To(since), description, done);
    }
}
