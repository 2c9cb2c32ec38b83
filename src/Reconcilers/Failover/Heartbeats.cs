using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Pings the masters between passes, and starts a pass when one falls silent. A node that loses its power closes no
/// connection, and Kubernetes reports it only after most of a minute.
/// </summary>
public sealed class Heartbeats(IRedisNodes redis, TimeProvider time)
{
    /// <summary>All masters share this many pings, so that a large fleet costs little processor time.</summary>
    const double PingsPerSecond = 100;

    const double LeastSeconds = 5;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1.5);

    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, Beat> _beats = [];
    int _masters;

    /// <summary>Gets the cluster with a master that does not answer.</summary>
    public Action<NamespacedName>? Missed { get; set; }

    /// <summary>For the end of a pass.</summary>
    public void Start(ClusterView view)
    {
        var key = view.Observation.Key;
        var login = Credentials.ForOperator(view.Observation.CredentialsSecret);
        List<ServerReference> masters = [.. view.Masters.Select(master => master.Reference)];
        lock (_lock)
        {
            _masters += masters.Count;
            var interval = TimeSpan.FromSeconds(Math.Max(LeastSeconds, _masters / PingsPerSecond));
            var timer = time.CreateTimer(state => _ = PingAsync(key, masters, login), null, interval, interval);
            _beats.Add(key, new Beat(timer, masters.Count));
        }
    }

    /// <summary>For the beginning of a pass, which needs the same connections.</summary>
    public void Stop(NamespacedName key)
    {
        lock (_lock)
        {
            if (_beats.Remove(key, out var beat))
            {
                _masters -= beat.Masters;
                beat.Timer.Dispose();
            }
        }
    }

    async Task PingAsync(NamespacedName key, List<ServerReference> masters, RedisCredentials? login)
    {
        try
        {
            await Task.WhenAll(masters.Select(master => redis.Get(master.Endpoint, master.PodUid, login)
                .ExecuteAsync([ServerCommands.Ping], AnswerWithin, CancellationToken.None)));
        }
        catch (RedisException)
        {
            Missed?.Invoke(key);
        }
    }

    sealed record Beat(ITimer Timer, int Masters);
}
