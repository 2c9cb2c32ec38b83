namespace Slotwise.Reconcilers.State;

/// <summary>Observes a cluster's gateway. It does no work for a cluster without <c>spec.access</c>.</summary>
/// <param name="checks">Probes the published addresses; null to skip the probes.</param>
/// <param name="findOperatorImage">Finds the operator's image; null if the operator does not run in a pod.</param>
public sealed class GatewayObserver(
    ClusterCaches caches, IRouteChecks? checks = null, OperatorImageFinder? findOperatorImage = null)
{
    public GatewayObservation Observe(RedisCluster cluster, PublishedRoutes? published)
    {
        var key = NamespacedName.Of(cluster);
        string? image = null;
        if (ClusterCaches.GatewaysOf(cluster).ToList() is not [var name]
            || !caches.Gateways.TryGet(name, out var deployment)
            || caches.GatewayPods(key) is not { } all
            || (cluster.Spec.Access!.Gateway?.Image is null && findOperatorImage?.Invoke(key, out image) == false))
        {
            Forget(key);
            return GatewayObservation.Unread;
        }

        var pods = all.Where(pod => pod.Metadata.DeletionTimestamp is null).ToList();
        var nodes = pods.Select(pod => caches.Nodes.Get(new NamespacedName("", pod.Spec?.NodeName ?? "")))
            .Append(FindBootstrapNode(cluster.Spec.Access, published));
        var gateway = new GatewayObservation
        {
            IsRead = true,
            Deployment = deployment,
            Pods = pods,
            Nodes = [.. nodes.OfType<V1Node>().Select(NodeObservation.Of).Distinct()],
            OperatorImage = image,
        };

        // No gateway address can answer before a gateway pod is ready, so nothing is probed until then.
        IReadOnlyList<RouteProbe> probes = published is null || !gateway.ReadyPods.Any()
            ? []
            : [.. gateway.ReadyPods.Select(published.ProbeFor), .. published.Reachable.Select(published.ProbeFor)];
        return gateway with { Checks = checks?.Track(key, probes) ?? [] };
    }

    /// <summary>Stops probing a cluster's addresses.</summary>
    public void Forget(NamespacedName cluster) => checks?.Track(cluster, []);

    /// <summary>
    /// Returns the node whose IP external clients were given as their first contact with a NodePort gateway. Clients
    /// are configured with that address, so it is kept when our pods leave the node.
    /// </summary>
    V1Node? FindBootstrapNode(RedisClusterAccess access, PublishedRoutes? published) =>
        access is { Type: AccessType.NodePort, Hostname: null } && published?.Find(pod: null) is { } first
            ? caches.Nodes.List().FirstOrDefault(node => NodeObservation.FindAddress(node)?.Address == first.Host)
            : null;
}

/// <summary>Finds the image that the operator runs, or null.</summary>
/// <returns>False while the lookup is in progress. The cluster is requeued when it completes.</returns>
public delegate bool OperatorImageFinder(NamespacedName cluster, out string? image);
