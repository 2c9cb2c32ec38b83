using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Resizes the CPU and memory of running pods in place. A resized pod gets the new template's stamp, and its
/// StatefulSet is updated afterwards. <see cref="ReplaceOutdatedPods"/> replaces the pods that cannot be resized.
/// </summary>
public static class ResizePods
{
    /// <summary>How long an in-place pod resize may take. A kubelet normally needs a second or two.</summary>
    static readonly TimeSpan ResizeTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The timeout for a resize that the kubelet defers. Another pod on the node may be shrinking.</summary>
    static readonly TimeSpan DeferredResizeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long after an in-place resize of the first pod its server must still respond, for the new limits to count as
    /// safe for the other pods.
    /// </summary>
    static readonly TimeSpan CanaryPeriod = TimeSpan.FromSeconds(1.5);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
    [
        CheckQuotaFirst(view, RuleResult.Join([.. FindPossible(view).Select(pod => Plan(view, pod))])),
        .. FindResized(view).Take(1).Select(shard => RolloutSteps.ChangeTemplate(view, shard)),
    ]);

    public static bool AreUnderWay(ClusterView view) => FindPossible(view).Count > 0 || FindResized(view).Any();

    /// <summary>Explains why a CPU or memory change needs a new pod; null if all can be resized in place.</summary>
    public static string? ExplainFallback(ClusterView view) => (
        from resize in FindAll(view)
        let why = resize.FindObstacle()
        where why is not null
        select $"{resize.Pod.Name} cannot be resized in place: {why}").FirstOrDefault();

    /// <summary>
    /// Returns the pod resizes that can be done in place. Once any pod cannot be resized that way, no other pod's
    /// limits start to be lowered: the rolling update then tests the lower limits instead.
    /// </summary>
    static List<PodResize> FindPossible(ClusterView view) => view.GetOrCompute(nameof(FindPossible), view =>
    {
        var possible = FindAll(view).FindAll(resize => resize.FindObstacle() is null);
        var areAll = possible.Count == FindAll(view).Count;
        return possible.FindAll(resize => areAll || !resize.Shrinks || resize.Annotation is not null);
    });

    /// <summary>
    /// Returns the shards whose pods were resized in place but whose StatefulSet still has the old template. These are
    /// updated even in an unhealthy cluster, as <c>maxmemory</c> is not raised until they are.
    /// </summary>
    static IEnumerable<ShardRollout> FindResized(ClusterView view) => RolloutState.Of(view).Shards.Where(shard =>
        shard.LiveStamp != shard.Stamp && !view.Spec.Update.Paused && shard is { Outdated: [], Pods: [_, ..] }
        && shard.Pods.All(pod => pod.IsRunning && ResizeAnnotation.Of(pod) is not null));

    /// <summary>
    /// When an in-place resize to larger pods begins, limits the plan to one pod. That step first checks that the
    /// ResourceQuota allows all pods to grow.
    /// </summary>
    static RuleResult CheckQuotaFirst(ClusterView view, RuleResult plan)
    {
        var all = FindAll(view);
        if (plan.Steps is not [ResizePod first, ..] || !all.Exists(one => one.Grows)
            || all.Exists(one => one.Annotation is not null) || HasStamp(view, first.Annotation.TargetStamp))
        {
            return plan;
        }

        var shard = RolloutState.Of(view).Shards.First(one => one.Pods.Any(pod => pod.Name == first.Pod.Name));
        var successors = new PodAdmissionCheck(ObjectReference.Of(shard.Set), first.Pod.Name)
        {
            Template = shard.Template,
            PodsForQuota = [.. all.Select(one => one.Pod.Name)],
        };
        return plan with { Steps = [first with { Successors = successors }] };
    }

    static RuleResult Plan(ClusterView view, PodResize resize)
    {
        var (pod, annotation) = (ObjectReference.Of(resize.Pod.Pod), resize.Annotation);
        var age = view.Observation.At - annotation?.Since;
        var hasPassed = IsProven(view, resize)
            || (age >= CanaryPeriod && resize.Pod.Server is not null)
            || age > ResizeTimeout;
        if (annotation is not null && resize.IsApplied && hasPassed)
        {
            return RuleResult.Of([new FinishResize(pod, annotation with { Failure = null })]);
        }

        if (age > (resize.KubeletProblem is null ? ResizeTimeout : DeferredResizeTimeout))
        {
            var failure = resize.KubeletProblem
                ?? $"it has not got its resources within {ResizeTimeout.TotalSeconds} s";
            return RuleResult.Of([new FinishResize(pod, annotation! with { Failure = failure })]);
        }

        var awaited = annotation is not null && resize.IsRequested ? "its kubelet" : FindBlocker(view, resize);
        var soon = view.IntervalAfter(CanaryPeriod + (age ?? CanaryPeriod));
        return awaited is null
            ? RuleResult.Of([new ResizePod(pod, annotation ?? resize.NewAnnotation, resize.Wanted)])
            : RuleResult.Of(new Wait("Updating", $"the resize of {pod} waits for {awaited}", soon) { IsLocal = true });
    }

    static bool IsProven(ClusterView view, PodResize resize) =>
        !FindPossible(view).Exists(one => one.NeedsCanary) || HasStamp(view, resize.NewAnnotation.TargetStamp);

    static bool HasStamp(ClusterView view, string? stamp) =>
        view.Members.Any(one => PodTemplates.StampOf(one.Pod.Pod.Metadata) == stamp);

    /// <summary>
    /// Returns why a pod may not shrink in place yet, or null: the new limits must first work on one canary pod
    /// (law 14), maxmemory must be lowered, or a fork must finish.
    /// </summary>
    static string? FindBlocker(ClusterView view, PodResize resize)
    {
        if (!resize.Shrinks || resize.Pod.Server is not { Info: var info })
        {
            return null;
        }

        var first = IsProven(view, resize) ? resize.Pod
            : view.Observation.Pods.FirstOrDefault(pod =>
                    PodTemplates.StampOf(pod.Pod.Metadata) == resize.NewAnnotation.TargetStamp)
                ?? FindPossible(view).MinBy(one => (one.Annotation is null, one.Pod.Server?.IsMaster))!.Pod;
        return first != resize.Pod ? $"the server of {first.Name}"
            : resize.LoweredLimit("memory") is null ? null
            : ConfigState.Of(view) is var config
                && (config.IgnoresSpecLimit || info.MaxMemory == 0 || info.MaxMemory > config.MaxMemory)
                ? "a lower maxmemory"
            : info["aof_rewrite_in_progress"] == "1" || info["rdb_bgsave_in_progress"] == "1" ? "its server's fork"
            : null;
    }

    static List<PodResize> FindAll(ClusterView view) => view.GetOrCompute(nameof(ResizePods), view =>
    {
        var rollout = RolloutState.Of(view);
        var due = (
            from shard in rollout.Shards
            from pod in shard.Pods
            where !pod.IsTerminating && ((pod.IsRunning && !shard.IsCurrent(pod)) || IsResizeRecorded(pod))
            select (shard, pod)).ToList();
        return due.Count == 0 || !view.Observation.WasFormed || view.Spec.Update.Paused
            || InvalidSpec.Of(view).Count > 0 || RefuseLessMemory.Plan(view).Refusals.Count > 0
            || FailedUpdate.Of(view) is not null
                ? []
                : due.Select(one => Find(view, rollout, one.shard, one.pod)).OfType<PodResize>().ToList();
    });

    static bool IsResizeRecorded(PodObservation pod) => ResizeAnnotation.Of(pod)?.TargetStamp is not null;

    /// <summary>
    /// Returns the in-place resize that brings a pod up to date; null if more than its resources differ. Newer pod
    /// scripts do not count as a difference: the pod keeps its own.
    /// </summary>
    static PodResize? Find(ClusterView view, RolloutState rollout, ShardRollout shard, PodObservation pod)
    {
        var (stamp, annotation) = (PodTemplates.StampOf(pod.Pod.Metadata), ResizeAnnotation.Of(pod));
        var former = DiskRequest.Without(
            (rollout.FindWithTemplate(stamp) ?? shard).Set.Spec!.Template, shard.SharedTemplate);
        var next = new ResizeAnnotation(
            StampWith(null), StampWith(view.Spec.Resources), view.Observation.At, pod.Restarts);
        return ((stamp != next.TargetStamp && !DiskRequest.IsLimitTooLow(pod.Pod, view.Spec)) || IsResizeRecorded(pod))
            && (annotation?.BaseStamp == next.BaseStamp || stamp == StampWith(PodTemplates.RedisOf(former)?.Resources))
                ? new(pod, next, former, shard.SharedTemplate)
                : null;

        string StampWith(V1ResourceRequirements? resources) =>
            PodTemplates.WithScriptSet(rollout.StampWith(shard, resources), PodTemplates.ScriptSetOf(pod.Pod.Metadata));
    }
}
