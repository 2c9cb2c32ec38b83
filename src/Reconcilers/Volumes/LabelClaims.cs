using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>Keeps <c>spec.commonLabels</c> and <c>spec.commonAnnotations</c> on existing PVCs.</summary>
public static class LabelClaims
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from claim in view.Observation.Objects.Claims
           let patch = CommonMetadata.PatchFor(claim, view.Spec)
           where patch is not null && claim.Metadata.DeletionTimestamp is null
           select new LabelClaim(ObjectReference.Of(claim), patch),
    ]);
}

/// <summary>Merges labels and annotations into a PVC.</summary>
public sealed record LabelClaim(ObjectReference Claim, JsonObject Patch) : IObjectStep
{
    const string What = "the labels and annotations";

    public StepLabel Label => new("label-pvc", Claim.Name);

    public string Description => $"change {What} of PVC {Claim}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var metadata = Patch.DeepClone().AsObject();
        await Claim.PatchAsync<V1PersistentVolumeClaim>(api, metadata, spec: null, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Change<V1PersistentVolumeClaim>(Claim.Name, claim => claim with
        {
            Metadata = claim.Metadata with
            {
                Labels = ProjectedObjects.With(claim.Metadata.Labels, ChangesOf("labels")),
                Annotations = ProjectedObjects.With(claim.Metadata.Annotations, ChangesOf("annotations")),
            },
        });

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1PersistentVolumeClaim>(Claim.Name, What, "spec.commonLabels or spec.commonAnnotations")];

    IEnumerable<KeyValuePair<string, string?>> ChangesOf(string map) =>
        Patch[map]!.AsObject().Select(entry => KeyValuePair.Create(entry.Key, (string?)entry.Value));
}
