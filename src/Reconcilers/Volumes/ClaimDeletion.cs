using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Decides whether a server's PVC may be deleted. Every deletion goes through it, so that the operator never deletes
/// the last copy of a key (law 1), unless the retention policy or the user allows it.
/// </summary>
public static class ClaimDeletion
{
    /// <summary>
    /// The PVC annotation by which the user allows its deletion, even if it has keys its shard lacks.
    /// </summary>
    public static readonly Annotation<bool> Consent = new(
        "slotwise.dev/allow-deletion",
        StoredOn.Claim,
        Lasts.WithObject,
        new(text => text == "true", isGiven => isGiven ? "true" : null));

    /// <summary>Decides whether a PVC may be deleted for the given cause.</summary>
    /// <param name="claim">The PVC; null for a pod that keeps its keys only in memory.</param>
    /// <param name="pod">The pod that is deleted with the PVC; null if no pod uses the PVC any more.</param>
    public static DeletionVerdict Decide(
        ClusterView view, V1PersistentVolumeClaim? claim, PodObservation? pod, DeletionCause cause)
    {
        var needsConsent = claim is { Metadata.DeletionTimestamp: null } && !Consent.Read(claim);
        return cause switch
        {
            DeletionCause.Scaling => ByPolicy(view.Spec.Storage?.WhenScaled),
            DeletionCause.ClusterDeletion => ByPolicy(view.Spec.Storage?.WhenDeleted),
            not DeletionCause.Request when needsConsent && IsUserSupplied(view, claim!) => DeletionVerdict.UserSupplied,
            _ when pod is null => DeletionVerdict.Allowed,
            _ when SurvivingCopy.Find(view, pod) is null && !IsEmpty(view, claim, pod) =>
                DeletionVerdict.AwaitsOtherCopy,
            _ when needsConsent && MayHoldLostKeys(view, claim!, pod) => DeletionVerdict.MayHoldLostKeys,
            _ => DeletionVerdict.Allowed,
        };

        static DeletionVerdict ByPolicy(VolumeRetention? policy) =>
            policy == VolumeRetention.Delete ? DeletionVerdict.Allowed : DeletionVerdict.Retained;
    }

    /// <summary>Returns the refusal that asks the user to allow the deletion; null if consent would not help.</summary>
    public static Refusal? RequestConsent(DeletionVerdict verdict, VolumeReplacement replacement)
    {
        var why = verdict switch
        {
            DeletionVerdict.UserSupplied => "the operator did not create it",
            DeletionVerdict.MayHoldLostKeys => "it may hold keys that its shard has lost",
            _ => null,
        };
        return why is null ? null : new(
            "VolumeKept",
            $"{replacement.Reason}. The volume of {replacement.Pod.Name} is kept, as {why}. "
            + HowToConsent(replacement.Claim!.Metadata));
    }

    public static string HowToConsent(V1ObjectMeta claim) =>
        $"To allow its deletion, run: kubectl annotate pvc {claim.Name} -n {claim.NamespaceProperty} {Consent}=true";

    /// <summary>Whether the PVC is the operator's own, and no server has written to it.</summary>
    public static bool IsBlank(ClusterView view, V1PersistentVolumeClaim claim, PodObservation? pod)
    {
        var isFirstPodUnstarted = pod is { NeverStarted: true }
            && pod.Pod.Metadata.CreationTimestamp <= claim.Metadata.CreationTimestamp?.AddSeconds(1);
        return !IsUserSupplied(view, claim) && (IsUnbound(claim) || isFirstPodUnstarted);
    }

    /// <summary>
    /// Whether the user supplied the PVC. A StatefulSet's own PVCs name no data source, selector or volume, and are not
    /// older than the cluster.
    /// </summary>
    static bool IsUserSupplied(ClusterView view, V1PersistentVolumeClaim claim)
    {
        var hasSourceOrSelector =
            claim.Spec is { DataSource: not null } or { DataSourceRef: not null } or { Selector: not null };
        var predatesCluster = claim.Metadata.CreationTimestamp < view.Observation.Cluster.Metadata.CreationTimestamp;
        return hasSourceOrSelector || VolumeClaims.WasPreBound(claim) || (IsUnbound(claim) && predatesCluster);
    }

    static bool IsUnbound(V1PersistentVolumeClaim claim) =>
        claim is { Status.Phase: "Pending", Spec.VolumeName: null or "" };

    static bool IsEmpty(ClusterView view, V1PersistentVolumeClaim? claim, PodObservation pod)
    {
        var wasNeverWritten = pod.NeverStarted && (claim is null || IsUnbound(claim));
        return wasNeverWritten
            || (claim is not null && UnwritableVolumes.IsUnused(view, claim, pod))
            || (view.IsFormed && IsEmptyMaster(pod));
    }

    static bool IsEmptyMaster(PodObservation pod) =>
        pod.Server is { IsMaster: true, Slots.IsEmpty: true, HoldsKeys: false };

    /// <summary>
    /// Whether the PVC may still hold keys that the rest of its shard has lost. Any key loss in the cluster since the
    /// PVC's creation counts, as the <c>keys-lost</c> annotation lists the slots of only the last one. A server that is
    /// in sync or owns slots is exempt, as it has exactly the keys of its shard.
    /// </summary>
    static bool MayHoldLostKeys(ClusterView view, V1PersistentVolumeClaim claim, PodObservation pod)
    {
        var predatesLoss =
            KeyLossAnnotation.Of(view.Observation.CredentialsSecret)?.At > claim.Metadata.CreationTimestamp;
        var hasCurrentKeys = pod.Server is { IsInSync: true } or { IsMaster: true, Slots.IsEmpty: false };
        return predatesLoss && !hasCurrentKeys && !IsEmptyMaster(pod) && !IsBlank(view, claim, pod);
    }
}

public enum DeletionCause
{
    /// <summary>The user has requested the replacement of the PVC's pod.</summary>
    Request,

    /// <summary>Someone has deleted the PVC, so its volume would disappear when the pod terminates.</summary>
    Deletion,

    /// <summary>The volume was lost with its node or zone.</summary>
    Loss,

    /// <summary>A change of <c>spec.storage</c> needs a new volume. See <see cref="VolumeChange"/>.</summary>
    Storage,

    /// <summary>
    /// The replica must move to another node or zone for fault tolerance, and its volume cannot follow.
    /// </summary>
    Move,

    /// <summary>
    /// The server reports itself as a master although it is a replica, and must restart with an empty volume. See
    /// <c>RepairRoles</c>.
    /// </summary>
    RoleMismatch,

    /// <summary>The PVC's shard or replica was removed by scaling in.</summary>
    Scaling,

    /// <summary>The RedisCluster is deleted, and the garbage collector deletes the PVCs that it owns.</summary>
    ClusterDeletion,
}

public enum DeletionVerdict
{
    Allowed,

    /// <summary>The retention policy in <c>spec.storage</c> keeps the PVC.</summary>
    Retained,

    /// <summary>The PVC is kept until another pod is known to have its keys.</summary>
    AwaitsOtherCopy,

    /// <summary>The deletion needs the user's consent, because the user supplied the PVC.</summary>
    UserSupplied,

    /// <summary>The deletion needs the user's consent, because the PVC may hold keys that its shard has lost.</summary>
    MayHoldLostKeys,
}
