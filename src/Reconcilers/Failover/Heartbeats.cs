using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Pings the masters between passes, and starts a pass when one falls silent. A node that loses its power closes no
/// connection, and Kubernetes reports it only after most of a minute.
/// </summary>
/// <param name="onMissed">Receives the cluster with a master that does not answer.</param>
public sealed class Heartbeats(IRedisNodes redis, TimeProvider time, Action<NamespacedName> onMissed) : IClusterWatcher
{
    /// <summary>All masters share this many pings, so that a large fleet costs little processor time.</summary>
    const double PingsPerSecond = 100;

    const double LeastSeconds = 5;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1.5);

    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, Beat> _beats = [];
    int _masters;

    /// <summary>Stops the pings, as the reconcile needs the same connections.</summary>
    public void BeforeReconcile(NamespacedName key) => Forget(key);

    public void AfterReconcile(ClusterView view)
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

    public void Forget(NamespacedName key)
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
            onMissed(key);
        }
    }

    sealed record Beat(ITimer Timer, int Masters);
}
