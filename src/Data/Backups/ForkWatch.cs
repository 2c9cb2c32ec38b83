using Slotwise.Data.Servers;
using Slotwise.Redis.Sizes;

namespace Slotwise.Data.Backups;

/// <summary>
/// Ends a copy as soon as it stands in its server's way. A backup can be repeated, and a shard cannot. The
/// operator slows writes so that the memory suffices; the check of memory here is for the time without an operator.
/// </summary>
static class ForkWatch
{
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "memory", "persistence", "replication");

    /// <returns>Why the copy has to end; null once it has ended by itself.</returns>
    public static async Task<TransferException?> WatchAsync(
        IReadOnlyList<Server> sources, Task copying, CancellationToken token)
    {
        var watches = sources.Select(source => WatchAsync(source, copying, token));
        await foreach (var watch in Task.WhenEach(watches))
        {
            // A server that does not answer fails its own copy, unless that copy is complete.
            if (watch.IsCompletedSuccessfully && await watch is { } harm)
            {
                return harm;
            }
        }

        return null;
    }

    static async Task<TransferException?> WatchAsync(Server source, Task copying, CancellationToken token)
    {
        while (await Task.WhenAny(copying, Task.Delay(250, CancellationToken.None)) != copying)
        {
            if (FindHarm(source, await source.AskAsync(Info, token)) is { } harm)
            {
                return harm;
            }
        }

        return null;
    }

    static TransferException? FindHarm(Server source, RedisInfo info)
    {
        // Unlike a replica, the reader names no port. One that is online has only the stream.
        if (!info.Replicas.Any(reader => reader is { Port: 0, State: not "online" }))
        {
            return null;
        }

        var memory = ContainerMemory.Of(info, source.Address.MemoryLimit);
        return info["shutdown_in_milliseconds"] is not null
                ? new(Failure.Interrupted, $"{source} is ending: try again when the cluster is Ready")
            : info.Replicas.Any(replica => replica is { Port: not 0, State: "wait_bgsave" })
                ? new(Failure.Interrupted, $"a replica needs a copy from {source}: try again when the cluster is Ready")
            : memory?.Resident + info.CopiedMemory > memory?.Ceiling
                ? new(Failure.NoMemoryForFork, $"writes during the copy brought {source} close to its limit: "
                    + "raise spec.resources.limits.memory, or lower spec.maxMemoryPercent")
            : null;
    }
}
