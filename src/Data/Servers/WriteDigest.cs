using System.IO.Hashing;

namespace Slotwise.Data.Servers;

/// <summary>
/// A digest of the masters' write counters. Two equal digests prove that no command changed a key in between. Expiry
/// does not change the digest, but a restart, a failover, a slot move or a save does.
/// </summary>
static class WriteDigest
{
    static readonly RedisCommand<RedisInfo> Counters = ServerCommands.Info("server", "persistence");

    /// <param name="masters">Each master's INFO, with the server and persistence sections.</param>
    public static string Of(IEnumerable<RedisInfo> masters)
    {
        var counters = masters
            .Select(info => $"{info.RunId} {info["rdb_changes_since_last_save"]} {info["rdb_last_save_time"]}")
            .Order(StringComparer.Ordinal);
        return $"{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(string.Join('\n', counters))):x16}";
    }

    public static async Task<string> QueryAsync(ConnectedCluster cluster, CancellationToken token)
    {
        var owners = cluster.Shards.Where(shard => !shard.Node.Slots.IsEmpty);
        return Of(await Task.WhenAll(owners.Select(shard => shard.Master.QueryAsync(Counters, token))));
    }
}
