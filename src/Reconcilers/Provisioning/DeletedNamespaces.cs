using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>Detects that a namespace is being deleted, and keeps a cluster's pods from delaying that.</summary>
sealed class DeletedNamespaces(ClusterCaches caches, IKubernetesApi kubernetes, TimeProvider time)
{
    /// <summary>The delay before force-deleting pods, so that kubelets first begin a graceful termination.</summary>
    static readonly TimeSpan KubeletsBeginWithin = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Whether the namespace is being deleted. The operator has no permission to read namespaces, but a dry-run create
    /// in a terminating namespace fails with a distinct error.
    /// </summary>
    public async Task<bool> IsDeletedAsync(string ns, CancellationToken cancellationToken)
    {
        var map = new V1ConfigMap { Metadata = new V1ObjectMeta { Name = "slotwise-dry-run", NamespaceProperty = ns } };
        var options = new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, DryRun = true };
        var refusal = await TryAsync(() => kubernetes.ApplyAsync(map, options, cancellationToken));
        return refusal is KubernetesApiException { IsNamespaceTerminating: true };
    }

    /// <summary>
    /// Speeds up the removal of a cluster in a terminating namespace. The headless Service is deleted first, as the
    /// preStop hooks that miss the signal still notice that their DNS names are gone. Then the pods are force-deleted
    /// while the kubelets stop the containers. Kubernetes checks for the pods five seconds after deleting them, and if
    /// all still exist, checks again only after half their grace period (seen on 1.36).
    /// </summary>
    public async Task SpeedUpDeletionAsync(NamespacedName cluster, CancellationToken cancellationToken)
    {
        var (ns, service) = (cluster.Namespace, ClusterNames.HeadlessService(cluster.Name));
        if (caches.Services.OwnedBy(cluster).Any(live => live.Metadata.Name == service))
        {
            await TryAsync(() => kubernetes.DeleteAsync<V1Service>(ns, service, new(), cancellationToken));
        }

        // Skip pods on unready nodes: there, the pod object is the only sign that its server may still run.
        var pods = caches.Pods.OwnedBy(cluster).Concat(caches.GatewayPods(cluster) ?? []).Where(IsOnReadyNode).ToList();
        await Task.Delay(KubeletsBeginWithin, time, cancellationToken);
        await Task.WhenAll(
            pods.Select(pod => TryAsync(() => ForceDeleteAsync(ns, pod.Metadata.Name!, cancellationToken))));
    }

    bool IsOnReadyNode(V1Pod pod) =>
        caches.Nodes.Get(new NamespacedName("", pod.Spec?.NodeName ?? "")) is { } node
        && NodeObservation.Of(node).IsReady;

    async Task ForceDeleteAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var pod = await kubernetes.GetAsync<V1Pod>(ns, name, cancellationToken);
        if (pod.Metadata.DeletionTimestamp is not null)
        {
            var options = new DeleteOptions { GracePeriodSeconds = 0, PreconditionUid = pod.Metadata.Uid };
            await kubernetes.DeleteAsync<V1Pod>(ns, name, options, cancellationToken);
        }
    }

    /// <summary>
    /// Runs a Kubernetes request that detects or speeds up a namespace's deletion. It returns the API error, or null,
    /// instead of throwing it, as a failure only delays that deletion.
    /// </summary>
    static async Task<Exception?> TryAsync(Func<Task> request)
    {
        try
        {
            await request();
            return null;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesUnreachableException)
        {
            return e;
        }
    }
}
