using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Replaces pods that are not running with pods of the desired template, even in an unhealthy cluster, as that disrupts
/// no client. This is how a bad image gets corrected, or an unschedulable pod gets a smaller request.
/// </summary>
/// <remarks>
/// A template that has not started anywhere is tried on one pod. No other pod gets it until that one starts.
/// </remarks>
public static class ReplaceStuckPods
{
    /// <summary>How long a pod may stay unscheduled, as for a new volume, before that is reported.</summary>
    static readonly TimeSpan ProvisioningTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long until a scheduled pod counts as stuck on a missing mount or an unattachable volume.</summary>
    static readonly TimeSpan CreationTimeout = TimeSpan.FromSeconds(30);

    public static RuleResult Plan(ClusterView view)
    {
        var rollout = RolloutState.Of(view);
        var stuck = rollout.Shards
            .Where(shard => IsBlockedByOldTemplate(view, shard) || shard.Pods.Any(pod => IsStuck(view, shard, pod)))
            .ToList();
        var hasCanary = view.Observation.WasFormed && rollout.Shards.Any(shard => IsRunningCanary(view, shard));
        var refusals = hasCanary || rollout.Shards.Any(shard => shard.NeedsUpdate) ? Explain(view) : [];
        if (ReplacementGate.IsPaused(view))
        {
            return RuleResult.Of([.. refusals, .. stuck.Take(1).Select(RefuseWhilePaused)]);
        }

        stuck.RemoveAll(shard => ReplacementGate.IsTemplateRefused(view, shard));
        var incompatible = rollout.Shards.SelectMany(shard => ReplaceIncompatibleReplicas(view, shard));
        var steps = SelectEligible(view, stuck, hasCanary).SelectMany(shard => PlanShard(view, shard));
        steps = stuck.Count == 0 ? steps : steps.Take(SpecSizeLimits.MaxStatefulSetWrites(view.Spec));
        return new RuleResult([.. steps, .. incompatible], [], refusals);
    }

    /// <summary>
    /// Whether pods are missing that Kubernetes may never create from the StatefulSet's outdated template, such as when
    /// they would exceed a quota.
    /// </summary>
    static bool IsBlockedByOldTemplate(ClusterView view, ShardRollout shard) =>
        shard is { LacksPods: true, IsTemplateCurrent: false, IsTemplateObserved: true }
        && !AddVolumes.IsBlocked(view, shard)
        && (!view.Observation.WasFormed
            || RolloutState.Of(view).HasStarted(shard.Stamp)
            || !RolloutState.Of(view).HasStarted(shard.LiveStamp));

    /// <summary>Whether a pod of an outdated template is not running and can be deleted without losing data.</summary>
    static bool IsStuck(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        if (pod is not { Server: null, IsTerminating: false, IsBeingRestored: false }
            || shard.IsCurrent(pod)
            || (view.Spec.Storage is not null && AddVolumes.MustWait(view, shard, pod.Ordinal))
            || shard.VolumeReplacementOf(pod) is { Cause: DeletionCause.Request })
        {
            return false;
        }

        // A running server may be unreachable while a sidecar fails, and have keys only in memory. So a start problem
        // alone gets its pod deleted only if the shard never had slots.
        var isHarmless = pod.IsRunning ? shard.NeverHadSlots : !LastCopy.MayBeInSilentPod(view, shard, pod);
        var failsToStart = pod.StartProblem is not null && isHarmless;
        var isStuckCreating = pod is { NeverStarted: true, NodeName.Length: > 0 } && AgeOf(view, pod) > CreationTimeout;
        return failsToStart || isStuckCreating || IsFailedCanary(view, shard, pod) || IsLeavingMesh(view, shard, pod);
    }

