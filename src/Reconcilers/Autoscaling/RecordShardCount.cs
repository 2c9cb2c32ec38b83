using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Autoscaling;

/// <summary>
/// Stores the number of shards that autoscaling has chosen in a ConfigMap annotation, unless the ConfigMap changed
/// since it was read.
/// </summary>
public sealed record RecordShardCount(V1ObjectMeta ConfigMap, AutoscaledShards? Annotation, string Description)
    : IObjectStep
{
    /// <summary>The explanation of the scaling decision; null if the shard count stays the same.</summary>
    public string? Reason { get; init; }

    public StepLabel Label => new("record-autoscaling");

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var metadata = AnnotationChanges.Patch([AutoscaledShards.Annotation.To(Annotation)], ConfigMap.ResourceVersion);
        await ObjectReference.Of(ConfigMap).PatchAsync<V1ConfigMap>(api, metadata, spec: null, cancellationToken);
        return Reason is null
            ? new(StepResult.Done, Description)
            : StepOutcome.Done("ShardsChosen", $"{Description}: {Reason}") with
            {
                IsWarning = Annotation!.RetryAfter > 0,
            };
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Annotate<V1ConfigMap>(ConfigMap.Name!, AutoscaledShards.Annotation.To(Annotation));
        if (Annotation is { Shards: var shards } && cluster.Seen is { Cluster: var resource } seen)
        {
            cluster.Change(seen with { Cluster = resource with { Spec = resource.Spec with { Shards = shards } } });
        }
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        Reason is null ? [] : [this.AsConfigure($"spec.autoscaling: {Reason}")];
}
