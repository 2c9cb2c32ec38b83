namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Creates or changes a Kubernetes object. If an object of that name exists that this cluster does not control, it is
/// left alone and reported. One of the cluster's <see cref="Orphans"/> is only taken over: the plan did not know it.
/// </summary>
/// <param name="Desired">The object with all fields that the operator sets.</param>
/// <param name="ClusterUid">The cluster that must control the object if it exists.</param>
public sealed record ApplyObject<T>(T Desired, string ClusterUid) : IStep
    where T : class, IKubernetesObject<T>
{
    /// <summary>The outcome where the API server lacks the kind; null for a kind of Kubernetes itself.</summary>
    public StepOutcome? IfKindIsUnknown { get; init; }

    public int Stage => Desired is V1ConfigMap or V1Secret ? Stages.Mounted : Stages.Objects;

    public string Description => $"apply {Desired.Kind} {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Asked again, as the cache may be behind and applying takes over any object of that name.
        var live = await LiveObjects.FindAsync<T>(context.Kubernetes, Desired.Metadata, cancellationToken);
        if (live is not null && !live.Metadata.IsControlledBy(ClusterUid))
        {
            return await LiveObjects.TakeOverOrRefuseAsync(context, live, Desired.Metadata, cancellationToken);
        }

        try
        {
            return await LiveObjects.ApplyAsync(context.Kubernetes, Desired, live, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound && IfKindIsUnknown is { } outcome)
        {
            return outcome;
        }
    }
}
