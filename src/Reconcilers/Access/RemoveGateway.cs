using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>Deletes the gateway's Deployment, and then its budget and its Secret, which tell of it.</summary>
public sealed record RemoveGateway(RedisCluster Cluster) : IObjectStep
{
    public string Name => ClusterNames.Gateway(Cluster.Metadata.Name!);

    public int Stage => Stages.Last;

    public string Description => $"delete Deployment {Name} with its Secret and its budget";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await DeleteAsync<V1Deployment>(api, cancellationToken);
        await DeleteAsync<V1PodDisruptionBudget>(api, cancellationToken);
        await DeleteAsync<V1Secret>(api, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Delete<V1PodDisruptionBudget>(Name);
        cluster.Objects.Delete<V1Secret>(Name);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [new(this, ActionKind.Delete, Description, "spec.access")];

    async Task DeleteAsync<T>(IKubernetesApi api, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var live = await LiveObjects.FindAsync<T>(api, GatewayObjects.Owned(Cluster, Name), cancellationToken);
        if (live is not null
            && (live.Metadata.IsControlledBy(Cluster.Metadata.Uid) || live.Metadata.IsOrphanOf(Cluster.Metadata.Name!)))
        {
            var delete = new DeleteObject<T>(Cluster.Metadata.NamespaceProperty!, Name, live.Metadata.Uid!);
            await delete.ExecuteAsync(api, cancellationToken);
        }
    }
}
