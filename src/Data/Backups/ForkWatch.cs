using Slotwise.Data.Servers;
using Slotwise.Redis.Sizes;

namespace Slotwise.Data.Backups;

/// <summary>
/// Aborts a snapshot as soon as it endangers its server, because a backup can be retried but a lost shard cannot. The
/// operator normally throttles writes to protect memory; the memory check here is for when it is down.
/// </summary>
static class ForkWatch
{
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "memory", "persistence", "replication");

    /// <returns>Why the snapshot must be aborted; null once it has finished.</returns>
    public static async Task<TransferException?> WatchAsync(
        IReadOnlyList<Server> sources, Task copying, CancellationToken token)
    {
        var watches = sources.Select(source => WatchAsync(source, copying, token));
        await foreach (var watch in Task.WhenEach(watches))
        {
            // Ignore a failure to monitor a server: if it is unresponsive, its unfinished snapshot fails anyway.
            if (watch.IsCompletedSuccessfully && await watch is { } danger)
            {
                return danger;
            }
        }

        return null;
    }

    static async Task<TransferException?> WatchAsync(Server source, Task copying, CancellationToken token)
    {
        while (await Task.WhenAny(copying, Task.Delay(250, CancellationToken.None)) != copying)
        {
            if (FindDanger(source, await source.QueryAsync(Info, token)) is { } danger)
            {
                return danger;
            }
        }

        return null;
    }

    static TransferException? FindDanger(Server source, RedisInfo info)
    {
        // The backup's connection is listed as a replica with port 0. Once it is online, the RDB transfer is over.
        if (!info.Replicas.Any(reader => reader is { Port: 0, State: not "online" }))
        {
            return null;
        }

        var memory = ContainerMemory.Of(info, source.Address.MemoryLimit);
        return info["shutdown_in_milliseconds"] is not null
                ? new(Failure.Interrupted, $"{source} is shutting down: try again when the cluster is Ready")
            : info.Replicas.Any(replica => replica is { Port: not 0, State: "wait_bgsave" })
                ? new(Failure.Interrupted, $"a replica needs a copy from {source}: try again when the cluster is Ready")
            : memory?.Resident + info.CopyOnWriteMemory > memory?.Ceiling
                ? new(Failure.NoMemoryForFork, $"writes during the copy brought {source} close to its limit: "
                    + "raise spec.resources.limits.memory, or lower spec.maxMemoryPercent")
            : null;
    }
}
