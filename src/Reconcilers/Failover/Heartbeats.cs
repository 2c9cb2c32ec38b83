using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Pings the masters between reconciles, and triggers a reconcile when one is unresponsive. A node that loses power
/// closes no connections, and Kubernetes takes most of a minute to report it.
/// </summary>
/// <param name="onMissed">Called with the cluster whose master did not answer.</param>
public sealed class Heartbeats(
    IRedisServers redis, TimeProvider time, Action<NamespacedName> onMissed, WatcherFaultHandler onFault)
    : IClusterWatcher
{
    /// <summary>The total ping rate across all clusters, which limits CPU use in a large fleet.</summary>
    const double PingsPerSecond = 100;

    const double MinIntervalSeconds = 5;

    static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1.5);

    readonly WatchRegistry<Beat> _beats = new();
    int _masters;

    /// <summary>Stops pinging the cluster's masters, as its reconcile needs the same connections.</summary>
    public void BeforeReconcile(NamespacedName key) => Forget(key);

    public void AfterReconcile(ClusterView view)
    {
        var key = view.Observation.Key;
        var login = Credentials.ForOperator(view.Observation.CredentialsSecret);
        List<ServerReference> masters = [.. view.Masters.Select(master => master.Reference)];
        var allMasters = Interlocked.Add(ref _masters, masters.Count);
        var interval = TimeSpan.FromSeconds(Math.Max(MinIntervalSeconds, allMasters / PingsPerSecond));
        var timer = time.CreateTimer(state => _ = PingAsync(key, masters, login), null, interval, interval);
        Stop(_beats.Update(key, _ => new Beat(timer, masters.Count)));
    }

    public void Forget(NamespacedName key) => Stop(_beats.Remove(key));

    void Stop(Beat? beat)
    {
        Interlocked.Add(ref _masters, -(beat?.Masters ?? 0));
        beat?.Timer.Dispose();
    }

    async Task PingAsync(NamespacedName key, List<ServerReference> masters, RedisCredentials? login)
    {
        try
        {
            await Task.WhenAll(masters.Select(master => redis.Get(master.Endpoint, master.PodUid, login)
                .ExecuteAsync([ServerCommands.Ping], PingTimeout, CancellationToken.None)));
        }
        catch (RedisException)
        {
            onMissed(key);
        }
#pragma warning disable CA1031 // nobody awaits a ping, so whatever it throws has to be reported here
        catch (Exception e)
#pragma warning restore CA1031
        {
            onFault(key, this, e);
            onMissed(key);
        }
    }

    sealed record Beat(ITimer Timer, int Masters);
}
