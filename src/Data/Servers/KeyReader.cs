using Slotwise.Data.Rdb;

namespace Slotwise.Data.Servers;

/// <summary>Reads keys by DUMP, without holding a value.</summary>
sealed class KeyReader : IDisposable
{
    readonly BulkConnection _connection;
    readonly RdbInput _input;
    readonly bool _isRedis6;
    readonly RdbVersion _types;
    long _left;

    public KeyReader(Server server, CancellationToken token)
    {
        var own = server.ConnectAgainAsync(token).Await();

        // So that eviction does not take every key for used. Servers before 7.2 refuse it.
        own.Send([new("CLIENT", "NO-TOUCH", "ON")], token);
        _connection = new BulkConnection(own, 16 << 10, token);
        _input = new RdbInput(new Source(ReadPayload));
        (_isRedis6, _types) = (IsRedis6(server.Info), TypesOf(server.Info));
    }

    public static bool IsRedis6(RedisInfo info) => info.RedisVersion.StartsWith("6.", StringComparison.Ordinal);

    /// <summary>A payload has its version at its end, and only the product decides what a type means.</summary>
    public static RdbVersion TypesOf(RedisInfo info) => new(info.IsValkey ? 80 : 0);

    /// <summary>Reads the keys of each slot at one moment, and leaves out slots that are moving or gone.</summary>
    /// <param name="wantsPlace">Whether each key comes with its place in the server's history.</param>
    public void Read(IEnumerable<byte[]> keys, bool wantsPlace, Action<DumpedKey> take)
    {
        var groups = keys.GroupBy(key => SlotHash.Of(key)).Select(group => group.ToArray()).ToList();
        foreach (var group in groups)
        {
            _connection.WriteCommand("MULTI");
            _connection.WriteCommand(wantsPlace ? ["INFO", "replication"] : ["PING"]);
            _connection.WriteCommand("TIME");
            foreach (var key in group)
            {
                _connection.WriteCommand(_isRedis6 ? "PTTL" : "PEXPIRETIME", key);
                _connection.WriteCommand("DUMP", key);
            }

            _connection.WriteCommand("EXEC");
        }

        _connection.Flush();
        foreach (var group in groups.Where(group => HasRun(commands: 4 + (2 * group.Length))))
        {
            var place = ReadText() is var text && wantsPlace ? RedisInfo.Parse(text) : null;
            _connection.ReadNumber("TIME");
            var now = (ReadDigits() * 1000) + (ReadDigits() / 1000);
            foreach (var key in group)
            {
                var time = _connection.ReadNumber("PTTL");
                var expiry = time >= 0 ? time + (_isRedis6 ? now : 0) : null;
                ReadValue(new DumpedKey(key, expiry, place), take);
            }
        }
    }

    public void Dispose() => _connection.Dispose();

    void ReadValue(DumpedKey key, Action<DumpedKey> take)
    {
        if ((_left = _connection.ReadNumber("DUMP") ?? -1) < 0)
        {
            take(key);
            return;
        }

        var (length, code) = (_left, _input.ReadByte());
        var type = _types.TypeOf(code) ?? throw new TransferException(
            Failure.UnknownFormat, $"{_connection.Server} has values of type {code}: upgrade Slotwise");
        _input.Sizes = default;
        take(key with { Value = new RdbValue(_input, type), Length = length });
        while (!_input.TakeUpTo(4096).IsEmpty)
        {
            // The footer, and whatever the caller did not need.
        }

        _connection.ReadLine();
    }

    bool HasRun(int commands)
    {
        var hasRun = true;
        while (commands-- > 0)
        {
            if (_connection.ReadLine() is [(byte)'-', .. var bytes] && Encoding.UTF8.GetString(bytes) is var error)
            {
                hasRun = error.Split(' ')[0] is "MOVED" or "ASK" or "TRYAGAIN" or "EXECABORT"
                    ? false
                    : throw _connection.Server.Refusal("reading a key", error);
            }
        }

        return hasRun;
    }

    long ReadDigits() => long.Parse(ReadText(), CultureInfo.InvariantCulture);

    /// <summary>Empty for a reply of one line.</summary>
    string ReadText()
    {
        var bytes = new byte[Math.Min(1 << 20, _connection.ReadNumber("INFO") + "\r\n".Length ?? 0)];
        new Source(_connection.Read).ReadExactly(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    int ReadPayload(Span<byte> buffer)
    {
        var count = _left == 0 ? 0 : _connection.Read(buffer[..(int)Math.Min(buffer.Length, _left)]);
        _left -= count;
        return count;
    }
}

/// <param name="Expiry">In milliseconds since 1970.</param>
sealed record DumpedKey(byte[] Name, long? Expiry, RedisInfo? Place)
{
    /// <summary>Null if there is no such key.</summary>
    public RdbValue? Value { get; init; }

    public long Length { get; init; }
}
