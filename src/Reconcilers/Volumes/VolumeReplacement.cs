using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>A pod that is to be deleted together with its volume. The new pod syncs from the master.</summary>
/// <param name="Claim">The PVC; null for a pod without a volume.</param>
public sealed record VolumeReplacement(PodObservation Pod, V1PersistentVolumeClaim? Claim, DeletionCause Cause)
{
    /// <summary>The reason that users are shown when a replica is recreated on another node or zone.</summary>
    public const string MoveReason =
        "it is needed on another node, so that the cluster survives the loss of a node or a zone";

    /// <summary>
    /// How long to wait for a deleted Node, which may register again under its name after an upgrade.
    /// </summary>
    static readonly TimeSpan NodeReturnsWithin = TimeSpan.FromSeconds(30);

    /// <summary>The human-readable reason for the replacement.</summary>
    public string Reason => Cause switch
    {
        DeletionCause.Request => $"{PodAnnotations.Replace} on {Pod.Name}",
        DeletionCause.Deletion => $"PVC {Claim!.Metadata.Name} is being deleted",
        DeletionCause.Loss => $"no node is left that can mount PVC {Claim!.Metadata.Name}",
        DeletionCause.Move => MoveReason,
        DeletionCause.RoleMismatch => $"{Pod.Name} reports itself as a master, but is a replica",
        _ => "spec.storage has changed",
    };

    public DeletionVerdict Decide(ClusterView view) => ClaimDeletion.Decide(view, Claim, Pod, Cause);

    /// <summary>Returns the pending replacement of the pod and its volume; null if the pod keeps its volume.</summary>
    public static VolumeReplacement? Of(ClusterView view, PodObservation pod)
    {
        var claim = view.HasVolume(pod) ? view.Observation.ClaimOf(pod.Name) : null;
        return FindCause(view, pod, claim) is { } cause ? new(pod, claim, cause) : null;
    }

    static DeletionCause? FindCause(ClusterView view, PodObservation pod, V1PersistentVolumeClaim? claim) =>
        claim switch
        {
            _ when PodAnnotations.Replace.Read(pod.Pod) => DeletionCause.Request,
            null => null,
            { Metadata.DeletionTimestamp: not null } => DeletionCause.Deletion,
            _ when IsVolumeLost(view.Observation, pod) => DeletionCause.Loss,
            _ when VolumeChange.IsOutdated(view, pod.Shard, claim) => DeletionCause.Storage,
            _ => null,
        };

    /// <summary>
    /// Whether no Node is left that can mount the pod's volume. Unreachable and cordoned nodes still count as able to.
    /// For a zonal volume, the cluster autoscaler first gets time to add a node to that zone.
    /// </summary>
    static bool IsVolumeLost(ClusterObservation seen, PodObservation pod) =>
        pod.NodeName.Length == 0
        && seen.VolumeAffinities.GetValueOrDefault(pod.Name) is { Required: { } affinity, HasNoNodeSince: { } since }
        && seen.At - since > (IsZonal(affinity) ? SchedulingWait.Timeout : NodeReturnsWithin);

    /// <summary>Whether the affinity names no node, not even by a label such as topology.topolvm.io/node.</summary>
    static bool IsZonal(V1NodeSelector affinity) => affinity.NodeSelectorTerms.All(term =>
        term.MatchFields is null or [] && (term.MatchExpressions ?? []).All(one =>
            !one.Key.Contains("host", StringComparison.OrdinalIgnoreCase)
            && !one.Key.Contains("node", StringComparison.OrdinalIgnoreCase)));
}
