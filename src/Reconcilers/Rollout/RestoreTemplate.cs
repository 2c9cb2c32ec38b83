using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Rolls a StatefulSet back to its last working pod template, from its ControllerRevisions. The failure is recorded
/// first, so that no reconcile applies the failed template again after an operator crash.
/// </summary>
/// <param name="Desired">The StatefulSet to apply, apart from its template.</param>
/// <param name="Observed">Its observed metadata. A StatefulSet that has changed since is left alone.</param>
/// <param name="Working">The template to return to, possibly a stub. Its stamp identifies the revision.</param>
public sealed record RestoreTemplate(
    V1StatefulSet Desired,
    V1ObjectMeta Observed,
    V1PodTemplateSpec Working,
    FailedUpdate Failure) : IObjectStep
{
    public const string Reason = "rollback of a failed update";

    public StepLabel Label => new("roll-back-template", Observed.Name);

    public string Description => $"roll the pod template of StatefulSet {Set} back";

    ObjectReference Set => ObjectReference.Of(Observed);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            if (await FindTemplateAsync(api, cancellationToken) is not { } template)
            {
                return Refuse("Kubernetes has no revision with the last working template");
            }

            var patch = AnnotationChanges.Patch([FailedUpdate.Annotation.To(Failure)], Observed.ResourceVersion);
            var annotated = await Set.PatchAsync<V1StatefulSet>(api, patch, spec: null, cancellationToken);
            var metadata = Desired.Metadata.With(ShardAnnotations.UpdateReason.To(Reason)) with
            {
                Uid = Set.Uid,
                ResourceVersion = annotated.Metadata.ResourceVersion,
            };
            var restored = Desired with { Metadata = metadata, Spec = Desired.Spec! with { Template = template } };
            await new ObjectApplier(api).ApplyIfChangedAsync(restored, live: null, cancellationToken);
            var message = $"StatefulSet {Set} has its last working pod template again: {Failure.Cause.Message}";
            return StepOutcome.Done("UpdateRolledBack", message) with { IsWarning = true };
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            return StepOutcome.Skipped($"StatefulSet {Set} was changed meanwhile");
        }
        catch (KubernetesApiException e) when (e.IsInvalid || e is { IsForbidden: true, IsNamespaceTerminating: false })
        {
            return Refuse(e.Message);
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Apply(Desired with { Spec = Desired.Spec! with { Template = Working } });
        cluster.Objects.Annotate<V1StatefulSet>(Set.Name, FailedUpdate.Annotation.To(Failure));
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1StatefulSet>(Set.Name, "the pod template", Reason)];

    /// <summary>
    /// Finds the working template among the ControllerRevisions by its hash annotation. A pod's revision label is of no
    /// use, as it still names the original revision after an in-place resize.
    /// </summary>
    async Task<V1PodTemplateSpec?> FindTemplateAsync(IKubernetesApi api, CancellationToken token)
    {
        var cluster = Desired.Metadata.Labels![RedisClusterLabels.Cluster];
        var options = new ListOptions { LabelSelector = $"{RedisClusterLabels.Cluster}={cluster}", Limit = null };
        var revisions = await api.ListAsync<V1ControllerRevision>(Set.Namespace, options, token);
        var found = (
            from revision in revisions.Items
            where ClusterMetadata.ShardOf(revision.Metadata) == ClusterMetadata.ShardOf(Observed)
            let template = revision.Data?.Spec?.Template
            where PodTemplates.StampOf(template?.Metadata) == PodTemplates.StampOf(Working.Metadata)
            orderby revision.Revision descending
            select template).FirstOrDefault();

        // A revision stores the template as a patch. This marker is not a field of a pod template.
        found?.RawJson?.Remove("$patch");
        return found;
    }

    StepOutcome Refuse(string why) => StepOutcome.Refused(
        $"could not {Description}: {why}. Revert the change, and delete no pod of that StatefulSet until then",
        "RollbackFailed");
}
