using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Keeps the Deployments of the gateway, the follower and the archiver up to date.</summary>
static class Deployments
{
    /// <summary>
    /// Returns a step that applies the Deployment, unless it was already applied from this definition. Resources or
    /// images that an admission webhook has changed are tolerated, as no apply would undo that.
    /// </summary>
    public static IStep[] EnsureApplied(
        ClusterObservation seen, V1Deployment desired, V1Deployment? live, DiskRequest? disk = null) =>
        live is not null
        && ObjectApplier.WasAppliedFrom(desired, live)
        && live.Metadata.IsControlledBy(seen.Cluster.Metadata.Uid)
        && live.Spec?.Replicas == desired.Spec!.Replicas
            ? []
            : [new ApplyObject<V1Deployment>(desired, seen.Cluster.Metadata.Uid!) { Disk = disk }];
}
