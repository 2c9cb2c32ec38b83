namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Changes annotations of a claim and removes labels. Its volume and the pod that uses it are not affected.
/// </summary>
/// <param name="Claim">The claim. A later one of the same name is left alone.</param>
/// <param name="Notes">Annotations and their values; null removes one.</param>
/// <param name="Description">What it does, such as "note on claim x that ...".</param>
public sealed record ChangeClaim(
    ObjectReference Claim,
    IReadOnlyDictionary<string, string?> Notes,
    string Description) : IObjectStep, IQuietRepair
{
    /// <summary>Labels to remove.</summary>
    public IReadOnlyList<string> Unlabel { get; init; } = [];

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var annotations = Notes.Select(note => KeyValuePair.Create<string, JsonNode?>(note.Key, note.Value));
        var labels = Unlabel.Select(label => KeyValuePair.Create<string, JsonNode?>(label, null));
        var metadata = new JsonObject
        {
            ["annotations"] = new JsonObject(annotations),
            ["labels"] = new JsonObject(labels),
        };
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
