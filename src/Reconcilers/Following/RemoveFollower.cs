using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Following;

/// <summary>
/// Deletes the follower's Deployment. Its Secret goes last, as it shows that cleanup is still needed.
/// </summary>
public sealed record RemoveFollower(RedisCluster Cluster) : IObjectStep
{
    public StepLabel Label => new("remove-follower");

    public string Description => $"delete Deployment {Name} with its Secret";

    string Name => FollowerObjects.NameOf(Cluster.Metadata.Name!);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await LiveObjects.DeleteOwnAsync<V1Deployment>(api, Cluster, Name, cancellationToken);
        await LiveObjects.DeleteOwnAsync<V1Secret>(api, Cluster, Name, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Delete<V1Secret>(Name);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [new(this, ActionKind.Delete, Description, "spec.follow")];
}
