using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Following;

/// <summary>
/// Maintains the ownerless ConfigMap that keeps a former primary read-only if it is recreated after a switchover. The
/// operator may not delete ConfigMaps, so an obsolete one gets the cluster as its owner, and is collected with it.
/// </summary>
public sealed record RecordSwitchover(V1ConfigMap Desired) : IObjectStep, IQuietRepair
{
    public StepLabel Label => new("record-switchover");

    public string Description => $"record on ConfigMap {Desired.Metadata.Name} whether clients may write";

    public static RuleResult Plan(ClusterView view)
    {
        var seen = view.Observation;
        var recorded = SwitchoverMarker.Annotation.Read(SwitchoverMarker.FindMap(seen.Objects, seen.Key));
        var mark = WriteState.Of(view).Next is { IsHandedOver: true, OwnToken: { } token }
            ? new SwitchoverMarker(token, (recorded?.Token == token ? recorded.Successor : null) ?? seen.Successor)
            : null;
        if (seen.CredentialsSecret is null || mark == recorded)
        {
            return RuleResult.Nothing;
        }

        var owned = ClusterMetadata.Owned(seen.Cluster, ClusterNames.SwitchoverMap(seen.Key.Name));
        var kept = owned with { OwnerReferences = null, Labels = ClusterMetadata.RetainedLabels(seen.Cluster, null) };
        var metadata = mark is null ? owned : kept.WithCommon(view.Spec).With(SwitchoverMarker.Annotation.To(mark));
        return RuleResult.Of([new RecordSwitchover(new V1ConfigMap { Metadata = metadata })]);
    }

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await LiveObjects.ApplyAsync(api, Desired, live: null, cancellationToken);

        // Server-side apply does not remove an annotation of another field manager, such as a namespace restore tool.
        var change = SwitchoverMarker.Annotation.To(SwitchoverMarker.Annotation.Read(Desired));
        var live = await LiveObjects.FindAsync<V1ConfigMap>(api, Desired.Metadata, cancellationToken);
        if (live is not null && change.Changes(live))
        {
            await ObjectReference.Of(live).AnnotateAsync<V1ConfigMap>(api, change, cancellationToken);
        }

        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Delete<V1ConfigMap>(Desired.Metadata.Name!);
        cluster.Objects.Apply(Desired);
    }
}
