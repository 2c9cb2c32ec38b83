using Slotwise.Data.History.Format;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>Writes counters, lists, streams and renewed TTLs, and notes when each was sent and acknowledged.</summary>
sealed class NotingWriter : IAsyncDisposable
{
    const int Lanes = 16;

    /// <summary>The first TTL has passed long before any replay.</summary>
    const string Renew = "redis.call('INCR', KEYS[1]) redis.call('PEXPIRE', KEYS[1], 500) "
        + "return redis.call('PEXPIREAT', KEYS[1], ARGV[1])";

    /// <summary>The archiver's clock may differ from the servers' by this.</summary>
    static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    readonly Dictionary<string, List<(DateTimeOffset Sent, DateTimeOffset Acknowledged)>> _notes = [];
    readonly Dictionary<int, RedisConnection> _connections = [];
    readonly Dictionary<int, int> _ports = [];
    readonly SemaphoreSlim _turn = new(1);
    readonly int _seedPort;
    readonly Task _writing;
    volatile bool _stops;

    /// <param name="seed">A server that stays.</param>
    public NotingWriter(RedisEndpoint seed)
    {
        _seedPort = seed.Port;
        _writing = Task.Run(WriteAsync);
    }

    /// <summary>No write is under way meanwhile, so each has a known outcome.</summary>
    public async Task HoldAsync(Func<Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task StopAsync()
    {
        _stops = true;
        await _writing;
    }

    /// <summary>
    /// All that was acknowledged before the second is there once, and nothing sent after it. No shard has a write
    /// without all earlier ones.
    /// </summary>
    public async Task AssertAsync(LocalCluster restored, ArchivedSecond archived)
    {
        var second = HistoryTime.Of(archived.Second);
        var writes = new List<(int Slot, DateTimeOffset Sent, bool IsThere)>();
        var keys = 0;
        var usesMigrate = archived.Shards[0].Cut.Server.StartsWith("redis 7.0", StringComparison.Ordinal);
        foreach (var (key, notes) in _notes)
        {
            var least = notes.Count(note => note.Acknowledged < second - Tolerance);
            var most = notes.Count(note => note.Sent < second.AddSeconds(1) + Tolerance);
            var has = await CountWritesAsync(restored, key, usesMigrate);
            Assert.True(has >= least && has <= most, $"{key} has {has} writes at {second:T}, not {least} to {most}");
            keys += Math.Sign(has);
            writes.AddRange(notes.Select((note, index) => (SlotHash.Of(key), note.Sent, index < has)));
        }

        Assert.Equal(keys, await restored.CountAsync());
        var open = SlotSet.UnionOf(archived.Shards.Select(shard => shard.Cut.Arriving));
        foreach (var slots in archived.Shards.Select(shard => shard.Cut.Slots.Except(open)))
        {
            var ofShard = writes.Where(write => slots.Contains(write.Slot)).OrderBy(write => write.Sent);
            Assert.DoesNotContain(ofShard.SkipWhile(write => write.IsThere), write => write.IsThere);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var connection in _connections.Values)
        {
            await connection.DisposeAsync();
        }

        _turn.Dispose();
    }

    static long ExpiryAfter(int writes) => Contents.Future + (writes * 60_000L);

    static async Task<int> CountWritesAsync(LocalCluster restored, string key, bool usesMigrate)
    {
        if (key[0] is 'c' or 'r')
        {
            var count = int.Parse((await restored.RunAsync("GET", key)).AsText() ?? "0", null);
            var expiry = count == 0 ? -2 : key[0] == 'c' ? -1 : ExpiryAfter(count);
            var found = long.Parse((await restored.RunAsync("PEXPIRETIME", key)).AsText()!, null);

            // MIGRATE sends the time that is left, so a move shifts an expiry by its own duration.
            Assert.InRange(Math.Abs(found - expiry), 0, usesMigrate && expiry > 0 ? 1000 : 0);
            return count;
        }

        var reply = await (key[0] == 'l'
            ? restored.RunAsync("LRANGE", key, 0, -1)
            : restored.RunAsync("XRANGE", key, "-", "+"));
        var numbers = reply.Items.ToArray().Select(item => key[0] == 'l' ? item : item.Items[1].Items[1]).ToList();
        Assert.Equal(Enumerable.Range(1, numbers.Count), numbers.Select(number => int.Parse(number.Bytes, null)));
        return numbers.Count;
    }

    async Task WriteAsync()
    {
        for (var number = 1; !_stops; number++)
        {
            for (var lane = 0; lane < Lanes; lane++)
            {
                await NoteAsync($"counter:{{{lane}}}", key => new("INCR", key));
                await NoteAsync($"list:{{{lane}}}", key => new("RPUSH", key, number));
                await NoteAsync($"stream:{lane}", key => new("XADD", key, "*", "number", number));
                await NoteAsync($"renewed:{lane}", key => new("EVAL", Renew, 1, key, ExpiryAfter(number)));
                await Task.Delay(5);
            }
        }
    }

    Task NoteAsync(string key, Func<string, RedisCommand> command) => HoldAsync(async () =>
    {
        var sent = DateTimeOffset.UtcNow;
        await LocalCluster.UntilAsync(() => TrySendAsync(SlotHash.Of(key), command(key)));
        _notes.TryAdd(key, []);
        _notes[key].Add((sent, DateTimeOffset.UtcNow));
    });

    async Task<bool> TrySendAsync(int slot, RedisCommand command)
    {
        var reply = await SendAsync(_ports.GetValueOrDefault(slot, _seedPort), command);
        if (reply.ErrorCode == "ASK")
        {
            reply = await SendAsync(PortIn(reply), new("ASKING"), command);
        }

        if (reply.IsError)
        {
            _ports[slot] = reply.ErrorCode == "MOVED" ? PortIn(reply) : _seedPort;
        }

        return !reply.IsError;

        static int PortIn(RespValue redirection) => int.Parse(redirection.ErrorText.Split(':')[^1], null);
    }

    async Task<RespValue> SendAsync(int port, params RedisCommand[] commands)
    {
        try
        {
            if (!_connections.TryGetValue(port, out var connection))
            {
                connection = _connections[port] = await RedisConnection.ConnectAsync(new("127.0.0.1", port));
            }

            return (await connection.ExecuteAsync(commands, TimeSpan.FromMinutes(1), default))[^1];
        }
        catch (RedisConnectionException)
        {
            _connections.Remove(port);
            return RespValue.Error("GONE");
        }
    }
}
