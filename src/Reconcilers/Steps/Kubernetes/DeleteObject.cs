using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Deletes an object that is no longer wanted. A later one of the same name is left alone.</summary>
public sealed record DeleteObject<T>(string Namespace, string Name, string Uid) : IObjectStep
    where T : class, IKubernetesObject<T>
{
    /// <summary>
    /// Whether to delete the object only after the reconcile's other steps, as for a StatefulSet whose annotations
    /// record which other objects must still be deleted.
    /// </summary>
    public bool IsLast { get; init; }

    public int Stage => IsLast ? Stages.Last : Stages.Objects;

    public StepLabel Label => new("delete-object", Name);

    public string Description => $"delete {Kind} {Name}";

    static string Kind => KubernetesKind.Of<T>().Kind;

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            var options = new DeleteOptions { PreconditionUid = Uid };
            await api.DeleteAsync<T>(Namespace, Name, options, cancellationToken);
            return StepOutcome.Done("Deleted", $"deleted {Kind} {Name}");
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            return StepOutcome.Skipped($"{Kind} {Name} is already gone");
        }
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Delete<T>(Name);

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        var reason = view.Observation.Objects.All.OfType<T>().First(obj => obj.Metadata.Name == Name) switch
        {
            V1Service => PodServices.PodOf(view.Observation.Key.Name, Name) is null ? "spec.access" : "spec.announce",
            V1NetworkPolicy => "spec.networkPolicy.enabled is false",
            V1PersistentVolumeClaim when view.Spec.Storage is null => "spec.storage was removed",
            V1PersistentVolumeClaim => "spec.storage.whenScaled is Delete",
            var live => ForecastText.SizeReasonOf(view, live),
        };
        return [new(this, ActionKind.Delete, Description, reason) { Target = ProjectedObjects.KeyOf<T>(Name) }];
    }
}
