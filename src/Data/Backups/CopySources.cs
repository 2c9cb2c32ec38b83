using System.Diagnostics;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>Which server of a shard makes its copy, and when that server is ready for it.</summary>
static class CopySources
{
    static readonly TimeSpan CatchesUpWithin = TimeSpan.FromSeconds(30);
    static readonly TimeSpan ChildEndsWithin = TimeSpan.FromMinutes(10);

    public static Server Choose(Shard shard)
    {
        var servers = shard.Replicas.Where(replica => IsExactCopy(replica.Info, shard.Master.Info))
            .OrderBy(replica => HasChild(replica.Info))
            .ThenByDescending(replica => replica.Info.ReplicaOffset)
            .DefaultIfEmpty(shard.Master)
            .ToList();
        return servers.Find(server => !(NeededToFork(server) > server.Address.MemoryLimit))
            ?? throw new TransferException(
                Failure.NoMemoryForFork,
                $"{servers[0]} needs {ByteText.Of(NeededToFork(servers[0]))} to fork, and may use "
                + $"{ByteText.Of(servers[0].Address.MemoryLimit!.Value)}: raise spec.resources.limits.memory");
    }

    /// <summary>Waits until the source can fork at once, and has every write from before the backup.</summary>
    public static async Task AwaitAsync(Shard shard, Server source, CancellationToken token)
    {
        for (var waited = Stopwatch.StartNew(); await HasChildAsync(source, token); await Task.Delay(50, token))
        {
            if (waited.Elapsed > ChildEndsWithin)
            {
                throw new TransferException(
                    Failure.ClusterUnavailable,
                    $"{source} has been saving its keys for {ChildEndsWithin.TotalMinutes} minutes: check its volume");
            }
        }

        await AwaitWritesAsync(shard, source, token);
    }

    public static async Task AwaitWritesAsync(Shard shard, Server source, CancellationToken token)
    {
        if (source != shard.Master && !await shard.TryCatchUpAsync(source, CatchesUpWithin, token))
        {
            throw new TransferException(
                Failure.Interrupted,
                $"{source} is over {CatchesUpWithin.TotalSeconds} s behind its master: see slotwise doctor");
        }
    }

    public static string NameVersion(RedisInfo info) =>
        info.IsValkey ? $"valkey {info.ValkeyVersion}" : $"redis {info.RedisVersion}";

    public static long Bytes(RedisInfo info, string field) => long.TryParse(info[field], out var bytes) ? bytes : 0;

    /// <summary>During an upgrade, an older replica skips commands that it does not know, and seems in sync.</summary>
    public static bool IsExactCopy(RedisInfo replica, RedisInfo master) =>
        replica.IsMasterLinkUp && replica.IsValkey == master.IsValkey && VersionOf(replica) >= VersionOf(master);

    static Version? VersionOf(RedisInfo info) =>
        Version.TryParse(info.ValkeyVersion ?? info.RedisVersion, out var full) ? new(full.Major, full.Minor) : null;

    /// <summary>A fork copies the pages that change meanwhile. A tenth of them is assumed.</summary>
    static long NeededToFork(Server server) => Bytes(server.Info, "used_memory_rss") + (server.Info.UsedMemory / 10);

    static bool HasChild(RedisInfo info) =>
        info["rdb_bgsave_in_progress"] == "1" || info["aof_rewrite_in_progress"] == "1";

    static async Task<bool> HasChildAsync(Server server, CancellationToken token) =>
        HasChild(await server.AskAsync(ServerCommands.Info("persistence"), token));
}
