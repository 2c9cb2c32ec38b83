using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>Decides how often an idle shard (one not endangered by writes) and its replicas are polled.</summary>
/// <param name="fleetInterval">The shortest interval that keeps all idle shards within their shared poll rate.</param>
public sealed class PollSchedule(Func<TimeSpan> fleetInterval)
{
    /// <summary>
    /// The worst-case write rate, in bytes per second, that the idle poll interval must allow for. The memory watchdog
    /// in start.sh assumes the same.
    /// </summary>
    const double FullSpeed = 500e6;

    /// <summary>The number of polls of an idle master for each poll of its replicas.</summary>
    const int PollsPerReplicaPoll = 5;

    /// <summary>This many new connections to the master trigger a poll, to raise the replicas' client limit.</summary>
    const int NotableConnections = 100;

    (int Polls, long Connections) _sinceReplicas = (PollsPerReplicaPoll, 0);

    /// <summary>
    /// Returns the idle poll interval: 1 s, or less if writes at full speed would use up half of a full server's
    /// headroom sooner.
    /// </summary>
    public TimeSpan IdleInterval(IEnumerable<MemoryTracker> servers)
    {
        var headroom = servers.Select(MemoryOf).Where(memory => memory is { IsTight: true }).Min(one => one?.Headroom);
        var seconds = Math.Clamp(headroom / 2 / FullSpeed ?? 1, 0.1, 1);
        return TimeSpan.FromSeconds(Math.Max(seconds, fleetInterval().TotalSeconds));
    }

    /// <summary>
    /// Whether to poll the replicas now. Their memory use mirrors the master's, so they are polled rarely while it has
    /// headroom.
    /// </summary>
    public bool TryPollReplicas(MemoryTracker master, IEnumerable<MemoryTracker> replicas, bool awaitsReplica)
    {
        var connections = master.Info.Number("connected_clients");
        var isTight = replicas.Any(replica => MemoryOf(replica) is { IsTight: true }
            || ContainerMemory.Of(master.Info, replica.Limit) is { IsTight: true });
        var isDue = isTight || awaitsReplica || master.Info.Number("mem_clients_slaves") > 0
            || MemoryOf(master) is { IsTight: true }
            || connections - _sinceReplicas.Connections >= NotableConnections
            || _sinceReplicas.Polls >= PollsPerReplicaPoll;
        _sinceReplicas = isDue ? (1, connections) : _sinceReplicas with { Polls = _sinceReplicas.Polls + 1 };
        return isDue;
    }

    static ContainerMemory? MemoryOf(MemoryTracker server) => ContainerMemory.Of(server.Info, server.ProcessLimit);
}
