using System.Net;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.PortForward;

/// <summary>
/// Watches the names, addresses and readiness of a cluster's pods. A user is waiting, so it retries every second after
/// an API server outage, where an informer would back off for up to a minute.
/// </summary>
sealed class PodWatcher(LiveApi api, NamespacedName cluster, ForwardText text)
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    static readonly TimeSpan WatchTimeout = TimeSpan.FromMinutes(30);

    /// <summary>How long to wait for a pod with an unknown IP. Servers may report it before the kubelet does.</summary>
    static readonly TimeSpan AddressTimeout = TimeSpan.FromSeconds(2);

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    readonly Lock _lock = new();
    readonly Dictionary<string, Readiness> _pods = [];

    // Old addresses are kept, as servers report them until the new pod has contacted them.
    readonly Dictionary<string, string> _podsByAddress = [];
    readonly Dictionary<string, long> _missedSince = [];
    string _version = "";

    enum Readiness
    {
        Ready,
        Running,
        NotRunning,
    }

    /// <exception cref="UserErrorException">Listing is forbidden, or the API server does not answer.</exception>
    public async Task ListAsync(CancellationToken cancellationToken) => Replace(await api.ListWithVersionAsync<V1Pod>(cluster, RedisClusterLabels.Cluster, cancellationToken));

    /// <summary>Watches the pods from the last list on, until cancelled.</summary>
    /// <param name="onPod">Receives each pod's name, possibly many times.</param>
    /// <param name="cancellationToken">Stops the watch.</param>
    /// <exception cref="UserErrorException">The user may not watch them.</exception>
    public async Task FollowAsync(Action<string> onPod, CancellationToken cancellationToken)
    {
        var selector = $"{RedisClusterLabels.Cluster}={cluster.Name}";
        for (var (isListed, isApiDown) = (true, false); ; isListed = false)
        {
            try
            {
                if (!isListed)
                {
                    await Task.Delay(RetryDelay, cancellationToken);
                    Replace(await api.Client.ListAsync<V1Pod>(cluster.Namespace, new ListOptions { LabelSelector = selector, Limit = null }, cancellationToken));
                }

                if (isApiDown)
                {
                    isApiDown = false;
                    text.WriteRecovery();
                }

                _pods.Keys.OrderBy(pod => pod.Length).ThenBy(pod => pod, StringComparer.Ordinal).ToList().ForEach(onPod);
                await WatchAsync(
                    new WatchOptions { LabelSelector = selector, ResourceVersion = _version, Timeout = WatchTimeout },
                    onPod,
                    cancellationToken);
            }
            catch (KubernetesApiException error) when (error.IsForbidden && isListed)
            {
                throw new UserErrorException($"you may not watch pods in namespace {cluster.Namespace}: ask for a role that allows list and watch on pods, or use another --context", error);
            }
            catch (Exception error) when (ErrorText.TryDescribe(error) is { } line && error is not UserErrorException)
            {
                if (!isApiDown && error is not KubernetesApiException { IsExpired: true })
                {
                    isApiDown = true;
                    text.Warn($"{line}; trying again every second");
                }
            }
        }
    }

    /// <summary>
    /// Lists running pods, ready ones first. Among equally ready pods, the given one comes first and the rest are
    /// shuffled.
    /// </summary>
    public IReadOnlyList<string> MostReadyFirst(string? preferred)
    {
        lock (_lock)
        {
            var running = _pods.Where(pod => pod.Value != Readiness.NotRunning).Shuffle();
            return [.. running.OrderBy(pod => (pod.Value, pod.Key != preferred)).Select(pod => pod.Key)];
        }
    }

    /// <summary>
    /// Finds the pod that last had the address. Waits for an unknown address only on its first lookup.
    /// </summary>
    public async ValueTask<string?> FindAtAsync(string ip, CancellationToken cancellationToken)
    {
        for (var address = Canonical(ip); ; await Task.Delay(PollInterval, cancellationToken))
        {
            bool isNew;
            lock (_lock)
            {
                if (_podsByAddress.TryGetValue(address, out var pod))
                {
                    return pod;
                }

                isNew = _missedSince.TryAdd(address, TimeProvider.System.GetTimestamp());
                if (TimeProvider.System.GetElapsedTime(_missedSince[address]) > AddressTimeout)
                {
                    return null;
                }
            }

            if (isNew)
            {
                await ReadAnnouncedAsync(address, cancellationToken);
            }
        }
    }

    /// <summary>Maps the per-pod Services' IPs to their pods, as servers report those with spec.announce.</summary>
    async Task ReadAnnouncedAsync(string missed, CancellationToken cancellationToken)
    {
        try
        {
            var options = new ListOptions { LabelSelector = $"{RedisClusterLabels.Cluster}={cluster.Name}" };
            var list = await api.Client.ListAsync<V1Service>(
                cluster.Namespace, options with { Limit = null }, cancellationToken);
            lock (_lock)
            {
                foreach (var service in list.Items)
                {
                    if (PodServices.PodOf(cluster.Name, service.Metadata.Name!) is { } pod)
                    {
                        _podsByAddress[Canonical(service.Spec!.ClusterIP!)] = pod;
                    }
                }
            }
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            text.Warn($"no pod has the address {missed}: with spec.announce, ask for a role that may list services");
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            // The pod watch (FollowAsync) reports the outage. The lookup is retried after it has relisted the pods.
        }
    }

    static string Canonical(string ip) => IPAddress.TryParse(ip, out var address) ? address.ToString() : ip;

    async Task WatchAsync(WatchOptions options, Action<string> onPod, CancellationToken cancellationToken)
    {
        await foreach (var change in api.Client.WatchAsync<V1Pod>(cluster.Namespace, options, cancellationToken))
        {
            if (change.Object is { Metadata.Name: { } name } pod)
            {
                Record(pod, exists: change.Type != WatchEventType.Deleted);
                onPod(name);
            }
        }
    }

    void Replace(KubernetesList<V1Pod> list)
    {
        lock (_lock)
        {
            _version = list.ResourceVersion;
            _pods.Clear();
            _missedSince.Clear();
            foreach (var pod in list.Items)
            {
                Record(pod, exists: true);
            }
        }
    }

    void Record(V1Pod pod, bool exists)
    {
        var seen = new PodObservation(pod, Shard: 0, Ordinal: 0, Server: null, WhyNoAnswer: null);
        lock (_lock)
        {
            _pods[seen.Name] = !exists || !seen.IsRunning ? Readiness.NotRunning : seen.IsServerReady && !seen.IsTerminating ? Readiness.Ready : Readiness.Running;

            // A terminated pod still shows its address, which another pod may have by now.
            if (exists && seen.Address is { Length: > 0 } address && (seen.IsRunning || !_podsByAddress.ContainsKey(Canonical(address))))
            {
                _podsByAddress[Canonical(address)] = seen.Name;
            }
        }
    }
}
