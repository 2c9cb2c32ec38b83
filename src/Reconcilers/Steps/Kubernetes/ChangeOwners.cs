using System.Text.Json;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Replaces an object's owner references, which only affects when it is garbage-collected.</summary>
/// <param name="Observed">
/// The observed metadata. If the object has changed since, it is left alone, as the patch replaces the whole list.
/// </param>
public sealed record ChangeOwners<T>(
    V1ObjectMeta Observed,
    IReadOnlyList<V1OwnerReference> Owners,
    string Description) : IObjectStep
    where T : KubernetesObject<T>, IKubernetesObject<T>
{
    public StepLabel Label => new("change-owners", Observed.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await ObjectReference.Of(Observed).PatchAsync<T>(api, Metadata(), spec: null, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    internal JsonObject Metadata() => JsonSerializer.SerializeToNode(
        new V1ObjectMeta { ResourceVersion = Observed.ResourceVersion, OwnerReferences = Owners },
        KubernetesJson.Default.V1ObjectMeta)!.AsObject();

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Change<T>(Observed.Name!, live => live with { Metadata = WithOwners(live.Metadata) });
        cluster.Change(Observed.Name!, server =>
            server.Pod = server.Pod with { Metadata = WithOwners(server.Pod.Metadata) });

        V1ObjectMeta WithOwners(V1ObjectMeta metadata) => metadata with { OwnerReferences = Owners };
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) => typeof(T) == typeof(V1Pod)
        ? [this.AsRepair()]
        : [this.AsChange<T>(Observed.Name!, "the owner", "spec.storage.whenDeleted")];
}
