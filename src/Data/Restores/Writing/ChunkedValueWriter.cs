using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>
/// Builds a large value with ordinary commands in a temporary draft key, and renames it when complete. A single RESTORE
/// would block the server for seconds, and need twice the value's memory.
/// </summary>
sealed class ChunkedValueWriter(KeyWriter writer, byte[] key, KeyTimes times, RdbValue value)
{
    const string DraftPrefix = "slotwise-draft:";
    const int MinBytes = 4 << 20;
    const int PartLength = 256 << 10;

    /// <summary>
    /// The TTL of the temporary key in which a large value is built, so that an abandoned one disappears. Each chunk
    /// renews it; it must outlast a slow read from the backup store.
    /// </summary>
    const int DraftTtlSeconds = 120;

    readonly BulkConnection _connection = writer.Connection;
    readonly string _draft = NameDraft(key);
    readonly List<RedisArgument> _part = [];
    int _partLength;
    long _size;

    public static bool CanWrite(RdbType type, StringSizes sizes) =>
        sizes.Bytes > MinBytes && CommandsOf(type) is not null && (type == RdbType.String || sizes.Longest <= MinBytes);

    /// <summary>Returns a new name for a temporary key in the key's slot.</summary>
    public static string NameDraft(ReadOnlySpan<byte> key) =>
        $"{DraftPrefix}{SlotTags.Of(SlotHash.Of(key))}:{Guid.NewGuid():N}";

    public static bool IsDraft(ReadOnlySpan<byte> key) =>
        key.Length > DraftPrefix.Length && Ascii.Equals(key[..DraftPrefix.Length], DraftPrefix);

    /// <summary>Deletes the temporary keys in which killed writers built large values, before they expire.</summary>
    public static async Task RemoveDraftsAsync(Server master, CancellationToken token)
    {
        var cursor = "0";
        do
        {
            var reply = await master.RunAsync(new("SCAN", cursor, "MATCH", $"{DraftPrefix}*", "COUNT", 10_000), token);
            cursor = reply.Items[0].AsText()!;
            foreach (var draft in reply.Items[1].Items.ToArray())
            {
                await master.RunAsync(new("UNLINK", draft.AsMemory()), token);
            }
        }
        while (cursor != "0");
    }

    public void Write()
    {
        writer.Drain();
        if (writer.TryKeepExisting(key))
        {
            RdbValues.Skip(value.Input, value.Type);
            return;
        }

        SendValue();
        if (Run(CommandsOf(value.Type)!.Value.Measure, _draft) != _size)
        {
            throw new TransferException(
                Failure.Interrupted, $"{_connection.Server} has dropped a part of a large value: check its memory");
        }

        if (writer.Blesses(times))
        {
            Run(BlessMarks.Change(_draft, isBlessed: true));
        }

        // Send these in one write, so that a crash cannot leave the temporary key without a TTL. If the value's own
        // expiry has passed, PEXPIREAT deletes that key, and the rename fails harmlessly.
        _connection.WriteCommand(
            times.Expiry is { } expiry ? ["PEXPIREAT", _draft, expiry] : ["PERSIST", _draft]);
        _connection.WriteCommand(writer.Replaces ? "RENAME" : "RENAMENX", _draft, key);
        _connection.WriteCommand("UNLINK", _draft);
        _connection.Flush();
        ReadReply();
        if (_connection.ReadReply() is { Type: RespType.Error, Text: var error }
            && (times.Expiry is null || !error.EndsWith("no such key"u8)))
        {
            throw _connection.Server.Refusal("a large value", Encoding.UTF8.GetString(error));
        }

        writer.Kept += ReadReply() ?? 0;
    }

    static (string Add, string Measure)? CommandsOf(RdbType type) => type switch
    {
        RdbType.String => ("APPEND", "STRLEN"),
        RdbType.List or RdbType.ListOfListpacks => ("RPUSH", "LLEN"),
        RdbType.Set => ("SADD", "SCARD"),
        RdbType.Hash => ("HSET", "HLEN"),
        RdbType.SortedSet => ("ZADD", "ZCARD"),
        _ => null,
    };

    void SendValue()
    {
        const int PackedNode = 2;
        var (input, type, buffer) = (value.Input, value.Type, new MemoryStream());
        if (type == RdbType.String)
        {
            using var pieces = new ChunkWriter(PartLength, piece => Add(piece.Count, new RedisArgument(piece)));
            input.CopyString(pieces, ulong.MaxValue);
            pieces.EndChunk();
        }

        for (var left = type == RdbType.String ? 0 : input.ReadNumber(); left > 0; left--)
        {
            var isPacked = type == RdbType.ListOfListpacks && input.ReadNumber() == PackedNode;
            var first = input.ReadString(buffer).ToArray();
            foreach (var element in isPacked ? Listpack.Entries(first) : [first])
            {
                Add(1, type switch
                {
                    RdbType.Hash => [element, input.ReadString(buffer).ToArray()],
                    RdbType.SortedSet => [$"{BitConverter.Int64BitsToDouble(input.ReadInt64())}", element],
                    _ => [element],
                });
            }
        }

        SendPart();
    }

    void Add(int size, params ReadOnlySpan<RedisArgument> arguments)
    {
        _size += size;
        foreach (var argument in arguments)
        {
            _part.Add(argument);
            _partLength += argument.Bytes.Length + 64;
        }

        if (_partLength >= PartLength)
        {
            SendPart();
        }
    }

    void SendPart()
    {
        if (_part.Count == 0)
        {
            return;
        }

        // Use a transaction, so that the temporary key with the partial value never exists without a TTL.
        _connection.WriteCommand("MULTI");
        _connection.WriteCommand([CommandsOf(value.Type)!.Value.Add, _draft, .. _part]);
        _connection.WriteCommand("EXPIRE", _draft, DraftTtlSeconds);
        _connection.WriteCommand("EXEC");
        _connection.Flush();
        const int LinesOfReplies = 6;
        for (var line = 0; line < LinesOfReplies; line++)
        {
            ReadReply();
        }

        writer.AwaitReplicas(_partLength);
        _part.Clear();
        _partLength = 0;
    }

    long? Run(params ReadOnlySpan<RedisArgument> command)
    {
        _connection.WriteCommand(command);
        _connection.Flush();
        return ReadReply();
    }

    long? ReadReply() => _connection.ReadNumber("a large value");
}
