using Slotwise.Tools.Live;

namespace Slotwise.Tools.Doctor;

/// <summary>Finds the pods of the operator.</summary>
static class OperatorPods
{
    public static ListOptions Selection { get; } = new() { LabelSelector = $"{RedisClusterLabels.Name}=slotwise" };

    /// <summary>Null is all namespaces. Who may not list those may still see the usual places.</summary>
    public static string?[] PlacesFor(NamespacedName cluster) => [null, cluster.Namespace, "slotwise-system"];

    /// <summary>Those that run and look after the cluster's namespace; none where they cannot be read.</summary>
    public static async Task<IReadOnlyList<V1Pod>> FindAsync(
        LiveApi api, NamespacedName cluster, CancellationToken cancellationToken)
    {
        foreach (var place in PlacesFor(cluster))
        {
            try
            {
                var pods = await api.AskAsync(
                    (client, token) => client.ListAsync<V1Pod>(place, Selection, token), cancellationToken);
                if (place is null || pods.Items.Count > 0)
                {
                    return [.. pods.Items.Where(pod => LooksAfter(pod, cluster.Namespace))];
                }
            }
            catch (Exception error)
                when (error is KubernetesApiException or KubernetesUnreachableException or UserErrorException)
            {
                // They only serve a recommendation, so the examination is complete without them.
            }
        }

        return [];
    }

    static bool LooksAfter(V1Pod pod, string ns) => pod is { Metadata.DeletionTimestamp: null, Status.Phase: "Running" }
        && pod.Spec?.Containers.FirstOrDefault(container => container.Args is ["run", ..])?.Args is { } args
        && (args.Contains($"--namespace={ns}")
            || !args.Any(arg => arg.StartsWith("--namespace", StringComparison.Ordinal)));
}
