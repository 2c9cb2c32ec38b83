using System.Diagnostics;
using Slotwise.Data.Servers;
using Slotwise.Redis.Sizes;

namespace Slotwise.Data.Backups;

/// <summary>Chooses the server to back up each shard from, and waits until it is ready.</summary>
static class SnapshotSources
{
    static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(30);
    static readonly TimeSpan ForkExitTimeout = TimeSpan.FromMinutes(10);

    public static Server Choose(Shard shard)
    {
        var servers = shard.Replicas.Where(replica => IsUsableReplica(replica.Info, shard.Master.Info))
            .OrderBy(replica => replica.Info.HasFork)
            .ThenByDescending(replica => replica.Info.ReplicaOffset)
            .DefaultIfEmpty(shard.Master)
            .ToList();
        return servers.Find(server => MemoryOf(server) is not { CanFork: false })
            ?? throw new TransferException(
                Failure.NoMemoryForFork,
                $"{servers[0]} needs {ByteText.Of(MemoryOf(servers[0])!.Value.LimitToFork)} to fork, and may use "
                + $"{ByteText.Of(servers[0].Address.MemoryLimit!.Value)}: raise spec.resources.limits.memory");
    }

    /// <summary>Waits until the source can fork at once, and has every write from before the backup.</summary>
    public static async Task AwaitAsync(Shard shard, Server source, CancellationToken token)
    {
        for (var waited = Stopwatch.StartNew(); await HasForkAsync(source, token); await Task.Delay(50, token))
        {
            if (waited.Elapsed > ForkExitTimeout)
            {
                throw new TransferException(
                    Failure.ClusterUnavailable,
                    $"{source} has been saving its keys for {ForkExitTimeout.TotalMinutes} minutes: check its volume");
            }
        }

        await AwaitWritesAsync(shard, source, token);
    }

    public static async Task AwaitWritesAsync(Shard shard, Server source, CancellationToken token)
    {
        if (source != shard.Master && !await shard.TryCatchUpAsync(source, CatchUpTimeout, token))
        {
            throw new TransferException(
                Failure.Interrupted,
                $"{source} is over {CatchUpTimeout.TotalSeconds} s behind its master: see slotwise doctor");
        }
    }

    public static string FormatVersion(RedisInfo info) =>
        info.IsValkey ? $"valkey {info.ValkeyVersion}" : $"redis {info.RedisVersion}";

    /// <summary>
    /// Whether a replica is up and not older than its master. An older one silently skips new commands.
    /// </summary>
    public static bool IsUsableReplica(RedisInfo replica, RedisInfo master) =>
        replica.IsMasterLinkUp && replica.IsValkey == master.IsValkey && VersionOf(replica) >= VersionOf(master);

    static Version? VersionOf(RedisInfo info) =>
        Version.TryParse(info.ValkeyVersion ?? info.RedisVersion, out var full) ? new(full.Major, full.Minor) : null;

    static ContainerMemory? MemoryOf(Server server) => ContainerMemory.Of(server.Info, server.Address.MemoryLimit);

    static async Task<bool> HasForkAsync(Server server, CancellationToken token) =>
        (await server.QueryAsync(ServerCommands.Info("persistence"), token)).HasFork;
}
