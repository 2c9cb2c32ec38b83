using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Helpers for the steps that read and write objects directly through the API server.</summary>
static class LiveObjects
{
    /// <summary>Reads an object from the API server; null if it does not exist.</summary>
    public static async Task<T?> FindAsync<T>(
        IKubernetesApi kubernetes,
        V1ObjectMeta metadata,
        CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        try
        {
            return await kubernetes.GetAsync<T>(metadata.NamespaceProperty, metadata.Name!, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Creates or updates an object, unless it is already up to date.</summary>
    public static async Task<StepOutcome> ApplyAsync<T>(
        IKubernetesApi kubernetes, T desired, T? live, CancellationToken cancellationToken, DiskRequest? disk = null)
        where T : class, IKubernetesObject<T>
    {
        var applied = await new ObjectApplier(kubernetes).ApplyIfChangedAsync(
            desired,
            live,
            stamped => disk?.AddToAsync(stamped, kubernetes, cancellationToken) ?? Task.FromResult(stamped),
            cancellationToken);
        var name = $"{desired.Kind} {desired.Metadata.Name}";
        return !applied.Written ? StepOutcome.Skipped($"{name} is up to date")
            : live is null ? StepOutcome.Done("Created", $"created {name}")
            : StepOutcome.Done("Changed", $"changed {name}");
    }

    /// <summary>Deletes an uncached object of the cluster. An unrelated object of that name is kept.</summary>
    public static async Task DeleteOwnAsync<T>(
        IKubernetesApi api, RedisCluster cluster, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var live = await FindAsync<T>(api, ClusterMetadata.Owned(cluster, name), cancellationToken);
        if (live is not null
            && (live.Metadata.IsControlledBy(cluster.Metadata.Uid) || live.Metadata.IsOrphanOf(cluster.Metadata.Name!)))
        {
            var delete = new DeleteObject<T>(cluster.Metadata.NamespaceProperty!, name, live.Metadata.Uid!);
            await delete.ExecuteAsync(api, cancellationToken);
        }
    }

    /// <summary>Handles an object that has a name we need: adopts it if it is our orphan, else refuses.</summary>
    public static async Task<StepOutcome> AdoptOrRefuseAsync<T>(
        IKubernetesApi api, T live, V1ObjectMeta desired, CancellationToken cancellationToken)
        where T : KubernetesObject<T>, IKubernetesObject<T> =>
        ControllerOf(desired) is { } cluster && live.Metadata.IsOrphanOf(cluster.Name)
            ? await new AdoptObject<T>(live.Metadata, cluster, [.. desired.Annotations?.Keys ?? []])
                .ExecuteAsync(api, cancellationToken)
            : RefuseForeignObject(live, desired);

    /// <summary>
    /// Returns the outcome of a name conflict. An object of an earlier cluster of the same name will be deleted with
    /// it; anything else is the user's decision. The message never advises deletion, as the object's content is
    /// unknown.
    /// </summary>
    static StepOutcome RefuseForeignObject<T>(T live, V1ObjectMeta desired)
        where T : class, IKubernetesObject<T>
    {
        var name = $"{live.Kind} {live.Metadata.Name}";
        var owner = ControllerOf(live.Metadata);
        var cluster = ControllerOf(desired);
        if (live.Metadata.DeletionTimestamp is not null
            || (owner is not null && cluster is not null && owner.HasSameKindAndName(cluster)))
        {
            return StepOutcome.Failed($"{name} of an earlier cluster is still being deleted");
        }

        var remedy = live switch
        {
            V1Secret when live.Metadata.Name == ClusterNames.AuthSecret(cluster?.Name ?? "") =>
                "to use its password or that of another Secret, name the Secret in spec.auth.passwordSecret",
            V1Secret when UserPasswordSecret.UserOf(desired, cluster?.Name ?? "") is { } user =>
                $"replace generatePassword of user {user} by passwordSecrets, or rename that Secret",
            _ => "give the cluster another name (metadata.name), or rename that object",
        };
        owner ??= live.Metadata.OwnerReferences is [var first, ..] ? first : null;
        return StepOutcome.Refused(owner is null
            ? $"{name} exists and has no owner, but the operator did not make it for this cluster: {remedy}"
            : $"{name} exists and belongs to {owner.Kind} {owner.Name}: {remedy}");
    }

    static V1OwnerReference? ControllerOf(V1ObjectMeta metadata) =>
        metadata.OwnerReferences?.FirstOrDefault(reference => reference.Controller == true);

    /// <summary>
    /// Maps an API server error to a step outcome. Invalid and Forbidden are refusals, which last until the user
    /// changes something. Conflicts and missing objects are normal and transient. So is a terminating namespace, which
    /// may lose our objects before the RedisCluster itself.
    /// </summary>
    public static StepOutcome ToOutcome(KubernetesApiException e, string description)
    {
        var message = $"could not {description}: {e.Message}";
        return e.IsInvalid || (e.IsForbidden && !e.IsNamespaceTerminating)
            ? StepOutcome.Refused(message) with { RetriesEveryReconcile = true }
            : StepOutcome.Failed(message);
    }
}
