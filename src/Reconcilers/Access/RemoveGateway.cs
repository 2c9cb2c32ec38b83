using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>Deletes the gateway's Deployment, and then its budget and its Secret, which tell of it.</summary>
public sealed record RemoveGateway(RedisCluster Cluster) : IStep
{
    public string Name => ClusterNames.Gateway(Cluster.Metadata.Name!);

    public int Stage => Stages.Last;

    public string Description => $"delete Deployment {Name} with its Secret and its budget";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        await DeleteAsync<V1Deployment>(context, cancellationToken);
        await DeleteAsync<V1PodDisruptionBudget>(context, cancellationToken);
        await DeleteAsync<V1Secret>(context, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    async Task DeleteAsync<T>(StepContext context, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var live = await LiveObjects.FindAsync<T>(context.Kubernetes, GatewayObjects.Owned(Cluster, Name), cancellationToken);
        if (live is not null
            && (live.Metadata.IsControlledBy(Cluster.Metadata.Uid) || live.Metadata.IsOrphanOf(Cluster.Metadata.Name!)))
        {
            var delete = new DeleteObject<T>(Cluster.Metadata.NamespaceProperty!, Name, live.Metadata.Uid!);
            await delete.ExecuteAsync(context, cancellationToken);
        }
    }
}
