using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Condenses what a reconcile waits for during normal pod starts into one status phrase. Every new pod refuses
/// connections and fails its probe for some seconds, so such details are shown only once a wait is unusual. It affects
/// no decision.
/// </summary>
/// <param name="Causes">The messages of the unusual waits, which the phase does not cover.</param>
/// <param name="Phase">A summary such as "starting 3 pods"; null if no normal start is in progress.</param>
public sealed record StartPhase(IReadOnlyList<string> Causes, string? Phase)
{
    public IEnumerable<string> Messages => Phase is null ? Causes : Causes.Append(Phase);

    public static StartPhase Of(ClusterView view, IReadOnlyList<Wait> waits)
    {
        var seen = view.Observation;
        var isNew = !seen.WasFormed && NormalStartup.IsRecent(seen.At - seen.Cluster.Metadata.CreationTimestamp);
        var isJoining = (isNew || seen.Pods.Any(pod => StartsNormally(view, pod)))
            && seen.Pods.All(pod => pod.Server is { Cluster.IsOk: true } || StartsNormally(view, pod));
        var byNormal = waits.ToLookup(wait => IsNormal(wait.Cause ?? wait));
        var phase = isNew && seen.Pods.Count == 0 && !waits.Any(wait => wait.Pod is not null)
            ? "creating objects"
            : DescribePhase(view, [.. byNormal[true].Select(wait => wait.Cause ?? wait)]);
        return new([.. byNormal[false].Select(wait => wait.Message)], phase);

        bool IsNormal(Wait wait) => wait.Pod is { } pod
            ? StartsNormally(view, pod.Shard, pod.Ordinal)
            : isJoining && wait.Reason is "Meeting" or "Agreeing" or "Starting" or "AwaitingService";
    }

    static string? DescribePhase(ClusterView view, List<Wait> normal)
    {
        var unresponsive = normal.Select(wait => wait.Pod).Distinct().Count(place =>
            place is { } pod && view.Observation.Pod(pod.Shard, pod.Ordinal)?.Server is null);
        return unresponsive > 0 ? $"starting {Plural.Of(unresponsive, "pod")}"
            : normal.Exists(wait => wait.Pod is null) ? "joining the cluster"
            : normal.Exists(wait => wait.Reason == "Synchronizing") ? "copying to replicas"
            : normal.Count > 0 ? "checking readiness"
            : null;
    }

    static bool StartsNormally(ClusterView view, int shard, int ordinal) =>
        view.Observation.Pod(shard, ordinal) is { } pod
            ? StartsNormally(view, pod)
            : NormalStartup.IsRecent(view.Observation.At
                - (view.StatefulSet(shard)?.Metadata ?? view.Observation.Cluster.Metadata).CreationTimestamp);

    static bool StartsNormally(ClusterView view, PodObservation pod) =>
        NormalStartup.IsRecent(view.Observation.At - pod.Pod.Metadata.CreationTimestamp)
        && pod is { IsTerminating: false, HasRestarted: false, HasExited: false }
        && view.Observation.FindNode(pod.NodeName) is not { IsReady: false }
        && !UnreadyPods.FaultsOf(pod).Any()
        && (pod.StartProblem is null
            ? pod.Server is not null || (pod.IsStarting && !HasServed(view, pod))
            : NormalStartup.AwaitsVolume(pod));

    static bool HasServed(ClusterView view, PodObservation pod) =>
        pod.IsReady || view.MemberAnnotations.Any(recorded => recorded.PodUid == pod.Uid);
}
