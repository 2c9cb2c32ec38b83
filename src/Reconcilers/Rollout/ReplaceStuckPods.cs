using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Replaces pods that do not run by ones of the wanted template, whatever else is wrong with the cluster. This is how a
/// bad image is corrected or reverted, and how a pod that fits on no host gets a smaller request. It disturbs no
/// client.
/// </summary>
/// <remarks>
/// A template that has not started anywhere is tried with one pod. While that pod does not start, no other gets the
/// template.
/// </remarks>
public static class ReplaceStuckPods
{
    /// <summary>How long a pod may wait for a new volume before the user is told.</summary>
    static readonly TimeSpan Provisioning = TimeSpan.FromMinutes(1);

    /// <summary>
    /// After this time a pod is not about to start: what it mounts does not exist, or its volume cannot be attached.
    /// </summary>
    static readonly TimeSpan Creation = TimeSpan.FromSeconds(30);

    public static RuleResult Plan(ClusterView view)
    {
        var roll = RollState.Of(view);
        var stuck = roll.Shards
            .Where(shard => IsHeldBack(view, shard) || shard.Pods.Any(pod => IsStuck(view, shard, pod)))
            .ToList();
        var isTrying = view.Observation.WasFormed && roll.Shards.Any(shard => IsTrying(view, shard));
        var refusals = isTrying || roll.Shards.Any(shard => shard.IsDue) ? Explain(view) : [];
        if (view.Spec.Update.Paused && view.Observation.WasFormed)
        {
            return RuleResult.Of([.. refusals, .. stuck.Take(1).Select(RefuseWhilePaused)]);
        }

        if (RefuseTemplate.Refuse(view) is not null)
        {
            return RuleResult.Of(refusals);
        }

        var lacksMemory = RefuseLessMemory.RefusePods(view) is not null;
        if (lacksMemory)
        {
            // Only shards with keys must not get less memory. A new one takes slots, and so relieves the others.
            stuck.RemoveAll(shard => !NeverHadSlots(shard) || !shard.Pods.All(pod => pod.NeverStarted));
        }

        var stranded = lacksMemory ? [] : roll.Shards.SelectMany(shard => ReplaceStranded(view, shard));
        var steps = InTurn(view, stuck, isTrying).SelectMany(shard => PlanShard(view, shard));
        steps = stuck.Count == 0 ? steps : steps.Take(RepeatedSize.StatefulSetsAtOnce(view.Spec));
        return new RuleResult([.. steps, .. stranded], [], refusals);
    }

    /// <summary>
    /// Whether pods are missing that Kubernetes may never make from the template that the StatefulSet has, as they
    /// would exceed a quota.
    /// </summary>
    static bool IsHeldBack(ClusterView view, ShardRoll shard) =>
        shard is { LacksPods: true, IsTemplateCurrent: false, IsTemplateObserved: true }
        && !AddVolumes.IsBlocked(view, shard)
        && (!view.Observation.WasFormed
            || RollState.Of(view).HasStarted(shard.Stamp)
            || !RollState.Of(view).HasStarted(shard.LiveStamp));

    /// <summary>Whether a pod of another template does not run and can end without losing data.</summary>
    static bool IsStuck(ClusterView view, ShardRoll shard, PodObservation pod)
    {
        if (pod is not { Server: null, IsTerminating: false, IsBeingRestored: false }
            || shard.IsCurrent(pod)
            || (view.Spec.Storage is not null && AddVolumes.MustWait(view, shard, pod.Ordinal))
            || shard.RenewalOf(pod) is { Cause: DeletionCause.Request })
        {
            return false;
        }

        // Where another container has the trouble, the server may run unreachable and have keys that are in its memory
        // alone.
        var isHarmless = pod.IsRunning ? NeverHadSlots(shard) : HasNothingToLose(view, shard, pod);
        return (pod.StartProblem is not null && isHarmless)
            || (pod is { NeverStarted: true, Host.Length: > 0 } && AgeOf(view, pod) > Creation)
            || IsFailedTrial(view, shard, pod)
            || IsLeavingMesh(view, shard, pod);
    }

    /// <summary>
    /// Whether a service mesh may hide the pod's server, and the wanted template keeps that mesh out. The cluster would
    /// never be healthy enough for a rolling update. The server owns no slot: others serve them all, or its shard never
    /// had any.
    /// </summary>
    static bool IsLeavingMesh(ClusterView view, ShardRoll shard, PodObservation pod) =>
        pod is { IsRunning: true, IsLoading: false, IsAtGate: false }
        && (NeverHadSlots(shard) || view.IsFormed)
        && ServiceMesh.Of(view.Observation.Cluster, pod.Pod) is { } mesh
        && mesh.IsKeptOutBy(view.Observation.Cluster, shard.Pattern.Metadata!);

