using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Decides every deletion of a server's PVC (law 1).</summary>
public static class ClaimDeletion
{
    /// <summary>The user accepts that the PVC is deleted, whatever it holds that its shard lacks.</summary>
    public static readonly Annotation<bool> Consent = new(
        "slotwise.dev/allow-deletion",
        Carrier.Claim,
        Lasts.WithObject,
        new(text => text == "true", isGiven => isGiven ? "true" : null));

    /// <param name="view">What was observed.</param>
    /// <param name="claim">The PVC; null for a pod that keeps its keys in memory alone.</param>
    /// <param name="pod">The pod that goes with the PVC; null if no pod uses it any more.</param>
    /// <param name="cause">Why it should go.</param>
    public static DeletionVerdict Decide(
        ClusterView view, V1PersistentVolumeClaim? claim, PodObservation? pod, DeletionCause cause)
    {
        var needsConsent = claim is { Metadata.DeletionTimestamp: null } && !Consent.Read(claim);
        return cause switch
        {
            DeletionCause.Scaling => ByPolicy(view.Spec.Storage?.WhenScaled),
            DeletionCause.ClusterDeletion => ByPolicy(view.Spec.Storage?.WhenDeleted),
            not DeletionCause.Request when needsConsent && IsSupplied(view, claim!) => DeletionVerdict.Supplied,
            _ when pod is null => DeletionVerdict.Allowed,
            _ when OtherCopy.Find(view, pod) is null && !IsEmpty(view, claim, pod) => DeletionVerdict.AwaitsCopy,
            _ when needsConsent && MayHoldLostKeys(view, claim!, pod) => DeletionVerdict.MayHoldLostKeys,
            _ => DeletionVerdict.Allowed,
        };

        static DeletionVerdict ByPolicy(VolumeRetention? policy) =>
            policy == VolumeRetention.Delete ? DeletionVerdict.Allowed : DeletionVerdict.Retained;
    }

    /// <summary>The request for consent; null for a verdict that no consent changes.</summary>
    public static Refusal? AskConsent(DeletionVerdict verdict, Renewal renewal)
    {
        var why = verdict switch
        {
            DeletionVerdict.Supplied => "the operator did not create it",
            DeletionVerdict.MayHoldLostKeys => "it may hold keys that its shard has lost",
            _ => null,
        };
        return why is null ? null : new(
            "VolumeKept",
            $"{renewal.Reason}. The volume of {renewal.Pod.Name} is kept, as {why}. To allow its deletion, run: "
            + $"kubectl annotate pvc {renewal.Claim!.Metadata.Name} -n {renewal.Claim.Metadata.NamespaceProperty} "
            + $"{Consent}=true");
    }

    /// <summary>Whether the PVC is the operator's own, and no server has written to it.</summary>
    public static bool IsBlank(ClusterView view, V1PersistentVolumeClaim claim, PodObservation? pod) =>
        !IsSupplied(view, claim) && (IsUnbound(claim) || (pod is { NeverStarted: true }
            && pod.Pod.Metadata.CreationTimestamp <= claim.Metadata.CreationTimestamp?.AddSeconds(1)));

    /// <summary>A StatefulSet names no source and no volume, and creates no PVC before its cluster exists.</summary>
    static bool IsSupplied(ClusterView view, V1PersistentVolumeClaim claim) =>
        claim.Spec is { DataSource: not null } or { DataSourceRef: not null } or { Selector: not null }
        || VolumeClaims.NamedItsVolume(claim)
        || (IsUnbound(claim) && claim.Metadata.CreationTimestamp < view.Observation.Cluster.Metadata.CreationTimestamp);

    static bool IsUnbound(V1PersistentVolumeClaim claim) =>
        claim is { Status.Phase: "Pending", Spec.VolumeName: null or "" };

    static bool IsEmpty(ClusterView view, V1PersistentVolumeClaim? claim, PodObservation pod) =>
        (pod.NeverStarted && (claim is null || IsUnbound(claim))) || (view.IsFormed && IsEmptyMaster(pod));

    static bool IsEmptyMaster(PodObservation pod) =>
        pod.Server is { IsMaster: true, Slots.IsEmpty: true, HoldsKeys: false };

    /// <summary>
    /// The annotation has only the slots of the last loss, so any loss in the volume's time counts. A server that is in
    /// sync or owns slots has exactly the keys of its shard.
    /// </summary>
    static bool MayHoldLostKeys(ClusterView view, V1PersistentVolumeClaim claim, PodObservation pod) =>
        LossNote.Of(view.Observation.CredentialsSecret)?.At > claim.Metadata.CreationTimestamp
        && pod.Server is not ({ IsInSync: true } or { IsMaster: true, Slots.IsEmpty: false })
        && !IsEmptyMaster(pod)
        && !IsBlank(view, claim, pod);
}

public enum DeletionCause
{
    /// <summary>The user has asked for the replacement of its pod.</summary>
    Request,

    /// <summary>The claim was deleted, and its volume would end with the pod.</summary>
    Deletion,

    /// <summary>The volume has gone with its host or its zone.</summary>
    Loss,

    /// <summary>See <see cref="VolumeChange"/>.</summary>
    Storage,

    /// <summary>Its replica should run where the volume cannot be mounted.</summary>
    Move,

    /// <summary>See <see cref="RepairRoles"/>.</summary>
    RoleMismatch,

    /// <summary>Its shard or replica was removed.</summary>
    Scaling,

    /// <summary>The garbage collector deletes it with the cluster that owns it.</summary>
    ClusterDeletion,
}

public enum DeletionVerdict
{
    Allowed,

    /// <summary>The retention policy in the spec keeps it.</summary>
    Retained,

    /// <summary>No other pod is known to have its keys yet.</summary>
    AwaitsCopy,

    /// <summary>It needs the user's consent, as the user has supplied it.</summary>
    Supplied,

    /// <summary>It needs the user's consent, as it may hold keys that its shard has lost.</summary>
    MayHoldLostKeys,
}
