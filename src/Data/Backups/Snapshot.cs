using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>A server's copy of its keys, read as a replica reads it.</summary>
sealed class Snapshot(BulkConnection connection) : IDisposable
{
    const int MarkLength = 40;

    /// <summary>A rewrite of the append-only file postpones the fork, and a copy by disk is written first.</summary>
    static readonly TimeSpan BeginsWithin = TimeSpan.FromMinutes(30);

    public Server Server => connection.Server;

    /// <summary>The place in the master's history that the copy has.</summary>
    public (string? ReplicationId, long Offset) Place { get; private set; }

    /// <summary>For the stream that follows the copy.</summary>
    public BulkConnection Connection => connection;

    bool HasNamedVersion { get; init; }

    public static async Task<Snapshot> PrepareAsync(Server server, CancellationToken token, bool wantsStream = false)
    {
        RedisArgument[] wish = wantsStream ? ["capa", "psync2"] : ["rdb-only", 1];
        await server.RunAsync(new(["REPLCONF", "capa", "eof", .. wish]), token);
        if (wantsStream && await IsNearAsync(server, token))
        {
            // Packing the values takes a third of the fork's time. Older servers refuse this wish.
            await server.SendAsync([new("REPLCONF", "rdb-no-compress", 1)], Server.AnswerWithin, token);
        }

        // Without it, Valkey 9 writes an older format and breaks off at a field's TTL. Valkey 7 refuses it.
        var hasVersion = server.Info.ValkeyVersion is { } version
            && await server.SendAsync([new("REPLCONF", "version", version)], Server.AnswerWithin, token)
                is [{ IsError: false }];
        return new Snapshot(new BulkConnection(server, batchSize: 64, token)) { HasNamedVersion = hasVersion };
    }

    /// <summary>
    /// For <see cref="TryContinue"/> alone. It names no version, as Valkey's CLUSTER SETSLOT waits for each reader that
    /// has named one.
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

    /// <summary>Asks for the stream after an offset, without a copy. False if the server lacks that part.</summary>
    public bool TryContinue(string replicationId, long offset)
    {
        connection.WriteCommand("PSYNC", replicationId, offset + 1);
        connection.Flush();
        var status = ReadStatus();
        Place = (status.Split(' ').ElementAtOrDefault(1) ?? replicationId, offset);
        return status.StartsWith("CONTINUE", StringComparison.Ordinal);
    }

    /// <summary>The server answers right before it forks.</summary>
    public void AwaitFork()
    {
        var status = ReadStatus();
        Place = status.Split(' ') is ["FULLRESYNC", var id, var offset]
            ? (id, long.Parse(offset, CultureInfo.InvariantCulture))
            : throw Server.Refusal("PSYNC", status);
    }

    /// <summary>The RDB file, in pieces.</summary>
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
    /// Keeps the stream alive. The offset is always 0, so that no WAIT and no FAILOVER counts on this reader. Nor does
    /// Valkey's CLUSTER SETSLOT, once the reader has an old version.
    /// </summary>
    public void Acknowledge()
    {
        RedisArgument[] version = HasNamedVersion ? ["version", "7.2.0"] : [];
        connection.WriteCommand(["REPLCONF", .. version, "ACK", 0]);
        connection.Flush();
    }

    public void Dispose() => connection.Dispose();

    /// <summary>Between regions, bytes cost more than processor time does.</summary>
    static async Task<bool> IsNearAsync(Server server, CancellationToken token)
    {
        var isNear = false;
        for (var tries = 0; tries < 10 && !isNear; tries++)
        {
            var asked = server.Ports.Now;
            await server.RunAsync(new("PING"), token);
            isNear = server.Ports.Now - asked < TimeSpan.FromMilliseconds(1);
        }

        return isNear;
    }

    IEnumerable<ReadOnlyMemory<byte>> ReadUntil(byte[] mark, byte[] buffer)
    {
        for (var held = 0; !buffer.AsSpan(0, held).SequenceEqual(mark);)
        {
            var filled = held + connection.Read(buffer.AsSpan(held));
            held = Math.Min(filled, MarkLength);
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

    /// <summary>A server sends empty lines while its reader has to wait.</summary>
    RespLine ReadLine()
    {
        for (var end = Server.Ports.Now + BeginsWithin; Server.Ports.Now < end;)
        {
            if (connection.ReadReply() is { Content.IsEmpty: false } line)
            {
                return line;
            }
        }

        throw Server.Refusal("PSYNC", $"no copy began within {BeginsWithin.TotalMinutes} minutes");
    }
}