    /// <summary>
    /// Whether a service mesh may be making the pod's server unreachable, and the desired template opts out of that
    /// mesh. The cluster would never get healthy enough for a rolling update. The server must own no slots.
    /// </summary>
    static bool IsLeavingMesh(ClusterView view, ShardRollout shard, PodObservation pod) =>
        pod is { IsRunning: true, IsLoading: false, IsAtGate: false }
        && (shard.NeverHadSlots || view.IsFormed)
        && ServiceMesh.Of(view.Observation.Cluster, pod.Pod) is { } mesh
        && mesh.IsDisabledBy(view.Observation.Cluster, shard.SharedTemplate.Metadata!);

    /// <summary>
    /// Whether no server has started with this pod's template, while the shard's master works with another template.
    /// The pod's template is then the likely reason why it is stuck, even if no error says so: a mount may be missing,
    /// or the server may be unreachable.
    /// </summary>
    static bool IsFailedCanary(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        var rollout = RolloutState.Of(view);
        return PodTemplates.StampOf(pod.Pod.Metadata) is { } stamp
            && !rollout.HasStarted(stamp)
            && view.MasterOf(shard.Shard) is { } master
            && PodTemplates.StampOf(master.Pod.Pod.Metadata) != stamp;
    }

    /// <summary>
    /// Whether this shard is trying the desired template on one pod (the canary), or is about to, while no server has
    /// started with that template yet.
    /// </summary>
    static bool IsRunningCanary(ClusterView view, ShardRollout shard)
    {
        if (RolloutState.Of(view).HasStarted(shard.Stamp))
        {
            return false;
        }

        // The canary pod may not exist yet: the pod that it replaces may still be terminating, or be gone.
        var isAwaited = shard.LacksPods
            || shard.Pods.Any(pod => pod.IsTerminating && view.Observation.FindNode(pod.NodeName) is { IsReady: true });
        return (shard.IsTemplateCurrent && isAwaited)
            || shard.Pods.Any(pod =>
                shard.IsCurrent(pod) && pod is { StartProblem: not null } or { Server: null, IsRunning: false });
    }

    /// <summary>
    /// Returns the errors to report for pods that have the desired template, but cannot start until the user fixes
    /// something.
    /// </summary>
    static List<Refusal> Explain(ClusterView view) => !view.Observation.WasFormed ? [] :
    [
        .. from shard in RolloutState.Of(view).Shards
           from pod in shard.Pods
           where shard.IsCurrent(pod) && pod.StartProblem is not null && !(pod.Server is not null && pod.IsReady)
           where shard.VolumeReplacementOf(pod) is null or { Cause: DeletionCause.Storage }
           where pod.NodeName.Length > 0 || IsSchedulingOverdue(view, shard, pod)
           let isRecorded = MemberAnnotation.ReadAll(shard.Set).Any(annotation => annotation.PodUid == pod.Uid)
           where !isRecorded || TerminationLog.FindDamagedFile(pod.LastExit) is null
           let past = isRecorded && (pod.Restarts > 0 || pod.HasExited) ? "has served before and "
               : !ShardAnnotations.UpdateReason.IsOn(shard.Set) ? ""
               : $"was replaced ({shard.Reason}) and "
           select new Refusal(
               pod.StartProblem!.Reason,
               pod is { RanOutOfMemory: true, HasExited: true }
                   ? $"{pod.Name} {OomKill.Message}: {OomKill.Remedy}. No other pod is replaced until it runs"
                   : $"{pod.Name} {past}does not start: {pod.StartProblem.Message}. "
                       + "No other pod is replaced until it does. "
                       + $"{AdviseOnAffinity(view, shard, pod)}{AdviseOnClaim(view, pod)}"
                       + "Correct the spec, or revert the change"),
    ];

    /// <summary>
    /// Whether a pod has been unschedulable for too long. If only the anti-affinity of old pods is in its way, the node
    /// autoscaler gets no extra time.
    /// </summary>
    static bool IsSchedulingOverdue(ClusterView view, ShardRollout shard, PodObservation pod) =>
        AgeOf(view, pod) > ProvisioningTimeout
        && (!SchedulingWait.IsWaitingForNode(pod.Pod, view.Observation.At)
            || AdviseOnAffinity(view, shard, pod).Length > 0);

