using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Recreates StatefulSets whose claim template lacks what their PVCs got in place: a larger size, or labels. The
/// template is immutable, so the StatefulSet is deleted with orphan propagation and created again, while its pods keep
/// running. This is done one at a time, as a StatefulSet cannot be annotated while it is gone.
/// </summary>
public static class RecreateStatefulSets
{
    /// <summary>The requeue delay in case the watch event for the old StatefulSet's deletion is lost.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Begins to recreate the next StatefulSet whose claim template has an outdated size or metadata. It is called only
    /// when the cluster has no other change in progress.
    /// </summary>
    public static RuleResult Plan(ClusterView view) => (
        from shard in RolloutState.Of(view).Shards
        where view is { Spec.Storage: not null, IsFormed: true } && !shard.NeedsUpdate
        where VolumeClaims.TemplateOf(shard.Set) is { } template
            && (VolumeClaims.RequestOf(template) < view.Spec.Storage!.Size
                || CommonMetadata.PatchFor(template, view.Spec) is not null)
        select ReplaceStatefulSet.Plan(view, shard)).FirstOrDefault(RuleResult.Nothing);

    /// <summary>
    /// Finishes what <see cref="ReplaceStatefulSet"/> began: creates the StatefulSet from its saved copy, restores its
    /// annotations, and then removes the copy. This order lets a reconcile resume after a crash at any write.
    /// </summary>
    public static RuleResult Finish(ClusterView view) => RuleResult.Join(
        from holder in SavedStatefulSet.HoldersIn(view.Observation)
        let saved = SavedStatefulSet.All(view.Observation).FirstOrDefault(saved => saved.Holder == holder)
        select (saved is null ? null : Finish(view, saved))
            ?? RuleResult.Of([new RemoveSavedStatefulSet(holder, Set: null)]));

    /// <summary>Returns the next step or wait to recreate a StatefulSet from its saved copy; null when done.</summary>
    static RuleResult? Finish(ClusterView view, SavedStatefulSet saved)
    {
        var wait = RuleResult.Of(
            new Wait(ReplaceStatefulSet.Reason, ReplaceStatefulSet.Describe(saved.Set), RequeueDelay));
        switch (ClusterMetadata.ShardOf(saved.Set.Metadata) is { } shard ? view.StatefulSet(shard) : null)
        {
            case null:
                var creation = new ApplyObject<V1StatefulSet>(saved.Desired, view.Observation.Cluster.Metadata.Uid!)
                {
                    Disk = DiskRequest.OfServer(view.Spec),
                };
                return wait with { Steps = [creation] };

            case { Metadata.DeletionTimestamp: not null }:
                return wait;

            // The StatefulSet to be recreated was never deleted, so drop its saved copy. A retry saves a new one.
            case var live when live.Metadata.Uid == saved.Set.Metadata.Uid:
                return RuleResult.Of([new RemoveSavedStatefulSet(saved.Holder, ObjectReference.Of(live))]);

            case var live when saved.FindMissingAnnotations(live) is { Count: > 0 } annotations:
                var purpose = $"restore the annotations of StatefulSet {live.Metadata.Name}";
                return wait with { Steps = [new ChangeStatefulSet(ObjectReference.Of(live), annotations, purpose)] };

            default:
                return null;
        }
    }
}

/// <summary>Removes the saved copy of a StatefulSet, unless another one has been saved meanwhile.</summary>
/// <param name="Holder">The ConfigMap or PVC whose annotation holds the copy.</param>
/// <param name="Set">If set, the undeleted StatefulSet, which an uncached read must confirm still exists.</param>
public sealed record RemoveSavedStatefulSet(IKubernetesObject Holder, ObjectReference? Set) : IObjectStep, IQuietRepair
{
    public StepLabel Label => new("forget-saved-statefulset", Set?.Name);

    public string Description => $"remove the saved StatefulSet from {Holder.Kind} {Holder.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        if (Set is not null)
        {
            var metadata = new V1ObjectMeta { Name = Set.Name, NamespaceProperty = Set.Namespace };
            var live = await LiveObjects.FindAsync<V1StatefulSet>(api, metadata, cancellationToken);
            if (live?.Metadata is not { DeletionTimestamp: null } found || found.Uid != Set.Uid)
            {
                return StepOutcome.Skipped($"StatefulSet {Set} is gone by now");
            }
        }

        var removal = AnnotationChanges.Patch([SavedStatefulSet.Annotation.Removal], Holder.Metadata.ResourceVersion);
        var holder = ObjectReference.Of(Holder);
        Task removing = Holder is V1ConfigMap
            ? holder.PatchAsync<V1ConfigMap>(api, removal, spec: null, cancellationToken)
            : holder.PatchAsync<V1PersistentVolumeClaim>(api, removal, spec: null, cancellationToken);
        await removing;
        return new StepOutcome(StepResult.Done, Description);
    }
}
