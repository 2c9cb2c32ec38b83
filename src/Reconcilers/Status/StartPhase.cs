using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Summarizes the waits of a normal start as one phase in status messages. Every new pod refuses connections and fails
/// its probe for some seconds, so such causes are shown only once a wait is unusual. It affects no decision.
/// </summary>
/// <param name="Causes">The messages of the unusual waits, which the phase does not cover.</param>
/// <param name="Phase">A summary such as "starting 3 pods"; null if no normal start is in progress.</param>
public sealed record StartPhase(IReadOnlyList<string> Causes, string? Phase)
{
    public IEnumerable<string> Messages => Phase is null ? Causes : Causes.Append(Phase);

    public static StartPhase Of(ClusterView view, IReadOnlyList<Wait> waits)
    {
        var seen = view.Observation;
        var isNew = !seen.WasFormed && UsualStart.Covers(seen.At - seen.Cluster.Metadata.CreationTimestamp);
        var isJoining = (isNew || seen.Pods.Any(pod => StartsAsUsual(view, pod)))
            && seen.Pods.All(pod => pod.Server is { Cluster.IsOk: true } || StartsAsUsual(view, pod));
        var byUsual = waits.ToLookup(wait => IsUsual(wait.Cause ?? wait));
        var phase = isNew && seen.Pods.Count == 0 && !waits.Any(wait => wait.Pod is not null)
            ? "creating objects"
            : Name(view, [.. byUsual[true].Select(wait => wait.Cause ?? wait)]);
        return new([.. byUsual[false].Select(wait => wait.Message)], phase);

        bool IsUsual(Wait wait) => wait.Pod is { } pod
            ? StartsAsUsual(view, pod.Shard, pod.Ordinal)
            : isJoining && wait.Reason is "Meeting" or "Agreeing" or "Starting" or "AwaitingService";
    }

    static string? Name(ClusterView view, List<Wait> usual)
    {
        var silent = usual.Select(wait => wait.Pod).Distinct().Count(place =>
            place is { } pod && view.Observation.Pod(pod.Shard, pod.Ordinal)?.Server is null);
        return silent > 0 ? $"starting {Plural.Of(silent, "pod")}"
            : usual.Exists(wait => wait.Pod is null) ? "joining the cluster"
            : usual.Exists(wait => wait.Reason == "Synchronizing") ? "copying to replicas"
            : usual.Count > 0 ? "checking readiness"
            : null;
    }

    static bool StartsAsUsual(ClusterView view, int shard, int ordinal) =>
        view.Observation.Pod(shard, ordinal) is { } pod
            ? StartsAsUsual(view, pod)
            : UsualStart.Covers(view.Observation.At
                - (view.StatefulSet(shard)?.Metadata ?? view.Observation.Cluster.Metadata).CreationTimestamp);

    static bool StartsAsUsual(ClusterView view, PodObservation pod) =>
        UsualStart.Covers(view.Observation.At - pod.Pod.Metadata.CreationTimestamp)
        && pod is { IsTerminating: false, HasRestarted: false, HasEnded: false }
        && view.Observation.FindNode(pod.NodeName) is not { IsReady: false }
        && !UnreadyPods.FaultsOf(pod).Any()
        && (pod.StartProblem is null
            ? pod.Server is not null || (pod.IsStarting && !HasServed(view, pod))
            : UsualStart.AwaitsVolume(pod));

    static bool HasServed(ClusterView view, PodObservation pod) =>
        pod.IsReady || view.MemberAnnotations.Any(recorded => recorded.PodUid == pod.Uid);
}
