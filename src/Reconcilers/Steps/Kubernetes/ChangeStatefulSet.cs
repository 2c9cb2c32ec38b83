using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Changes annotations of a StatefulSet and, if asked to, the number of its pods in the same write. Its pod template
/// stays as it is, so no pod is replaced.
/// </summary>
/// <param name="Set">The StatefulSet. A later one of the same name is left alone.</param>
/// <param name="Annotations">The annotations to set or remove.</param>
public sealed record ChangeStatefulSet(
    ObjectReference Set,
    IReadOnlyList<AnnotationChange> Annotations,
    string Description) : IObjectStep
{
    /// <summary>The new number of pods; null leaves it unchanged.</summary>
    public int? Replicas { get; init; }

    /// <summary>If set, the patch applies only while the StatefulSet still has this resource version.</summary>
    public string? ResourceVersion { get; init; }

    /// <summary>The reason of the Kubernetes event that reports the change; null for no event.</summary>
    public string? Event { get; init; }

    /// <summary>The outcome to report on success, instead of one built from the description and the event.</summary>
    public StepOutcome? Outcome { get; init; }

    /// <summary>Whether the changed annotations concern the whole cluster, so that log entries name no shard.</summary>
    public bool IsClusterWide { get; init; }

    public int Stage { get; init; } = Stages.Objects;

    public StepLabel Label => new("change-statefulset", IsClusterWide ? [] : [Set.Name]);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var metadata = AnnotationChanges.Patch(Annotations, ResourceVersion);
        try
        {
            var spec = Replicas is { } replicas ? new JsonObject { ["replicas"] = replicas } : null;
            var changed = await Set.PatchAsync<V1StatefulSet>(api, metadata, spec, cancellationToken);
            return changed.Metadata.DeletionTimestamp is null
                ? Outcome ?? new StepOutcome(StepResult.Done, Description, Event)
                : StepOutcome.Skipped($"StatefulSet {Set} is being deleted, and its annotations with it");
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.ToOutcome(e, Description);
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Annotate<V1StatefulSet>(Set.Name, Annotations);
        cluster.Objects.Change<V1StatefulSet>(Set.Name, set =>
            set with { Spec = set.Spec! with { Replicas = Replicas ?? set.Spec.Replicas } });
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        if (Replicas is { } after)
        {
            var set = view.Observation.Objects.StatefulSets.First(set => set.Metadata.Name == Set.Name);
            var before = set.Spec!.Replicas ?? 1;
            var action = this.AsChange<V1StatefulSet>(Set.Name, "the size", ForecastText.SizeReasonOf(view, set));
            yield return after > before
                ? action.WithPods("add", Set.Name, before, after) with { Kind = ActionKind.AddPods }
                : action.WithPods("remove", Set.Name, after, before) with { Kind = ActionKind.RemovePods };
        }
    }
}
