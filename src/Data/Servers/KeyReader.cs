using Slotwise.Data.Rdb;

namespace Slotwise.Data.Servers;

/// <summary>Reads keys with DUMP, streaming each value instead of buffering it.</summary>
sealed class KeyReader : IDisposable
{
    /// <summary>The byte limit per pipeline. Pending replies count against maxmemory, and could evict keys.</summary>
    const int MaxBatchBytes = 1 << 20;
    const int MaxTextLength = 1 << 20;

    /// <summary>
    /// The most keys that are read between two checks of the replication offset. A server runs a pipeline this short
    /// without another client's write in between.
    /// </summary>
    const int MaxKeysPerPosition = 20;

    readonly BulkConnection _connection;
    readonly RdbInput _input;
    readonly bool _isRedis6;
    readonly bool _readsMarks;
    readonly RdbVersion _types;
    readonly CancellationToken _token;
    long _left;

    /// <summary>Whether the server allows INFO inside MULTI, to get a read's exact offset. Null until tested.</summary>
    bool? _hasTransactions;

    /// <summary>A value's assumed size, for batching, if MEMORY USAGE is refused: about the recent maximum.</summary>
    long _assumedSize = MaxBatchBytes;

    public KeyReader(Server server, CancellationToken token)
    {
        var own = server.ConnectAgainAsync(token).Await();

        // Keep these reads from affecting LRU and LFU eviction. Servers before 7.2, and some services, refuse this.
        var touches = own.Send([new("CLIENT", "NO-TOUCH", "ON")], token)[0].IsError;
        AffectsEviction = touches && own.Info["maxmemory"] != "0"
            && own.Info["maxmemory_policy"]?.Split('-') is [_, "lru" or "lfu"];
        try
        {
            _readsMarks = BlessMarks.CanQuery(own, token);
        }
        catch
        {
            own.Dispose();
            throw;
        }

        _token = token;
        _connection = new BulkConnection(own, 16 << 10, token);
        _input = new RdbInput(new SourceStream(ReadPayload));
        _isRedis6 = IsRedis6(server.Info);
        _types = TypesOf(server.Info);
    }

    /// <summary>Whether reading keys with DUMP skews the server's LRU or LFU eviction, for lack of NO-TOUCH.</summary>
    public bool AffectsEviction { get; }

    public static bool IsRedis6(RedisInfo info) => info.RedisVersion.StartsWith("6.", StringComparison.Ordinal);

    /// <summary>
    /// Returns an RDB version that decodes the type bytes of this server's DUMP payloads. The real version comes only
    /// at a payload's end, but the type numbers depend only on Redis versus Valkey.
    /// </summary>
    public static RdbVersion TypesOf(RedisInfo info) => new(info.IsValkey ? 80 : 0);

    /// <summary>Reads the keys' values with DUMP, omitting keys whose slots are migrating or have moved.</summary>
    public void Read(IEnumerable<byte[]> keys, Action<DumpedKey> take)
    {
        foreach (var batch in SplitIntoBatches(keys))
        {
            RequestTime();
            RequestValues(batch);
            _connection.Flush();
            ReadValues(batch, ReadTime(), position: null, take);
        }
    }

    /// <summary>
    /// Reads keys with DUMP, each with the server's replication offset at that moment, so that it is known which
    /// replicated writes the value includes. Small keys of one slot share an offset.
    /// </summary>
    /// <param name="confirm">
    /// Receives whether the offset is exact for the keys since its last call; false if a write intervened.
    /// </param>
    public void ReadWithPositions(IEnumerable<byte[]> keys, Action<DumpedKey> take, Action<bool> confirm)
    {
        _hasTransactions ??= AllowsTransactions();
        foreach (var batch in SplitIntoBatches(keys))
        {
            var slots = batch.GroupBy(key => SlotHash.Of(key)).Select(slot => slot.ToArray()).ToList();
            var left = _hasTransactions == true ? ReadInTransactions(slots, take, confirm) : slots;
            if (_hasTransactions == false)
            {
                ReadBetweenPositions([.. left.SelectMany(slot => slot.Chunk(MaxKeysPerPosition))], take, confirm);
            }
        }
    }

