using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>When a shard is polled while its writes threaten nothing, and when its replicas are polled too.</summary>
/// <param name="fleetInterval">The least interval with which all calm shards stay within their share of polls.</param>
public sealed class PollSchedule(Func<TimeSpan> fleetInterval)
{
    /// <summary>Bytes a second that clients may begin to write at any moment. start.sh assumes the same.</summary>
    const double FullSpeed = 500e6;

    /// <summary>A calm replica is polled once in so many polls of its master.</summary>
    const int PollsPerReplicaPoll = 5;

    /// <summary>A replica's limit for clients must be raised before so many more could reconnect to it.</summary>
    const int NotableConnections = 100;

    (int Polls, long Connections) _sinceReplicas = (PollsPerReplicaPoll, 0);

    /// <summary>A second; less if writes at full speed would use up half of a full server's headroom sooner.</summary>
    public TimeSpan CalmInterval(IEnumerable<ServerTrack> servers)
    {
        var headroom = servers.Select(MemoryOf).Where(memory => memory is { IsTight: true }).Min(one => one?.Room);
        var seconds = Math.Clamp(headroom / 2 / FullSpeed ?? 1, 0.1, 1);
        return TimeSpan.FromSeconds(Math.Max(seconds, fleetInterval().TotalSeconds));
    }

    /// <summary>A replica holds what its master holds, so it needs few polls while the master has headroom.</summary>
    public bool TryPollReplicas(ServerTrack master, IEnumerable<ServerTrack> replicas, bool awaitsReplica)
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

    static ContainerMemory? MemoryOf(ServerTrack server) => ContainerMemory.Of(server.Info, server.ProcessLimit);
}