    /// <summary>Whether no server of the shard was ever noted, as any is that has slots.</summary>
    static bool NeverHadSlots(ShardRoll shard) => MemberNote.ReadAll(shard.Set).Count == 0;

    /// <summary>
    /// Whether the end of a pod whose server does not run takes no data with it. A cluster that was never whole has
    /// none yet.
    /// </summary>
    internal static bool HasNothingToLose(ClusterView view, ShardRoll shard, PodObservation pod) =>
        !view.Observation.WasFormed
        || pod.NeverStarted
        || view.HasVolume(pod)
        || view.MasterOf(shard.Shard) is not null
        || (shard.Pods.All(other => other.HasEnded || other.NeverStarted || other.Server is { HoldsKeys: false })
            && !MayHaveFiles(view, shard, pod));

    /// <summary>Whether a pod without a volume may have saved keys, which only its own next start would read.</summary>
    internal static bool MayHaveFiles(ClusterView view, ShardRoll shard, PodObservation pod) =>
        MemberNote.ReadAll(shard.Set).Any(note => note.PodUid == pod.Uid)
        && ConfigState.Of(view) is var config
        && (config.FormerValue("appendonly") != "no" || config.FormerValue("save") != "");

    /// <summary>
    /// Whether the pod was made from a template that has started nowhere, while its master works and has another one.
    /// Then the template is the likely reason, even if nothing says so: what it mounts may be missing, or its server
    /// may be unreachable.
    /// </summary>
    static bool IsFailedTrial(ClusterView view, ShardRoll shard, PodObservation pod)
    {
        var roll = RollState.Of(view);
        return roll.Stamps.Of(pod.Pod.Metadata) is { } stamp
            && !roll.HasStarted(stamp)
            && view.MasterOf(shard.Shard) is { } master
            && roll.Stamps.Of(master.Pod.Pod.Metadata) != stamp;
    }

    /// <summary>
    /// Whether the wanted template has started nowhere, and a pod of the shard is trying it or is about to.
    /// </summary>
    static bool IsTrying(ClusterView view, ShardRoll shard)
    {
        if (RollState.Of(view).HasStarted(shard.Stamp))
        {
            return false;
        }

        // The old pod may have ended, or be ending, before the new one exists.
        var isAwaited = shard.LacksPods
            || shard.Pods.Any(pod => pod.IsTerminating && view.Observation.Host(pod.Host) is { IsReady: true });
        return (shard.IsTemplateCurrent && isAwaited)
            || shard.Pods.Any(pod =>
                shard.IsCurrent(pod) && pod is { StartProblem: not null } or { Server: null, IsRunning: false });
    }

    /// <summary>What keeps pods of the new template from running and only the user can correct.</summary>
    static List<Refusal> Explain(ClusterView view) => !view.Observation.WasFormed ? [] :
    [
        .. from shard in RollState.Of(view).Shards
           from pod in shard.Pods
           where shard.IsCurrent(pod) && pod.StartProblem is not null && !(pod.Server is not null && pod.IsReady)
           where shard.RenewalOf(pod) is null or { Cause: DeletionCause.Storage }
           where pod.Host.Length > 0 || HasWaitedForPlace(view, shard, pod)
           let isNoted = MemberNote.ReadAll(shard.Set).Any(note => note.PodUid == pod.Uid)
           where !isNoted || LastWords.FindDamagedFile(pod.LastEnd) is null
           let past = isNoted && (pod.Restarts > 0 || pod.HasEnded) ? "has served before and "
               : !ShardNotes.Update.IsOn(shard.Set) ? ""
               : $"was replaced ({shard.Reason}) and "
           select new Refusal(
               pod.StartProblem!.Reason,
               pod is { RanOutOfMemory: true, HasEnded: true }
                   ? $"{pod.Name} {MemoryKill.Words}: {MemoryKill.Remedy}. No other pod is replaced until it runs"
                   : $"{pod.Name} {past}does not start: {pod.StartProblem.Message}. "
                       + "No other pod is replaced until it does. "
                       + $"{AdviseOnAffinity(view, shard, pod)}{AdviseOnClaim(view, pod)}"
                       + "Correct the spec, or revert the change"),
    ];

