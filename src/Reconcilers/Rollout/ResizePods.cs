using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Gives running pods other memory and processor time without a restart. A pod that has them gets the stamp of the new
/// template. <see cref="ReplaceOutdatedPods"/> then changes the templates, and replaces the pods that are left.
/// </summary>
public static class ResizePods
{
    /// <summary>A kubelet needs a second or two.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>Another pod of the host may be shrinking right now.</summary>
    static readonly TimeSpan PatienceInTrouble = TimeSpan.FromSeconds(10);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(FindPossible(view).Select(pod => Plan(view, pod)));

    public static bool AreUnderWay(ClusterView view) => FindPossible(view).Any();

    /// <summary>Why a pod is replaced though only its resources change; null if none is.</summary>
    public static string? ExplainFallback(ClusterView view) => (
        from resize in FindAll(view)
        let why = resize.FindObstacle(view.Spec)
        where why is not null
        select $"{resize.Pod.Name} cannot be resized in place: {why}").FirstOrDefault();

    static IEnumerable<PodResize> FindPossible(ClusterView view) =>
        FindAll(view).Where(resize => resize.FindObstacle(view.Spec) is null);

    static RuleResult Plan(ClusterView view, PodResize resize)
    {
        var (pod, note) = (ObjectReference.Of(resize.Pod.Pod), resize.Note);
        if (note is not null && resize.HasArrived)
        {
            return RuleResult.Of([new EndResize(pod, note)]);
        }

        if (view.Observation.At - note?.Since > (resize.Trouble is null ? Patience : PatienceInTrouble))
        {
            var failure = resize.Trouble ?? $"it has not got its resources within {Patience.TotalSeconds} s";
            return RuleResult.Of([new EndResize(pod, note! with { Failure = failure })]);
        }

        var awaited = note is not null && resize.IsRequested ? "its kubelet" : FindAwaited(view, resize);
        return awaited is null
            ? RuleResult.Of([new ResizePod(pod, note ?? resize.Next, resize.Wanted)])
            : RuleResult.Of(new Wait("Updating", $"the resize of {pod} waits for {awaited}", view.IntervalAfter(
                TimeSpan.FromSeconds(5))) { IsLocal = true });
    }

    /// <summary>More harms no server. Less goes to one replica first (law 14), and after a lower maxmemory.</summary>
    static string? FindAwaited(ClusterView view, PodResize resize)
    {
        if (!resize.Shrinks || resize.Pod.Server is not { Info: var info })
        {
            return null;
        }

        var isProven = view.Members.Any(one => PodTemplates.StampOf(one.Pod.Pod.Metadata) == resize.Next.Wanted);
        var first = isProven ? resize : FindPossible(view).MinBy(one => (one.Note is null, one.Pod.Server?.IsMaster))!;
        return first.Pod != resize.Pod ? $"that of {first.Pod.Name}"
            : resize.Lowered("memory") is null ? null
            : info.MaxMemory == 0 || info.MaxMemory > ConfigState.Of(view).MaxMemory ? "a lower maxmemory"
            : info.IsAofBehind || info["rdb_bgsave_in_progress"] == "1" ? "the end of its server's fork"
            : null;
    }

    static List<PodResize> FindAll(ClusterView view) => view.GetOrDerive(nameof(ResizePods), view =>
    {
        var roll = RollState.Of(view);
        var due = (
            from shard in roll.Shards
            from pod in shard.Pods
            where pod is { IsRunning: true, IsTerminating: false }
            where !shard.IsCurrent(pod) || ResizeNote.Of(pod)?.Wanted is not null
            select (shard, pod)).ToList();
        return due.Count == 0 || !view.Observation.WasFormed || view.Spec.Update.Paused
            || InvalidSpec.Of(view).Count > 0 || RefuseLessMemory.Plan(view).Refusals.Count > 0
                ? []
                : due.Select(one => Find(view, roll, one.shard, one.pod)).OfType<PodResize>().ToList();
    });

    /// <summary>A pod keeps its scripts, as it does not start again.</summary>
    static PodResize? Find(ClusterView view, RollState roll, ShardRoll shard, PodObservation pod)
    {
        var (stamp, note) = (roll.Stamps.Of(pod.Pod.Metadata), ResizeNote.Of(pod));
        var former = (roll.Shards.FirstOrDefault(one => one.LiveStamp == stamp) ?? shard).Set.Spec!.Template;
        var next = new ResizeNote(StampWith(null), StampWith(view.Spec.Resources), view.Observation.At);
        return (stamp != next.Wanted || note?.Wanted is not null)
            && (note?.Basis == next.Basis || stamp == StampWith(PodTemplates.RedisOf(former)?.Resources))
                ? new(pod, next, former, shard.Pattern)
                : null;

        string StampWith(V1ResourceRequirements? resources) =>
            PodTemplates.WithScriptSet(roll.StampWith(shard, resources), PodTemplates.ScriptSetOf(pod.Pod.Metadata));
    }
}
