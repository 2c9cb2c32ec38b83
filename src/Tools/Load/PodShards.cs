using Slotwise.Applications;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Load;

/// <summary>Maps server addresses to shards, using the pods' labels.</summary>
sealed class PodShards
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    readonly bool _isForwarded;
    volatile Dictionary<RedisEndpoint, string> _shards;

    public PodShards(ClusterSnapshot snapshot) =>
        (_shards, _isForwarded) = (Read(snapshot), snapshot.Forward is not null);

    /// <summary>The name of the shard, or null for an address that no known pod has.</summary>
    public string? ShardAt(RedisEndpoint endpoint) => _shards.GetValueOrDefault(endpoint with { Tls = null });

    /// <summary>
    /// Keeps the map from server addresses to shards current until cancelled, by rereading the pods whenever a master
    /// has an unknown address. Polls continuously if masters use hostnames, which survive a pod's replacement, or are
    /// reached through the API server.
    /// </summary>
    public async Task WatchAsync(
        ApplicationClient client,
        Func<CancellationToken, Task<ClusterSnapshot>> readAsync,
        TimeProvider time,
        CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(Interval, time, stop);
                if (_isForwarded
                    || client.Masters.Any(master => ShardAt(master) is null || Uri.CheckHostName(master.Host) == UriHostNameType.Dns))
                {
                    _shards = Read(await readAsync(stop));
                }
            }
            catch (Exception error) when (error is OperationCanceledException || ErrorText.TryDescribe(error) is not null)
            {
                // The pods could not be read. Keep the old addresses, and retry in a second.
            }
        }
    }

    static Dictionary<RedisEndpoint, string> Read(ClusterSnapshot snapshot)
    {
        var shards = new Dictionary<RedisEndpoint, string>();
        foreach (var pod in snapshot.Pods)
        {
            if (pod.Endpoint is { } endpoint)
            {
                var shard = pod.Shard.ToString(CultureInfo.InvariantCulture);
                shards[endpoint with { Tls = null }] = shard;
                shards[new RedisEndpoint(snapshot.HostOf(pod), endpoint.Port)] = shard;
                shards[new RedisEndpoint(pod.Server?.Myself.Ip ?? endpoint.Host, endpoint.Port)] = shard;
            }
        }

        return shards;
    }
}
