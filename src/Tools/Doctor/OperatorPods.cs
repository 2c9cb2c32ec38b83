using Slotwise.Tools.Live;

namespace Slotwise.Tools.Doctor;

static class OperatorPods
{
    public static ListOptions Selection { get; } = new() { LabelSelector = $"{RedisClusterLabels.Name}=slotwise" };

    /// <summary>
    /// The namespaces in which to look for operator pods: first all (null), then the likely ones, for users who may not
    /// list pods cluster-wide.
    /// </summary>
    public static string?[] NamespacesFor(NamespacedName cluster) => [null, cluster.Namespace, "slotwise-system"];

    /// <summary>Finds the running operator pods that watch the cluster's namespace, or none if unreadable.</summary>
    public static async Task<IReadOnlyList<V1Pod>> FindAsync(
        LiveApi api, NamespacedName cluster, CancellationToken cancellationToken)
    {
        foreach (var ns in NamespacesFor(cluster))
        {
            try
            {
                var pods = await api.RequestAsync(
                    (client, token) => client.ListAsync<V1Pod>(ns, Selection, token), cancellationToken);
                if (ns is null || pods.Items.Count > 0)
                {
                    return [.. pods.Items.Where(pod => Watches(pod, cluster.Namespace))];
                }
            }
            catch (Exception error)
                when (error is KubernetesApiException or KubernetesUnreachableException or UserErrorException)
            {
                // This is no error, as the callers can do without the operator's pods.
            }
        }

        return [];
    }

    /// <summary>Returns the operator's own container. A service mesh may put its proxy first.</summary>
    public static V1Container? ContainerOf(V1Pod pod) =>
        pod.Spec?.Containers.FirstOrDefault(container => container.Args is ["run", ..]);

    static bool Watches(V1Pod pod, string ns) => pod is { Metadata.DeletionTimestamp: null, Status.Phase: "Running" }
        && ContainerOf(pod)?.Args is { } args
        && (args.Contains($"--namespace={ns}")
            || !args.Any(arg => arg.StartsWith("--namespace", StringComparison.Ordinal)));
}
