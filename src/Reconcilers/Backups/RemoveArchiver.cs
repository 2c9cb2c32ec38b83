using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Backups;

/// <summary>Deletes the archiver's objects. Its files stay in the store.</summary>
public sealed record RemoveArchiver(RedisCluster Cluster)
    : RemoveWorker(Cluster, ArchiverObjects.NameOf(Cluster.Metadata.Name!), "spec.backup.continuous")
{
    public override StepLabel Label => new("remove-archiver");

    protected override bool HasNetworkPolicy => true;
}
