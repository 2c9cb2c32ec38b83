using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Creates or updates a Kubernetes object. An existing object that this cluster does not control is left alone and
/// reported. One of the cluster's <see cref="Orphans"/> is adopted but not updated, as the plan did not account for it.
/// </summary>
/// <param name="Desired">The object with all fields that the operator sets.</param>
/// <param name="ClusterUid">The cluster that must control the object if it exists.</param>
public sealed record ApplyObject<T>(T Desired, string ClusterUid) : IObjectStep
    where T : KubernetesObject<T>, IKubernetesObject<T>
{
    /// <summary>
    /// The outcome to report if the object to apply is a custom resource whose CRD is not installed; null for a
    /// built-in kind.
    /// </summary>
    public StepOutcome? OutcomeIfCrdMissing { get; init; }

    /// <summary>The ephemeral storage to request for the pods of a StatefulSet or a Deployment.</summary>
    public DiskRequest? Disk { get; init; }

    public int Stage => Desired is V1ConfigMap or V1Secret ? Stages.Mounted : Stages.Objects;

    public StepLabel Label => new("apply-object", Desired.Metadata.Name);

    public string Description => $"apply {Desired.Kind} {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        // Read the live object, as the cache may be stale and an apply would take over any object of that name.
        var live = await LiveObjects.FindAsync<T>(api, Desired.Metadata, cancellationToken);
        if (live is not null && !live.Metadata.IsControlledBy(ClusterUid))
        {
            return await LiveObjects.AdoptOrRefuseAsync(api, live, Desired.Metadata, cancellationToken);
        }

        try
        {
            return await LiveObjects.ApplyAsync(api, Desired, live, cancellationToken, Disk);
        }
        catch (KubernetesApiException e) when (e.IsNotFound && OutcomeIfCrdMissing is { } outcome)
        {
            return outcome;
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        var (name, seen) = (Desired.Metadata.Name!, cluster.Seen);
        var addresses = cluster.Objects.Find<V1Service>(name)?.Spec?.ClusterIPs;
        cluster.Objects.Apply(Desired);
        if (Desired is V1Service)
        {
            // The simulated apply must keep the Service's cluster IPs, as the TLS Certificate lists them.
            cluster.Objects.Change<V1Service>(
                name, live => live with { Spec = live.Spec! with { ClusterIPs = addresses } });
        }

        // The simulation cannot predict the pods or Secret that other controllers create from a Deployment or a
        // Certificate, so it treats them as not yet read.
        var secrets = seen.ReferencedSecrets.Where(secret => secret.Key != name || secret.Value is not null);
        cluster.Change(Desired switch
        {
            V1Deployment => seen with { Gateway = GatewayObservation.Unread },
            V1Certificate => seen with
            {
                Certificates = new SortedDictionary<string, V1Certificate?>(StringComparer.Ordinal),
                ReferencedSecrets =
                    new SortedDictionary<string, V1Secret?>(secrets.ToDictionary(), StringComparer.Ordinal),
            },
            _ => seen,
        });
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        var action = this.AsApply(view, Desired);
        yield return Desired switch
        {
            V1StatefulSet set => action.WithPods($"{action.Text} with", set.Metadata.Name!, 0, set.Spec!.Replicas ?? 1),
            V1ConfigMap => this.AsApply(view, Desired, "pods read their settings from it"),
            V1PodDisruptionBudget when ClusterMetadata.ShardOf(Desired.Metadata) is not null =>
                this.AsApply(view, Desired, ForecastText.SizeReasonOf(view, Desired)),
            V1Secret when Desired.Metadata.Name == JobSecret.NameOf(view.Observation.Key.Name) =>
                action with { Reason = "spec.backup" },
            _ when Desired.Metadata.Name == FollowerObjects.NameOf(view.Observation.Key.Name) =>
                action with { Reason = "spec.follow" },
            _ when Desired.Metadata.Name == ArchiverObjects.NameOf(view.Observation.Key.Name) =>
                action with { Reason = "spec.backup.continuous" },
            V1PodDisruptionBudget or V1Secret or V1Deployment => action with { Reason = "spec.access" },
            V1Certificate => action with { Reason = "spec.tls" },
            _ => action,
        };
    }
}