    public void Dispose() => _connection.Dispose();

    IEnumerable<byte[][]> SplitIntoBatches(IEnumerable<byte[]> keys)
    {
        var all = keys.ToList();
        all.ForEach(key => _connection.WriteCommand("MEMORY", "USAGE", key));
        _connection.Flush();
        var sized = all.ConvertAll(key => (Key: key, Slot: SlotHash.Of(key), Size: ReadSize()));
        var pending = new List<byte[]>();
        var bytes = 0L;
        foreach (var (index, (key, _, size)) in sized.OrderBy(one => (one.Slot, one.Size)).Index())
        {
            pending.Add(key);
            bytes += size ?? _assumedSize;
            if (bytes >= MaxBatchBytes || index == all.Count - 1)
            {
                _assumedSize /= 2;
                yield return [.. pending];
                pending.Clear();
                bytes = 0;
            }
        }
    }

    /// <summary>
    /// Tests INFO in a transaction. A server at maxmemory refuses transactions, and some services refuse INFO in one.
    /// </summary>
    bool AllowsTransactions()
    {
        using var probe = _connection.Server.ConnectAgainAsync(_token).Await();
        return probe.Send([new("MULTI"), Shard.Replication, new("EXEC")], _token)[^1].Items is [{ IsError: false }];
    }

    /// <summary>Reads each group of same-slot keys in one MULTI, together with the replication offset.</summary>
    /// <returns>The groups whose transaction the server refused.</returns>
    List<byte[][]> ReadInTransactions(List<byte[][]> groups, Action<DumpedKey> take, Action<bool> confirm)
    {
        foreach (var group in groups)
        {
            RequestTime();
            _connection.WriteCommand("MULTI");
            RequestPosition();
            RequestValues(group);
            _connection.WriteCommand("EXEC");
        }

        _connection.Flush();
        var refused = new List<byte[][]>();
        foreach (var group in groups)
        {
            var now = ReadTime();
            if (HasRun(commands: 3 + ((_readsMarks ? 3 : 2) * group.Length)))
            {
                ReadValues(group, now, RedisInfo.Parse(ReadText()), key =>
                {
                    take(key);
                    confirm(true);
                });
            }
            else
            {
                refused.Add(group);
            }
        }

        return refused;
    }

    /// <summary>
    /// Reads each group of keys between two reads of the replication offset, instead of in a transaction. Equal offsets
    /// prove that no write intervened.
    /// </summary>
    void ReadBetweenPositions(List<byte[][]> groups, Action<DumpedKey> take, Action<bool> confirm)
    {
        RequestPosition();
        foreach (var group in groups)
        {
            RequestTime();
            RequestValues(group);
            RequestPosition();
        }

        _connection.Flush();
        var before = RedisInfo.Parse(ReadText());
        foreach (var group in groups)
        {
            ReadValues(group, ReadTime(), before, take);
            var after = RedisInfo.Parse(ReadText());
            confirm(after.MasterOffset == before.MasterOffset && after.ReplicationId == before.ReplicationId);
            before = after;
        }
    }

    void RequestPosition() => _connection.WriteCommand("INFO", "replication");

    /// <summary>Sends TIME on Redis 6, which lacks PEXPIRETIME, so that PTTL can be made absolute.</summary>
    void RequestTime()
    {
        if (_isRedis6)
        {
            _connection.WriteCommand("TIME");
        }
    }

    void RequestValues(byte[][] keys)
    {
        foreach (var key in keys)
        {
            _connection.WriteCommand(_isRedis6 ? "PTTL" : "PEXPIRETIME", key);
            if (_readsMarks)
            {
                _connection.WriteCommand(BlessMarks.Query(key));
            }

            _connection.WriteCommand("DUMP", key);
        }
    }

