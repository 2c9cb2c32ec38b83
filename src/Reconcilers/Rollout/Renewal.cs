using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>A pod that is to be given up together with its volume. Its successor copies the shard's master.</summary>
/// <param name="Claim">Null for a pod without a volume.</param>
public sealed record Renewal(PodObservation Pod, V1PersistentVolumeClaim? Claim, DeletionCause Cause)
{
    /// <summary>A host that is upgraded may register again under its name.</summary>
    static readonly TimeSpan HostReturnsWithin = TimeSpan.FromSeconds(30);

    /// <summary>Why, for people.</summary>
    public string Reason => Cause switch
    {
        DeletionCause.Request => $"{PodNotes.Replace} on {Pod.Name}",
        DeletionCause.Deletion => $"PVC {Claim!.Metadata.Name} is being deleted",
        DeletionCause.Loss => $"no node is left that can mount PVC {Claim!.Metadata.Name}",
        DeletionCause.Move => MoveReplicas.Reason,
        DeletionCause.RoleMismatch => $"{Pod.Name} takes itself for a master, but is a copy of another",
        _ => "spec.storage has changed",
    };

    public DeletionVerdict Decide(ClusterView view) => ClaimDeletion.Decide(view, Claim, Pod, Cause);

    /// <summary>Null for a pod that keeps its volume.</summary>
    public static Renewal? Of(ClusterView view, PodObservation pod)
    {
        var claim = view.HasVolume(pod) ? view.Observation.ClaimOf(pod.Name) : null;
        DeletionCause? cause = PodNotes.Replace.Read(pod.Pod) ? DeletionCause.Request
            : claim is null ? null
            : claim.Metadata.DeletionTimestamp is not null && (!pod.IsReady || MayActUnasked(view))
                ? DeletionCause.Deletion
            : IsLost(view.Observation, pod) ? DeletionCause.Loss
            : VolumeChange.IsOutdated(view, pod.Shard, claim) ? DeletionCause.Storage
            : null;
        return cause is null ? null : new(pod, claim, cause.Value);
    }

    /// <summary>Whether a pod was placed under this release. An upgrade alone restarts no pod (law 11).</summary>
    public static bool MayActUnasked(ClusterView view) =>
        view.Observation.Objects.StatefulSets.Any(ShardNotes.Placed.Read);

    /// <summary>
    /// Whether no Node can mount the pod's volume. One that is silent or cordoned still counts. An autoscaler gets its
    /// time to add a host to the volume's zone.
    /// </summary>
    static bool IsLost(ClusterObservation seen, PodObservation pod) =>
        pod.Host.Length == 0
        && seen.VolumePlaces.GetValueOrDefault(pod.Name) is { Required: { } hosts, HasNoHostSince: { } since }
        && seen.At - since > (IsZonal(hosts) ? NodeWait.Patience : HostReturnsWithin);

    /// <summary>Drivers of local disks name a host by labels of their own, such as topology.topolvm.io/node.</summary>
    static bool IsZonal(V1NodeSelector place) => place.NodeSelectorTerms.All(term =>
        term.MatchFields is null or [] && (term.MatchExpressions ?? []).All(one =>
            !one.Key.Contains("host", StringComparison.OrdinalIgnoreCase)
            && !one.Key.Contains("node", StringComparison.OrdinalIgnoreCase)));
}
