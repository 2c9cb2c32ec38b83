namespace Slotwise.Redis;

/// <summary>A connection of a cluster client, used by one call at a time. Its endpoint is the announced one.</summary>
sealed class PooledConnection(RedisEndpoint endpoint, RedisConnection connection)
{
    static readonly RedisCommand ReadOnly = new("READONLY");
    static readonly RedisCommand ReadWrite = new("READWRITE");

    bool _isReadOnly;

    public RedisEndpoint Endpoint => endpoint;

    public bool IsUsable => connection.IsUsable;

    /// <summary>When it was last given back, as a timestamp of the client's clock.</summary>
    public long IdleSince { get; set; }

    /// <summary>Sends a batch; with <paramref name="readOnly"/> a replica answers reads itself.</summary>
    public async Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, bool readOnly, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (_isReadOnly == readOnly)
        {
            return await connection.ExecuteAsync(commands, timeout, cancellationToken);
        }

        // left read-only, a master that became a replica would answer with old values instead of MOVED
        var replies = await connection.ExecuteAsync([readOnly ? ReadOnly : ReadWrite, .. commands], timeout, cancellationToken);
        _isReadOnly = readOnly;
        return [.. replies.Skip(1)];
    }

    public void Close() => connection.Close();
}
