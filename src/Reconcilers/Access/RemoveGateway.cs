using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

public sealed record RemoveGateway(RedisCluster Cluster)
    : RemoveWorker(Cluster, ClusterNames.Gateway(Cluster.Metadata.Name!), "spec.access")
{
    public override StepLabel Label => new("remove-gateway");

    public override int Stage => Stages.Last;

    protected override bool HasDisruptionBudget => true;
}
