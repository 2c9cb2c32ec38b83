using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Following;

public sealed record RemoveFollower(RedisCluster Cluster)
    : RemoveWorker(Cluster, FollowerObjects.NameOf(Cluster.Metadata.Name!), "spec.follow")
{
    public override StepLabel Label => new("remove-follower");
}
