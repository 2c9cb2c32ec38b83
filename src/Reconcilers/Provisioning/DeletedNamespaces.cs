using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>Finds out that a namespace is being deleted, and keeps a cluster's pods from holding that up.</summary>
sealed class DeletedNamespaces(ClusterCaches caches, IKubernetesApi kubernetes, TimeProvider time)
{
    /// <summary>In this time kubelets begin to end the pods with their whole grace period.</summary>
    static readonly TimeSpan KubeletsBeginWithin = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The operator may not read namespaces. But the API server says so when it is asked whether it would create an
    /// object there.
    /// </summary>
    public async Task<bool> IsDeletedAsync(string ns, CancellationToken cancellationToken)
    {
        var map = new V1ConfigMap { Metadata = new V1ObjectMeta { Name = "slotwise-dry-run", NamespaceProperty = ns } };
        var options = new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, DryRun = true };
        var refusal = await TryAsync(() => kubernetes.ApplyAsync(map, options, cancellationToken));
        return refusal is KubernetesApiException { IsNamespaceTerminating: true };
    }

    /// <summary>
    /// For a cluster in a namespace that is being deleted. Its headless Service goes first, because the hooks of
    /// earlier releases know no other sign than that their names are gone. Then the objects of its pods go, while the
    /// kubelets finish the containers. Kubernetes looks for the pods five seconds after it deleted them. If it finds
    /// them all, it looks again only after half their grace period (seen on 1.36).
    /// </summary>
    public async Task ReleaseAsync(NamespacedName cluster, CancellationToken cancellationToken)
    {
        var (ns, service) = (cluster.Namespace, ClusterNames.NodesService(cluster.Name));
        if (caches.Services.OwnedBy(cluster).Any(live => live.Metadata.Name == service))
        {
            await TryAsync(() => kubernetes.DeleteAsync<V1Service>(ns, service, new(), cancellationToken));
        }

        // On a host that is away, a pod's object is the only sign that its server may still run.
        var pods = caches.Pods.OwnedBy(cluster).Concat(caches.GatewayPods(cluster) ?? []).Where(IsOnReadyHost).ToList();
        await Task.Delay(KubeletsBeginWithin, time, cancellationToken);
        await Task.WhenAll(pods.Select(pod => TryAsync(() => RemoveAsync(ns, pod.Metadata.Name!, cancellationToken))));
    }

    bool IsOnReadyHost(V1Pod pod) =>
        caches.Hosts.Get(new NamespacedName("", pod.Spec?.NodeName ?? "")) is { } host
        && HostObservation.Of(host).IsReady;

    async Task RemoveAsync(string ns, string name, CancellationToken cancellationToken)
    {
        var pod = await kubernetes.GetAsync<V1Pod>(ns, name, cancellationToken);
        if (pod.Metadata.DeletionTimestamp is not null)
        {
            var options = new DeleteOptions { GracePeriodSeconds = 0, PreconditionUid = pod.Metadata.Uid };
            await kubernetes.DeleteAsync<V1Pod>(ns, name, options, cancellationToken);
        }
    }

    /// <summary>Returns why a request failed. The namespace then only takes longer to go.</summary>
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
