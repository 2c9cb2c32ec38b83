using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Autoscaling;

/// <summary>Finds a HorizontalPodAutoscaler that scales a cluster with <c>spec.autoscaling</c> too.</summary>
static class OtherAutoscalers
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);
    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    public static async Task<ClusterObservation> AddToAsync(
        ClusterObservation seen, ResultCache cache, IKubernetesApi api, TimeProvider time)
    {
        var name = seen.Cluster.Spec.Autoscaling is null
            ? null
            : await cache.GetOrCompute(
                nameof(OtherAutoscalers), seen.At.Ticks / PollInterval.Ticks, () => FindAsync(seen, api, time));
        return name is null ? seen : seen with { Usage = seen.Usage with { OtherAutoscaler = name } };
    }

    /// <summary>Returns the HPA's name; null if there is none or the request fails.</summary>
    static async Task<string?> FindAsync(ClusterObservation seen, IKubernetesApi api, TimeProvider time)
    {
        try
        {
            using var timeout = new CancellationTokenSource(RequestTimeout, time);
            var all = await api.ListAsync<V1HorizontalPodAutoscaler>(
                seen.Key.Namespace, new() { ResourceVersion = "0" }, timeout.Token);
            var target = new V1ScaleTarget(seen.Cluster.Kind, seen.Key.Name);
            return all.Items.FirstOrDefault(one => one.Spec?.ScaleTargetRef == target)?.Metadata.Name;
        }
        catch (Exception error)
            when (error is KubernetesApiException or KubernetesUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }
}
