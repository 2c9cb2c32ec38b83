using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Planning;

/// <summary>
/// Plans the objects of a worker: the archiver, the follower or the gateway. Each has a Deployment and a Secret of the
/// same name. The Secret is created first and deleted last: once the feature is gone from the spec, the Deployment is
/// no longer watched, and the Secret shows that it may still exist.
/// </summary>
static class WorkerObjects
{
    /// <summary>
    /// Whether a worker's objects may be left to delete: its Secret exists, and belongs to this cluster or to an
    /// earlier one of the same name.
    /// </summary>
    public static bool NeedCleanup(ClusterView view, V1Secret? secret) =>
        secret is not null && (view.IsOurs(secret) || secret.Metadata.IsOrphanOf(view.Observation.Key.Name));

    /// <summary>Returns the step that applies the object; none if it is up to date.</summary>
    public static IStep[] Apply<T>(ClusterObservation seen, T desired, T? live)
        where T : KubernetesObject<T>, IKubernetesObject<T> =>
        ObjectApplier.IsApplied(desired, live) ? [] : [new ApplyObject<T>(desired, seen.Cluster.Metadata.Uid!)];

    /// <summary>Returns steps that annotate these pods, so that kubelets update the mounted Secret at once.</summary>
    public static IStep[] RefreshSecret(ClusterObservation seen, IEnumerable<V1Pod> pods, V1Secret secret) =>
        [.. pods.SelectMany(pod => WorkerSecretSync.RequestRefresh(pod, secret, seen.At))];
}

/// <summary>Deletes a worker's Deployment first and its Secret last.</summary>
/// <param name="Name">The name that all of these objects share.</param>
/// <param name="SpecField">The field of the spec that enables the worker.</param>
public abstract record RemoveWorker(RedisCluster Cluster, string Name, string SpecField) : IObjectStep
{
    public abstract StepLabel Label { get; }

    public virtual int Stage => Stages.Objects;

    public string Description => $"delete Deployment {Name} with its Secret"
        + (HasNetworkPolicy ? " and NetworkPolicy" : "")
        + (HasDisruptionBudget ? " and its budget" : "");

    protected virtual bool HasNetworkPolicy => false;

    protected virtual bool HasDisruptionBudget => false;

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await LiveObjects.DeleteOwnAsync<V1Deployment>(api, Cluster, Name, cancellationToken);
        if (HasNetworkPolicy)
        {
            await LiveObjects.DeleteOwnAsync<V1NetworkPolicy>(api, Cluster, Name, cancellationToken);
        }

        if (HasDisruptionBudget)
        {
            await LiveObjects.DeleteOwnAsync<V1PodDisruptionBudget>(api, Cluster, Name, cancellationToken);
        }

        await LiveObjects.DeleteOwnAsync<V1Secret>(api, Cluster, Name, cancellationToken);
        return StepOutcome.Done("Deleted", $"deleted Deployment {Name}");
    }

    public void Project(ProjectedCluster cluster)
    {
        if (HasNetworkPolicy)
        {
            cluster.Objects.Delete<V1NetworkPolicy>(Name);
        }

        if (HasDisruptionBudget)
        {
            cluster.Objects.Delete<V1PodDisruptionBudget>(Name);
        }

        cluster.Objects.Delete<V1Secret>(Name);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [new(this, ActionKind.Delete, Description, SpecField)];
}
