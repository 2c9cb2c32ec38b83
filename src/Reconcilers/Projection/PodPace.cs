using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Projection;

/// <summary>How long the present pods of a cluster took, by their own timestamps. Each time is a median.</summary>
/// <param name="Start">From the creation of a pod until it was ready. That includes the copy of its data.</param>
/// <param name="End">
/// From a ready pod until the next one of its shard was created, where they were replaced in turn; else zero.
/// </param>
public sealed record PodPace(TimeSpan Start, TimeSpan End)
{
    /// <summary>Pods that were created further apart were not replaced for the same reason.</summary>
    static readonly TimeSpan LongestEnd = TimeSpan.FromMinutes(2);

    /// <summary>Null if no pod tells.</summary>
    public static PodPace? Of(ClusterObservation observation)
    {
        var pods = (
            from pod in observation.Pods
            let created = pod.Pod.Metadata.CreationTimestamp
            where !pod.HasRestarted && pod.ReadySince >= created
            orderby pod.Shard, created
            select (pod.Shard, Created: created!.Value, Ready: pod.ReadySince!.Value)).ToList();
        var ends =
            from pair in pods.Zip(pods.Skip(1))
            let gap = pair.Second.Created - pair.First.Ready
            where pair.First.Shard == pair.Second.Shard && gap >= TimeSpan.Zero && gap < LongestEnd
            select gap;
        return pods.Count == 0 ? null : new PodPace(Median(pods.Select(pod => pod.Ready - pod.Created)), Median(ends));
    }

    /// <summary>The lower one of two: a pod that was unready for a moment later on seems to have taken days.</summary>
    static TimeSpan Median(IEnumerable<TimeSpan> times) =>
        times.Order().ToList() is { Count: > 0 } sorted ? sorted[(sorted.Count - 1) / 2] : TimeSpan.Zero;
}
