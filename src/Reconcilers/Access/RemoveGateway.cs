using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>Deletes the gateway's Deployment, then the budget and Secret that signal it may exist.</summary>
public sealed record RemoveGateway(RedisCluster Cluster) : IObjectStep
{
    public string Name => ClusterNames.Gateway(Cluster.Metadata.Name!);

    public int Stage => Stages.Last;

    public StepLabel Label => new("remove-gateway");

    public string Description => $"delete Deployment {Name} with its Secret and its budget";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await LiveObjects.DeleteOwnAsync<V1Deployment>(api, Cluster, Name, cancellationToken);
        await LiveObjects.DeleteOwnAsync<V1PodDisruptionBudget>(api, Cluster, Name, cancellationToken);
        await LiveObjects.DeleteOwnAsync<V1Secret>(api, Cluster, Name, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Delete<V1PodDisruptionBudget>(Name);
        cluster.Objects.Delete<V1Secret>(Name);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [new(this, ActionKind.Delete, Description, "spec.access")];
}
