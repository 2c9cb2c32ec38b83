using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// Writes the canary test records to the ConfigMap, unless they have changed since planning, as with a stale cache or a
/// second operator. So no two canaries run at once, and no failure is forgotten.
/// </summary>
/// <param name="Before">The records that the plan saw.</param>
/// <param name="After">The records to write.</param>
public sealed record RecordCanaries(
    ObjectReference ConfigMap, CanaryAnnotation Before, CanaryAnnotation After, string Description)
    : IObjectStep
{
    /// <summary>
    /// The metadata of the RedisCluster that this step was planned from. Before a canary test record is dropped, its
    /// generation is checked against the API server, as the cached spec may be stale.
    /// </summary>
    public required V1ObjectMeta Resource { get; init; }

    bool DropsRecord => Before.Tests.Any(test => After.Find(test.Field, test.Fingerprint) is null);

    public static RecordCanaries Of(ClusterView view, CanaryAnnotation after, string description) =>
        new(ObjectReference.Of(view.ConfigMap!), CanaryAnnotation.Of(view), after, description)
        {
            Resource = view.Observation.Cluster.Metadata,
        };

    public StepLabel Label => new("record-canaries");

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var live = await api.GetAsync<V1ConfigMap>(ConfigMap.Namespace, ConfigMap.Name, cancellationToken);
        if (CanaryAnnotation.Of(live).Text != Before.Text)
        {
            return StepOutcome.Skipped($"the canary tests on ConfigMap {ConfigMap} have changed meanwhile");
        }

        if (DropsRecord && !await IsSpecCurrentAsync(api, cancellationToken))
        {
            return StepOutcome.Skipped("the spec has changed meanwhile");
        }

        if (After.Text != Before.Text)
        {
            var metadata = AnnotationChanges.Patch(
                [CanaryAnnotation.Annotation.To(After)], live.Metadata.ResourceVersion);
            await ConfigMap.PatchAsync<V1ConfigMap>(api, metadata, spec: null, cancellationToken);
        }

        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Annotate<V1ConfigMap>(ConfigMap.Name, CanaryAnnotation.Annotation.To(After));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];

    async Task<bool> IsSpecCurrentAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var live = await api.GetAsync<RedisCluster>(Resource.NamespaceProperty, Resource.Name!, cancellationToken);
        return live.Metadata.Generation == Resource.Generation;
    }
}
