using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Projection;

/// <summary>The median times that a cluster's current pods took to start and stop, from their timestamps.</summary>
/// <param name="Start">The time from a pod's creation until it was ready, including its full sync.</param>
/// <param name="Stop">
/// In a rolling update, the time from one ready pod to the creation of its shard's next pod; otherwise zero.
/// </param>
public sealed record PodTimings(TimeSpan Start, TimeSpan Stop)
{
    /// <summary>
    /// The longest gap from one pod becoming ready to the creation of its shard's next pod that counts as the time to
    /// stop a pod. A longer gap means that they were not part of the same rolling update.
    /// </summary>
    static readonly TimeSpan LongestStop = TimeSpan.FromMinutes(2);

    /// <summary>Measures how long a cluster's pods take to start and stop; null without usable timestamps.</summary>
    public static PodTimings? Of(ClusterObservation observation)
    {
        var pods = (
            from pod in observation.Pods
            let created = pod.Pod.Metadata.CreationTimestamp
            where !pod.HasRestarted && pod.ReadySince >= created
            orderby pod.Shard, created
            select (pod.Shard, Created: created!.Value, Ready: pod.ReadySince!.Value)).ToList();
        var stops =
            from pair in pods.Zip(pods.Skip(1))
            let gap = pair.Second.Created - pair.First.Ready
            where pair.First.Shard == pair.Second.Shard && gap >= TimeSpan.Zero && gap < LongestStop
            select gap;
        return pods.Count == 0
            ? null
            : new PodTimings(Median(pods.Select(pod => pod.Ready - pod.Created)), Median(stops));
    }

    /// <summary>Returns the lower median, as a pod that was briefly unready later seems to have taken days.</summary>
    static TimeSpan Median(IEnumerable<TimeSpan> times) =>
        times.Order().ToList() is { Count: > 0 } sorted ? sorted[(sorted.Count - 1) / 2] : TimeSpan.Zero;
}
