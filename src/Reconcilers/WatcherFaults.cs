using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>Logs the unexpected exceptions of watchers, and records them as events of their clusters.</summary>
/// <param name="findCluster">Returns a cluster; null if it has been deleted.</param>
public sealed partial class WatcherFaults(
    Func<NamespacedName, RedisCluster?> findCluster, IEventRecorder events, TimeProvider time, ILogger logger)
{
    /// <summary>The least time between two reports of the same fault, as a loop can fail ten times a second.</summary>
    static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly List<(NamespacedName Cluster, string Message, long At)> _recent = [];

    public void Report(NamespacedName cluster, IClusterWatcher watcher, Exception fault)
    {
        // The exception's own message stays out of the event, as nothing is known about what it quotes (law 12).
        var message = $"the operator's {watcher.GetType().Name} failed with {fault.GetType().Name}, and tries again. "
            + "Reconciles continue. This is a bug in Slotwise: report it with the operator's log";
        lock (_lock)
        {
            _recent.RemoveAll(one => time.GetElapsedTime(one.At) >= RepeatAfter);
            if (_recent.Exists(one => one.Cluster == cluster && one.Message == message))
            {
                return;
            }

            _recent.Add((cluster, message, time.GetTimestamp()));
        }

        Log(logger, cluster, message, fault);
        if (findCluster(cluster) is { } resource)
        {
            events.Record(resource, EventType.Warning, "WatcherFailed", "Report", message);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Cluster}: {Fault}")]
    static partial void Log(ILogger logger, NamespacedName cluster, string fault, Exception exception);
}
