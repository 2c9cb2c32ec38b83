using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Tools.Replace;

/// <summary>The pod and PVC to delete, as they were when the command started.</summary>
/// <param name="Claim">Null for a pod without a volume.</param>
public sealed record ReplaceGoal(NamespacedName Cluster, PodObservation Pod, V1PersistentVolumeClaim? Claim)
{
    /// <exception cref="UserErrorException">That pod cannot be replaced.</exception>
    public static ReplaceGoal Of(ClusterView view, string podName)
    {
        var key = view.Observation.Key;
        var cluster = $"{key.Name} -n {key.Namespace}";
        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == podName || $"pod/{pod.Name}" == podName)
            ?? throw new UserErrorException(
                $"{key.Name} has no pod \"{podName}\": name one that slotwise status {cluster} lists");
        var claim = view.HasVolume(pod) ? view.Observation.ClaimOf(pod.Name) : null;
        var replacement = new VolumeReplacement(pod, claim, DeletionCause.Request);
        var isScaledAway = pod.Ordinal >= view.Spec.ServersPerShard || (pod.Shard >= view.Spec.Shards && pod.IsReady);
        var mayHoldKeys = claim is null || !UnwritableVolumes.IsUnused(view, claim, pod);
        var objection = view.Spec switch
        {
            { Paused: true } => $"{key.Name} is paused: set spec.paused to false first",
            { Update.Paused: true } when pod.IsReady => "updates are paused: set spec.update.paused to false first",
            _ when isScaledAway => $"{pod.Name} is being removed by scaling: wait for that",
            _ when mayHoldKeys && (view.LeaderOf(pod.Shard) is null || !view.ServedSlots.IsFull) =>
                $"{pod.Name} may have the last copy of keys that no master serves: see slotwise doctor {cluster}",
            { ReplicasPerShard: 0 } when mayHoldKeys =>
                $"{pod.Name} has the only copy of its keys: set spec.replicasPerShard to 1 first",
            _ when view.HasVolume(pod) && claim is null =>
                $"{pod.Name} has no PVC with the label {RedisClusterLabels.Cluster}={key.Name}: label its PVC first",
            _ => ClaimDeletion.RequestConsent(replacement.Decide(view), replacement)?.Message,
        };
        return objection is null ? new ReplaceGoal(key, pod, claim) : throw new UserErrorException(objection);
    }

    /// <summary>
    /// Returns the pod that the user asked to replace, or null if it is absent or replaced. A pod that was merely
    /// recreated on its old PVC, as by a drain, still counts as not replaced.
    /// </summary>
    public PodObservation? FindPending(ClusterView view) =>
        view.Observation.Pod(Pod.Shard, Pod.Ordinal) is { } pod
        && (Claim is null ? pod.Uid == Pod.Uid : view.Observation.ClaimOf(Pod.Name)?.Metadata.Uid == Claim.Metadata.Uid)
            ? pod
            : null;

    /// <summary>
    /// Returns the success message of <c>slotwise replace</c> once the new pod has its shard's keys, and null until
    /// then. A cluster that has never formed has no keys, and may need further pods replaced before it forms.
    /// </summary>
    public string? FindSuccess(ClusterView view) =>
        FindPending(view) is null
        && view.MembersOf(Pod.Shard).FirstOrDefault(member => member.Ordinal == Pod.Ordinal) is { } successor
        && (ServerHealth.IsReady(view, successor) || !view.Observation.WasFormed)
            ? $"{successor} runs on node {successor.Pod.NodeName}{(Claim is null ? "" : " with a new volume")}"
                + (view.Observation.WasFormed ? $", and has the keys of shard {Pod.Shard}." : ".")
            : null;
}
