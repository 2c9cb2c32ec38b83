using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>An RDB snapshot of a server, read with PSYNC like a replica's full sync.</summary>
sealed class Snapshot(BulkConnection connection) : IDisposable
{
    const int EofMarkLength = 40;

    /// <summary>How long to wait for a snapshot to start. An AOF rewrite or a disk-based sync can delay it.</summary>
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(30);

    public Server Server => connection.Server;

    /// <summary>The snapshot's position in the master's replication stream.</summary>
    public (string? ReplicationId, long Offset) Position { get; private set; }

    /// <summary>The connection, for reading the replication stream after the snapshot.</summary>
    public BulkConnection Connection => connection;

    bool HasSentVersion { get; init; }

    public static async Task<Snapshot> PrepareAsync(Server server, CancellationToken token, bool wantsStream = false)
    {
        RedisArgument[] options = wantsStream ? ["capa", "psync2"] : ["rdb-only", 1];
        await server.RunAsync(new(["REPLCONF", "capa", "eof", .. options]), token);
        if (wantsStream && await HasLowLatencyAsync(server, token))
        {
            // Compressing values takes a third of the fork's time. Older servers reject this option.
            await server.SendAsync([new("REPLCONF", "rdb-no-compress", 1)], Server.ReplyTimeout, token);
        }

        // Without a version, Valkey 9 writes an older format and aborts at a hash field TTL. Valkey 7 rejects it.
        var hasVersion = server.Info.ValkeyVersion is { } version
            && await server.SendAsync([new("REPLCONF", "version", version)], Server.ReplyTimeout, token)
                is [{ IsError: false }];
        return new Snapshot(new BulkConnection(server, batchSize: 64, token)) { HasSentVersion = hasVersion };
    }

    /// <summary>
    /// Prepares a connection only for <see cref="TryContinue"/>. It sends no version, because Valkey's CLUSTER SETSLOT
    /// waits for every replica that has sent one.
    /// </summary>
    public static Snapshot PrepareToContinue(Server server, CancellationToken token)
    {
        server.Run(new("REPLCONF", "capa", "eof", "capa", "psync2"), token);
        return new Snapshot(new BulkConnection(server, batchSize: 64, token));
    }

    public void Request()
    {
        connection.WriteCommand("PSYNC", "?", -1);
        connection.Flush();
    }

    /// <summary>Requests a partial resync after an offset. Returns false if the server's backlog lacks it.</summary>
    public bool TryContinue(string replicationId, long offset)
    {
        connection.WriteCommand("PSYNC", replicationId, offset + 1);
        connection.Flush();
        var status = ReadStatus();
        Position = (status.Split(' ').ElementAtOrDefault(1) ?? replicationId, offset);
        return status.StartsWith("CONTINUE", StringComparison.Ordinal);
    }

    /// <summary>Waits for the FULLRESYNC reply, which the server sends right before it forks.</summary>
    public void AwaitFork()
    {
        var status = ReadStatus();
        Position = status.Split(' ') is ["FULLRESYNC", var id, var offset]
            ? (id, long.Parse(offset, CultureInfo.InvariantCulture))
            : throw Server.Refusal("PSYNC", status);
    }

    /// <summary>Reads the RDB file in chunks.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Read()
    {
        var line = ReadLine();
        var buffer = new byte[128 << 10];
        if (line.Content.StartsWith("$EOF:"u8))
        {
            return ReadUntil(line.Content["$EOF:".Length..].ToArray(), buffer);
        }

        return line.Type == RespType.BulkString
            ? connection.ReadExactly(line.Count, buffer)
            : throw Server.Refusal("PSYNC", Encoding.UTF8.GetString(line.Text));
    }

    /// <summary>
    /// Sends REPLCONF ACK to keep the stream alive. The offset is always 0, so WAIT and FAILOVER never count this
    /// reader. It also reports an old version, so that Valkey's CLUSTER SETSLOT does not wait for it.
    /// </summary>
    public void Acknowledge()
    {
        RedisArgument[] version = HasSentVersion ? ["version", "7.2.0"] : [];
        connection.WriteCommand(["REPLCONF", .. version, "ACK", 0]);
        connection.Flush();
    }

    public void Dispose() => connection.Dispose();

    /// <summary>
    /// Whether a PING takes under 1 ms. Only then may the snapshot be requested uncompressed, because between regions
    /// bandwidth costs more than CPU time.
    /// </summary>
    static async Task<bool> HasLowLatencyAsync(Server server, CancellationToken token)
    {
        var hasLowLatency = false;
        for (var tries = 0; tries < 10 && !hasLowLatency; tries++)
        {
            var sentAt = server.Platform.Now;
            await server.RunAsync(new("PING"), token);
            hasLowLatency = server.Platform.Now - sentAt < TimeSpan.FromMilliseconds(1);
        }

        return hasLowLatency;
    }

    IEnumerable<ReadOnlyMemory<byte>> ReadUntil(byte[] mark, byte[] buffer)
    {
        for (var held = 0; !buffer.AsSpan(0, held).SequenceEqual(mark);)
        {
            var filled = held + connection.Read(buffer.AsSpan(held));
            held = Math.Min(filled, EofMarkLength);
            yield return buffer.AsMemory(0, filled - held);
            buffer.AsSpan(filled - held, held).CopyTo(buffer);
        }
    }

    string ReadStatus()
    {
        var line = ReadLine();
        var text = Encoding.UTF8.GetString(line.Text);
        return line.Type == RespType.SimpleString ? text : throw Server.Refusal("PSYNC", text);
    }

    /// <summary>Reads the next line, skipping the empty keepalive lines that precede the snapshot.</summary>
    RespLine ReadLine()
    {
        for (var end = Server.Platform.Now + StartTimeout; Server.Platform.Now < end;)
        {
            if (connection.ReadReply() is { Content.IsEmpty: false } line)
            {
                return line;
            }
        }

        throw Server.Refusal("PSYNC", $"no snapshot started within {StartTimeout.TotalMinutes} minutes");
    }
}
