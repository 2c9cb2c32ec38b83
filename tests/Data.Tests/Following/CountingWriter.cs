using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>Writes counters, lists and keys whose short TTL is renewed, and notes every acknowledgement.</summary>
sealed class CountingWriter : IAsyncDisposable
{
    public const int Lanes = 40;

    readonly Dictionary<string, (long Acknowledged, long Unknown)> _counts = [];
    readonly Func<RedisCommand, Task<RespValue>> _send;
    readonly Task _writing;
    volatile bool _stops;

    public CountingWriter(Func<RedisCommand, Task<RespValue>> send)
    {
        _send = send;
        _writing = Task.Run(WriteAsync);
    }

    public long Rounds { get; private set; }

    public long Refused { get; private set; }

    public DateTimeOffset AcknowledgedAt { get; private set; }

    public static IEnumerable<string> Keys =>
        from lane in Enumerable.Range(0, Lanes)
        from kind in new[] { "counter", "list", "session" }
        select $"{kind}:{lane}";

    public async Task AwaitRoundsAsync(int rounds)
    {
        for (var goal = Rounds + rounds; Rounds < goal && !_writing.IsCompleted;)
        {
            await Task.Delay(10);
        }
    }

    /// <summary>Each acknowledged write is there once, and one without an answer at most once.</summary>
    public async Task AssertArrivedAsync(Func<RedisCommand, Task<RespValue>> ask)
    {
        await DisposeAsync();
        foreach (var (key, (acknowledged, unknown)) in _counts.Where(count => count.Key[0] != 's'))
        {
            var items = key[0] == 'l' ? (await ask(new("LRANGE", key, 0, -1))).Items.ToArray() : null;
            var numbers = items?.Select(item => long.Parse(item.Bytes, null)).ToList();
            var has = numbers?.Count ?? long.Parse((await ask(new("GET", key))).Bytes, null);
            Assert.True(has >= acknowledged && has <= acknowledged + unknown, $"{key} has {has}, not {acknowledged}");
            Assert.Equal(numbers?.Distinct().Order(), numbers);
        }

        Assert.Equal(3 * Lanes, _counts.Count(count => count.Value.Acknowledged > 0));
    }

    public async ValueTask DisposeAsync()
    {
        _stops = true;
        await _writing;
    }

    async Task WriteAsync()
    {
        for (; !_stops; Rounds++, await Task.Delay(10))
        {
            for (var lane = 0; lane < Lanes && !_stops; lane++)
            {
                await SendAsync(new("INCR", $"counter:{lane}"));
                await SendAsync(new("RPUSH", $"list:{lane}", Rounds));
                await SendAsync(new("HINCRBY", $"session:{lane}", "visits", 1));
                await SendAsync(new("PEXPIRE", $"session:{lane}", 1500));
            }
        }

        for (var lane = 0; lane < Lanes && Refused == 0; lane++)
        {
            await SendAsync(new("EXPIRE", $"session:{lane}", 3600));
        }
    }

    async Task SendAsync(RedisCommand command)
    {
        var (acknowledged, unknown) = _counts.GetValueOrDefault(command.ArgumentText(1));
        try
        {
            (await _send(command)).ThrowIfError();
            (acknowledged, AcknowledgedAt) = (acknowledged + 1, DateTimeOffset.UtcNow);
        }
        catch (RedisServerException)
        {
            Refused++;
        }
        catch (RedisException)
        {
            unknown++;
            await Task.Delay(10);
        }

        _counts[command.ArgumentText(1)] = (acknowledged, unknown);
    }
}
