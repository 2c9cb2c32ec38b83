using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.PodReplacement;
/// <summary>Replaces a replica to move it. The attempt is recorded first, so backoff survives a crash.</summary>
/// <param name="StorageClass">The StorageClass of the volume that is deleted; null if none is.</param>
/// <param name="IsClassNamed">False if the new volume will use the default StorageClass.</param>
public sealed record MoveReplica(
    ChangeStatefulSet RecordAttempt, ReplacePod Replacement, string? StorageClass, bool IsClassNamed) : IStep
{
    public IReadOnlyList<ServerReference> Servers => Replacement.Servers;

    public StepLabel Label => new("move-replica", Replacement.Name);

    public string Description => Replacement.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (await RecordAttempt.ExecuteAsync(context.Kubernetes, cancellationToken)
            is { Result: not StepResult.Done } failure)
        {
            return failure;
        }

        return StorageClass is null || await IsClassAvailableAsync(context.Kubernetes, cancellationToken)
            ? await Replacement.ExecuteAsync(context, cancellationToken)
            : StepOutcome.Failed(
                $"{Replacement.Name} is not moved, as StorageClass {StorageClass} is gone or is no longer the default: "
                + "set spec.storage.storageClassName");
    }

    public void Project(ProjectedCluster cluster) => Replacement.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Replacement.Explain(view);

    async Task<bool> IsClassAvailableAsync(IKubernetesApi api, CancellationToken token) =>
        await LiveObjects.FindAsync<V1StorageClass>(api, new() { Name = StorageClass }, token) is { } found
        && (IsClassNamed || found.IsDefault());
}