    /// <summary>Who has loosened the anti-affinity expects no new host.</summary>
    static bool HasWaitedForPlace(ClusterView view, ShardRoll shard, PodObservation pod) =>
        AgeOf(view, pod) > Provisioning
        && (!NodeWait.Covers(pod.Pod, view.Observation.At) || AdviseOnAffinity(view, shard, pod).Length > 0);

    internal static string AdviseOnClaim(ClusterView view, PodObservation pod) =>
        view.Observation.ClaimOf(pod.Name) is { Status.Phase: not "Bound" } claim
            ? $"PVC {claim.Metadata.Name} has no volume, and spec.storage.storageClassName is "
                + $"{view.Spec.Storage?.StorageClassName ?? "not set"}. "
            : "";

    /// <summary>
    /// Where pods of a shard may share a host from now on, the old ones still have the old rule, and keep new ones off
    /// their hosts.
    /// </summary>
    static string AdviseOnAffinity(ClusterView view, ShardRoll shard, PodObservation pod) =>
        pod.StartProblem!.Message.Contains("existing pods anti-affinity", StringComparison.Ordinal)
        && shard.Outdated.FirstOrDefault(old => old.Server is { IsMaster: false }) is { } replica
            ? $"If only the old anti-affinity of {replica.Name} keeps it off a node, "
                + $"run kubectl delete pod {replica.Name} -n {view.Observation.Key.Namespace}. Otherwise: "
            : "";

    static Refusal RefuseWhilePaused(ShardRoll shard) => new(
        "UpdatePaused",
        $"pods of shard {shard.Shard} do not run. They are replaced ({shard.Reason}) when spec.update.paused is false");

    /// <summary>
    /// The shards that may get the wanted template now: all if it has started somewhere, else one at a time. A cluster
    /// that was never whole has nothing to lose, so all of it may try.
    /// </summary>
    static IEnumerable<ShardRoll> InTurn(ClusterView view, List<ShardRoll> stuck, bool isTrying)
    {
        var roll = RollState.Of(view);
        var started = stuck.Where(shard => roll.HasStarted(shard.Stamp));
        var untried = stuck
            .Where(shard => !isTrying && !roll.HasStarted(shard.Stamp))
            .OrderBy(shard => roll.HasStarted(shard.LiveStamp));
        return started.Concat(view.Observation.WasFormed ? untried.Take(1) : untried);
    }

    static IEnumerable<IStep> PlanShard(ClusterView view, ShardRoll shard)
    {
        if (!shard.IsTemplateCurrent)
        {
            return RollSteps.ChangeTemplate(view, shard).Steps;
        }

        if (!shard.IsTemplateObserved)
        {
            return [];
        }

        // Until the template has started one pod tries it. Another one may only be waiting for its restart after a
        // crash, which it would never get with a bad image.
        var mayTakeAll = !view.Observation.WasFormed
            || RollState.Of(view).HasStarted(shard.Stamp)
            || shard.Pods.Any(pod => shard.IsCurrent(pod) && !pod.NeverStarted);
        var stuck = shard.Pods.Where(pod => IsStuck(view, shard, pod)).OrderByDescending(pod => pod.NeverStarted);
        return (mayTakeAll ? stuck : stuck.Take(1)).Select(pod => RollSteps.Replace(view, shard, pod));
    }

    /// <summary>
    /// Replaces old replicas whose master runs a newer server by now. They cannot read its data and never will be in
    /// sync, and the cluster would wait for them for ever.
    /// </summary>
    static IEnumerable<IStep> ReplaceStranded(ClusterView view, ShardRoll shard)
    {
        if (shard.Outdated.Count == 0
            || !view.MastersAgree
            || view.MasterOf(shard.Shard) is not { } master
            || !shard.IsCurrent(master.Pod)
            || master.Version is not { } version)
        {
            return [];
        }

        var stranded = view.MembersOf(shard.Shard).Where(member => shard.Outdated.Contains(member.Pod)
            && !member.Pod.IsTerminating
            && member.Server.Myself.MasterId == master.Id
            && !member.Server.IsInSync
            && member.Version?.CanFollow(version) == false).ToList();
        return stranded.Count == 0 ? []
            : !shard.IsTemplateCurrent ? RollSteps.ChangeTemplate(view, shard).Steps
            : shard.IsTemplateObserved ? stranded.Select(member => RollSteps.Replace(view, shard, member.Pod))
            : [];
    }

    static TimeSpan? AgeOf(ClusterView view, PodObservation pod) =>
        view.Observation.At - pod.Pod.Metadata.CreationTimestamp;
}