    internal static string AdviseOnClaim(ClusterView view, PodObservation pod) =>
        view.Observation.ClaimOf(pod.Name) is { Status.Phase: not "Bound" } claim
            ? $"PVC {claim.Metadata.Name} has no volume, and spec.storage.storageClassName is "
                + $"{view.Spec.Storage?.StorageClassName ?? "not set"}. "
            : "";

    /// <summary>
    /// Returns advice for when anti-affinity was relaxed, but old pods still carry the strict rule and keep the new pod
    /// off their nodes; otherwise an empty string.
    /// </summary>
    static string AdviseOnAffinity(ClusterView view, ShardRollout shard, PodObservation pod) =>
        pod.StartProblem!.Message.Contains("existing pods anti-affinity", StringComparison.Ordinal)
        && shard.Outdated.FirstOrDefault(old => old.Server is { IsMaster: false }) is { } replica
            ? $"If only the old anti-affinity of {replica.Name} keeps it off a node, "
                + $"run kubectl delete pod {replica.Name} -n {view.Observation.Key.Namespace}. Otherwise: "
            : "";

    static Refusal RefuseWhilePaused(ShardRollout shard) => new(
        "UpdatePaused",
        $"pods of shard {shard.Shard} do not run. They are replaced ({shard.Reason}) when spec.update.paused is false");

    /// <summary>
    /// Returns the shards with non-running pods that may get the desired pod template now: all if a server has started
    /// with it, else one at a time. A cluster that was never formed has nothing to lose, so all its shards may try.
    /// </summary>
    static IEnumerable<ShardRollout> SelectEligible(ClusterView view, List<ShardRollout> stuck, bool hasCanary)
    {
        var rollout = RolloutState.Of(view);
        var started = stuck.Where(shard => rollout.HasStarted(shard.Stamp));
        var untried = stuck
            .Where(shard => !hasCanary && !rollout.HasStarted(shard.Stamp))
            .OrderBy(shard => rollout.HasStarted(shard.LiveStamp));
        return started.Concat(view.Observation.WasFormed ? untried.Take(1) : untried);
    }

    static IEnumerable<IStep> PlanShard(ClusterView view, ShardRollout shard)
    {
        // Until a server has started with the new template, replace only one pod. The others may just be in a crash
        // backoff and recover, but would never come back if the new image is bad.
        var mayTakeAll = !view.Observation.WasFormed
            || RolloutState.Of(view).HasStarted(shard.Stamp)
            || shard.Pods.Any(pod => shard.IsCurrent(pod) && !pod.NeverStarted);
        var stuck = shard.Pods.Where(pod => IsStuck(view, shard, pod)).OrderByDescending(pod => pod.NeverStarted);
        return RolloutSteps.UpdateBroken(view, shard, mayTakeAll ? stuck : stuck.Take(1)).Steps;
    }

    /// <summary>
    /// Replaces outdated replicas whose master already runs a newer server version. They cannot read its data and will
    /// never be in sync, so the cluster would wait for them forever.
    /// </summary>
    static IEnumerable<IStep> ReplaceIncompatibleReplicas(ClusterView view, ShardRollout shard)
    {
        if (shard.Outdated.Count == 0
            || !view.MastersAgree
            || view.MasterOf(shard.Shard) is not { } master
            || !shard.IsCurrent(master.Pod)
            || master.Version is not { } version)
        {
            return [];
        }

        var incompatible = view.MembersOf(shard.Shard).Where(member => shard.Outdated.Contains(member.Pod)
            && !member.Pod.IsTerminating
            && member.Server.Myself.MasterId == master.Id
            && !member.Server.IsInSync
            && member.Version?.CanReplicate(version) == false).Select(member => member.Pod).ToList();
        return incompatible is [] ? [] : RolloutSteps.UpdateBroken(view, shard, incompatible).Steps;
    }

    static TimeSpan? AgeOf(ClusterView view, PodObservation pod) =>
        view.Observation.At - pod.Pod.Metadata.CreationTimestamp;
}
