using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Backups;

/// <summary>Deletes the archiver's objects. Its files stay in the store.</summary>
public sealed record RemoveArchiver(RedisCluster Cluster) : IObjectStep
{
    public StepLabel Label => new("remove-archiver");

    public string Description => $"delete Deployment {Name} with its Secret and NetworkPolicy";

    string Name => ArchiverObjects.NameOf(Cluster.Metadata.Name!);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await LiveObjects.DeleteOwnAsync<V1Deployment>(api, Cluster, Name, cancellationToken);
        try
        {
            await LiveObjects.DeleteOwnAsync<V1NetworkPolicy>(api, Cluster, Name, cancellationToken);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            // An earlier release's RBAC roles forbid this. The policy selects no pod, and is deleted with the cluster.
        }

        await LiveObjects.DeleteOwnAsync<V1Secret>(api, Cluster, Name, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Delete<V1NetworkPolicy>(Name);
        cluster.Objects.Delete<V1Secret>(Name);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [new(this, ActionKind.Delete, Description, "spec.backup.continuous")];
}
