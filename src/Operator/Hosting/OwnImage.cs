using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Finds the operator's own image, which gateways also run. It is read from the operator's pod, so it is correct for
/// any installation or mirror. The read never blocks a reconcile.
/// </summary>
sealed class OwnImage(IKubernetesApi kubernetes, NamespacedName pod, TimeProvider time)
{
    const string Container = "slotwise";

    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    readonly Lock _lock = new();
    readonly HashSet<NamespacedName> _waiting = [];
    long? _readAt;
    string? _image;

    /// <summary>
    /// Called once the operator's pod has been read, for each cluster that asked for the image meanwhile.
    /// </summary>
    public Action<NamespacedName>? Changed { get; set; }

    /// <summary>Gets the image, which is null if the operator runs in no pod, or may not read its pod.</summary>
    /// <returns>False until the API server has responded for the first time.</returns>
    public bool TryFind(NamespacedName cluster, out string? image)
    {
        lock (_lock)
        {
            var isDue = _image is null && (_readAt is not { } then || time.GetElapsedTime(then) > RetryInterval);
            if (isDue && _waiting.Add(cluster) && _waiting.Count == 1)
            {
                _ = Task.Run(ReadAsync);
            }

            image = _image;
            return _readAt is not null;
        }
    }

    async Task ReadAsync()
    {
        string? image = null;
        try
        {
            var containers = (await kubernetes.GetAsync<V1Pod>(pod.Namespace, pod.Name, CancellationToken.None)).Spec?.Containers;
            image = containers?.FirstOrDefault(container => container.Name == Container)?.Image;
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            // The operator's own image stays unknown. A cluster that needs it reports the remedy in a condition.
        }

        List<NamespacedName> waiting;
        lock (_lock)
        {
            _image = image;
            _readAt = time.GetTimestamp();
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        waiting.ForEach(cluster => Changed?.Invoke(cluster));
    }
}
