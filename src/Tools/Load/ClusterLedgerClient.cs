using Slotwise.Applications;

namespace Slotwise.Tools.Load;

/// <summary>Adapts StackExchange.Redis for <c>slotwise load</c>. The callback names a server's shard.</summary>
sealed class ClusterLedgerClient(ApplicationClient client, Func<RedisEndpoint, string?> shardAt) : ILedgerClient
{
    static readonly RedisCallOptions Write = new();
    static readonly RedisCallOptions Read = new() { IsIdempotent = true };
    static readonly RedisCallOptions ReadReplica = new() { IsIdempotent = true, ReadFrom = ReadFrom.Replica };

    public long Redirects => client.Redirects;

    public async Task<LedgerReply> ExecuteAsync(RedisCommand command, bool isRead, ReadFrom from, CancellationToken cancellationToken)
    {
        var (reply, server) = await client.ExecuteWithServerAsync(
            command, !isRead ? Write : from == ReadFrom.Replica ? ReadReplica : Read, cancellationToken);
        return new LedgerReply(reply, server);
    }

    public string? ShardOf(int slot) => client.MasterOf(slot) is { } master ? shardAt(master) : null;
}
