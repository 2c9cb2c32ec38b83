using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// Delivers new settings to the gateway's pods within seconds, by annotating them. A kubelet updates a pod's mounted
/// files once a minute, or at once when the pod changes.
/// </summary>
static class RefreshGateways
{
    /// <summary>
    /// How long until a gateway pod with outdated settings is annotated again to refresh its mounted Secret. The
    /// kubelet may still have had the old Secret the last time.
    /// </summary>
    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(3);

    public static IEnumerable<IStep> Plan(ClusterObservation seen) =>
        from pod in seen.Gateway.Pods
        where seen.Published is { } published && pod.Status?.Phase == "Running" && IsDue(seen, published, pod)
        let what = $"refresh the files of {pod.Metadata.Name}"
        select new AnnotatePod(
            ObjectReference.Of(pod),
            FileSyncRequest.Files.To(new(seen.Published!.Stamp, seen.At)),
            what,
            new(StepResult.Done, what));

    /// <summary>
    /// Whether to annotate a gateway pod so that its kubelet refreshes the mounted settings: repeatedly for a while if
    /// the pod still reports old settings, but only once if it is unready or unresponsive.
    /// </summary>
    static bool IsDue(ClusterObservation seen, PublishedRoutes published, V1Pod pod)
    {
        var refreshedAt = published.SyncRequestedAt(pod);
        return !seen.Gateway.ReadyPods.Contains(pod)
            ? refreshedAt is null
            : seen.Gateway.CheckOf(published.ProbeFor(pod)) switch
            {
                { Result: RouteResult.UnexpectedReply, IsPersistent: false } => !(refreshedAt + RetryDelay > seen.At),
                { Result: RouteResult.UnexpectedReply or RouteResult.NoReply } => refreshedAt is null,
                _ => false,
            };
    }
}