    /// <summary>Returns what turns a TTL reply into Unix milliseconds: the time on Redis 6 (PTTL), or else 0.</summary>
    long ReadTime() => !_isRedis6 ? 0
        : _connection.ReadReply().Type == RespType.Error ? _connection.Server.Platform.Now.ToUnixTimeMilliseconds()
        : (ReadDigits() * 1000) + (ReadDigits() / 1000);

    void ReadValues(byte[][] keys, long now, RedisInfo? position, Action<DumpedKey> take)
    {
        foreach (var key in keys)
        {
            // -2 means that the key did not exist. If DUMP finds it, it was created between the two commands.
            var time = ReadNumberOrRedirect();
            var isBlessed = _readsMarks && BlessMarks.ReadReply(_connection);
            ReadValue(
                new DumpedKey(key, time >= 0 ? time + now : null, position) { IsBlessed = isBlessed },
                time is null ? null : time == -2 ? read => take(read with { Value = null }) : take);
        }
    }

    void ReadValue(DumpedKey key, Action<DumpedKey>? take)
    {
        if (ReadNumberOrRedirect() is not { } length)
        {
            return;
        }

        if (length < 0)
        {
            take?.Invoke(key);
            return;
        }

        _left = length;
        _assumedSize = Math.Max(_assumedSize, length);
        var code = _input.ReadByte();
        var type = _types.TypeOf(code) ?? throw new TransferException(
            Failure.UnknownFormat, $"{_connection.Server} has values of type {code}: upgrade Slotwise");
        _input.Sizes = default;
        take?.Invoke(key with { Value = new RdbValue(_input, type), Length = length });
        while (!_input.TakeUpTo(4096).IsEmpty)
        {
            // Discard the DUMP payload's footer, and whatever part of the value the caller did not read.
        }

        _connection.ReadBlob(_left, target: []);
    }

    bool HasRun(int commands) =>
        Enumerable.Range(0, commands).Count(_ => ReadNumberOrRedirect(isQueued: true) is not null) == commands;

    /// <summary>
    /// Reads the first line of a reply, and returns its integer or length: -1 if it has none, and null if the server
    /// redirected the command because the key's slot is migrating or has moved, or refused its transaction.
    /// </summary>
    long? ReadNumberOrRedirect(bool isQueued = false)
    {
        var reply = _connection.ReadReply();
        if (reply.Type != RespType.Error)
        {
            return reply.Number ?? -1;
        }

        var error = Encoding.UTF8.GetString(reply.Text);
        if (isQueued && error.Contains("OOM ", StringComparison.Ordinal))
        {
            _hasTransactions = false;
            return null;
        }

        return error.Split(' ')[0] is "MOVED" or "ASK" or "TRYAGAIN" or "EXECABORT"
            ? null
            : throw _connection.Server.Refusal("reading a key", error);
    }

    long? ReadSize()
    {
        var reply = _connection.ReadReply();
        return reply.Type == RespType.Error ? null : reply.Number ?? 0;
    }

    long ReadDigits() => long.Parse(ReadText(), CultureInfo.InvariantCulture);

    string ReadText()
    {
        if (_connection.ReadNumber("INFO") is not (>= 0 and var length))
        {
            return "";
        }

        var bytes = new byte[Math.Min(MaxTextLength, length)];
        _connection.ReadBlob(length, bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    int ReadPayload(Span<byte> buffer)
    {
        var count = _left == 0 ? 0 : _connection.Read(buffer[..(int)Math.Min(buffer.Length, _left)]);
        _left -= count;
        return count;
    }
}

/// <summary>A key that was read with DUMP.</summary>
/// <param name="Expiry">The expiry time, in Unix milliseconds.</param>
sealed record DumpedKey(byte[] Name, long? Expiry, RedisInfo? Position)
{
    /// <summary>The key's dumped value, or null if the key does not exist.</summary>
    public RdbValue? Value { get; init; }

    public long Length { get; init; }

    /// <summary>Whether BLESS protects the key from eviction.</summary>
    public bool IsBlessed { get; init; }
}
