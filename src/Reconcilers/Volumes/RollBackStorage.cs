using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Records a <see cref="FailedStorageChange"/> if the first pod with a new storage class or size does not start. The
/// other rules then give that pod a volume of the previous kind, so its shard has a replica again.
/// </summary>
public static class RollBackStorage
{
    public static RuleResult Plan(ClusterView view)
    {
        var recorded = FailedStorageChange.Read(view.Observation.Cluster, view.Observation.Objects);
        if (view.Observation.At < recorded?.RetryAt)
        {
            return RuleResult.Refuse(recorded.Reason, recorded.Message);
        }

        if (view.ConfigMap is not { } map || InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        if (FindFailure(view, (recorded?.Attempts ?? 0) + 1) is { } failure)
        {
            return RuleResult.Of([new RecordFailedStorage(map.Metadata, failure)]);
        }

        return FailedStorageChange.Annotation.IsOn(map) && (recorded is null || HasNewVolume(view))
            ? RuleResult.Of([new RecordFailedStorage(map.Metadata, Failure: null)])
            : RuleResult.Nothing;
    }

    /// <summary>
    /// Whether the pod is the first to try a new storage class or size and is down because of it, so that rolling back
    /// the pod template would not help.
    /// </summary>
    internal static bool IsCanary(ClusterView view, ShardRollout shard, PodObservation pod) =>
        view.Spec.Storage is not null
        && pod is { Server: null, LacksVolume: false }
        && shard.VolumeReplacementOf(pod) is null
        && IsTestingNewStorage(view, shard)
        && view.MasterOf(shard.Shard) is { Pod: var master }
        && IsStorageToBlame(view, shard, pod, master);

    static bool IsTestingNewStorage(ClusterView view, ShardRollout shard) =>
        VolumeSettings.Former.IsOn(shard.Set)
        && shard.RecreateReason is null
        && VolumeChange.HasBegun(view, shard.Shard)
        && !HasNewVolume(view);

    static bool IsStorageToBlame(ClusterView view, ShardRollout shard, PodObservation pod, PodObservation master) =>
        view.Observation.ClaimOf(pod.Name)?.Status?.Phase != "Bound"
        || master.LacksVolume
        || PodTemplates.StampOf(master.Pod.Metadata) == PodTemplates.StampOf(pod.Pod.Metadata);

    /// <summary>
    /// Whether a shard has finished the storage change, or a server has ever run on a new volume. That server need not
    /// respond now: a rollback would delete volumes that may hold the only copy.
    /// </summary>
    static bool HasNewVolume(ClusterView view) => RolloutState.Of(view).Shards.Any(shard => shard.RecreateReason is null
        && (!VolumeChange.HasBegun(view, shard.Shard)
            || shard.Pods.Any(pod =>
                !pod.LacksVolume && shard.VolumeReplacementOf(pod) is null && shard.HasServed(pod))));

    /// <summary>
    /// Returns the storage settings to roll back to, with the size raised to that of the largest old volume. Otherwise
    /// volumes that were expanded meanwhile would count as too large, and be replaced.
    /// </summary>
    static VolumeSettings AtPresentSize(VolumeSettings former, ShardRollout shard) =>
        shard.VolumeReplacements.Max(replacement => VolumeClaims.RequestOf(replacement.Claim)) is var largest
        && largest > former.Size
            ? former with { Size = largest }
            : former;

    static FailedStorageChange? FindFailure(ClusterView view, int attempts) => (
        from shard in RolloutState.Of(view).Shards
        let former = VolumeSettings.Former.Read(shard.Set)
        where !view.Spec.Update.Paused && former is not null && former != VolumeSettings.Of(shard.Set)
        from pod in shard.Pods
        where IsCanary(view, shard, pod) && CanaryPodFailure.HasFailed(view, shard, pod)
        let retryAt = view.Observation.At + FailedUpdate.DelayAfter(attempts)
        let message = $"{CanaryPodFailure.Describe(shard, pod)}. {ReplaceStuckPods.AdviseOnClaim(view, pod)}"
            + $"The change of spec.storage is rolled back, and is retried at {Codecs.RoundedTime.Format(retryAt)}. "
            + "Correct the spec, or revert the change"
        let generation = view.Observation.Cluster.Metadata.Generation ?? 0
        let target = AtPresentSize(former, shard)
        select new FailedStorageChange(generation, attempts, retryAt, target, CanaryPodFailure.ReasonOf(pod), message))
        .FirstOrDefault();
}

/// <summary>Writes or removes the <see cref="FailedStorageChange"/>, unless the ConfigMap has changed.</summary>
public sealed record RecordFailedStorage(V1ObjectMeta ConfigMap, FailedStorageChange? Failure) : IObjectStep
{
    public StepLabel Label => new("record-failed-storage");

    public string Description => $"{(Failure is null ? "forget" : "roll back")} the failed change of spec.storage";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var metadata = AnnotationChanges.Patch([FailedStorageChange.Annotation.To(Failure)], ConfigMap.ResourceVersion);
        await ObjectReference.Of(ConfigMap).PatchAsync<V1ConfigMap>(api, metadata, spec: null, cancellationToken);
        return Failure is null
            ? new(StepResult.Done, Description)
            : StepOutcome.Done("UpdateRolledBack", Failure.Message) with { IsWarning = true };
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Annotate<V1ConfigMap>(ConfigMap.Name!, FailedStorageChange.Annotation.To(Failure));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
