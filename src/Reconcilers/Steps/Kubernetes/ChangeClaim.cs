namespace Slotwise.Reconcilers.Steps;

/// <summary>Changes the annotations of a PVC and removes labels, without affecting its volume or pod.</summary>
/// <param name="Claim">The PVC. A later one of the same name is left alone.</param>
/// <param name="Annotations">The annotations to set or remove.</param>
public sealed record ChangeClaim(
    ObjectReference Claim,
    IReadOnlyList<AnnotationChange> Annotations,
    string Description) : IObjectStep, IQuietRepair
{
    public IReadOnlyList<string> LabelsToRemove { get; init; } = [];

    public StepLabel Label => new("annotate-pvc", Claim.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var labels = LabelsToRemove.Select(label => KeyValuePair.Create<string, JsonNode?>(label, null));
        var metadata = AnnotationChanges.Patch(Annotations);
        metadata["labels"] = new JsonObject(labels);
        try
        {
            await Claim.PatchAsync<V1PersistentVolumeClaim>(api, metadata, spec: null, cancellationToken);
            return new StepOutcome(StepResult.Done, Description);
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.ToOutcome(e, Description);
        }
    }
}
