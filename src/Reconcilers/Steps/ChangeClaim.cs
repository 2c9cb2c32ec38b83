namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Changes annotations of a claim and removes labels. Its volume and the pod that uses it are not affected.
/// </summary>
/// <param name="Claim">The claim. A later one of the same name is left alone.</param>
/// <param name="Notes">The annotations to set or remove.</param>
/// <param name="Description">What it does, such as "note on claim x that ...".</param>
public sealed record ChangeClaim(
    ObjectReference Claim,
    IReadOnlyList<NoteChange> Notes,
    string Description) : IObjectStep, IQuietRepair
{
    /// <summary>Labels to remove.</summary>
    public IReadOnlyList<string> Unlabel { get; init; } = [];

    public StepLabel Label => new("annotate-pvc", Claim.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var labels = Unlabel.Select(label => KeyValuePair.Create<string, JsonNode?>(label, null));
        var metadata = NoteChanges.Patch(Notes);
        metadata["labels"] = new JsonObject(labels);
        try
        {
            await Claim.PatchAsync<V1PersistentVolumeClaim>(api, metadata, spec: null, cancellationToken);
            return new StepOutcome(StepResult.Done, Description);
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.Explain(e, Description);
        }
    }
}
