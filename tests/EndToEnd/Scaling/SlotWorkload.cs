using System.Collections.Concurrent;
using System.Diagnostics;
using Slotwise.Applications;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>
/// Every other slot has two old keys that nobody touches, a counter, and a key that clients delete. The clients record
/// which server acknowledged each write and when, because a failover may lose the last writes of its master.
/// </summary>
sealed class SlotWorkload(IReadOnlyList<RedisEndpoint> seeds) : IAsyncDisposable
{
    const int Clients = 6;
    const int Start = 1000;

    static readonly int[] Slots = [.. SlotSet.Full.Where(int.IsEvenInteger)];
    static readonly string[] OldKeys = ["first", "second"];
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    readonly ConcurrentQueue<Write> _writes = [];
    readonly CancellationTokenSource _stop = new();
    volatile int[] _focus = Slots;
    Task _clients = Task.CompletedTask;

    /// <summary>Writes the old keys, or resets the counters and deleted keys that an earlier workload has left.</summary>
    public async Task FillAsync(bool withOldKeys)
    {
        await using var client = await ApplicationClient.ConnectAsync(seeds, options: Patient);
        var replies = await client.ExecuteAsync([.. Slots.Select(slot => new RedisCommand(
        [
            "MSET", Key(slot, "counter"), Start, Key(slot, "doomed"), "doomed",
            .. (withOldKeys ? OldKeys : []).SelectMany(name => (RedisArgument[])[Key(slot, name), Value(slot)]),
        ]))]);
        Assert.DoesNotContain(replies, reply => reply.IsError);
    }

    public void Run() => _clients = RunAsync();

    /// <summary>Directs half of the writes at these slots, which random writes would rarely hit.</summary>
    public void Focus(SlotSet slots) => _focus = Slots.Where(slots.Contains).ToArray() is [_, ..] some ? some : Slots;

    /// <summary>Stops the clients, and checks every key.</summary>
    /// <param name="mayBeLost">Whether the fault may have undone an acknowledged write.</param>
    /// <returns>The number of keys that exist, and a summary.</returns>
    public async Task<(int Keys, string Summary)> VerifyAsync(Func<Write, bool> mayBeLost)
    {
        await DisposeAsync();
        await using var client = await ApplicationClient.ConnectAsync(seeds, options: Patient);
        string[] names = ["counter", "doomed", .. OldKeys];
        var replies = await client.ExecuteAsync([.. Slots.Select(slot =>
            new RedisCommand(["MGET", .. names.Select(name => (RedisArgument)Key(slot, name))]))]);
        var writes = _writes.ToLookup(write => (write.Slot, write.IsDeletion));
        var (keys, undone) = (0, 0);
        List<string> wrong = [];
        foreach (var (slot, reply) in Slots.Zip(replies))
        {
            var values = reply.ThrowIfError().Items.ToArray().Select(value => value.AsText()).ToArray();
            var (increments, deletions) = (writes[(slot, false)].ToList(), writes[(slot, true)].ToList());
            var counted = int.TryParse(values[0], out var counter) ? counter - Start : -1;
            keys += values.Count(value => value is not null);
            undone += Math.Max(0, increments.Count(IsAcknowledged) - counted)
                + (values[1] is not null && deletions.Exists(IsAcknowledged) ? 1 : 0);
            if (values[2..].Any(value => value != Value(slot)) || (values[1] is null && deletions is []))
            {
                wrong.Add($"slot {slot} has lost an old key");
            }

            if (counted < increments.Count(IsCertain) || counted > increments.Count)
            {
                wrong.Add($"the counter of slot {slot} is {values[0]} after {string.Join(", ", increments)}");
            }

            if (values[1] is not null && deletions.Exists(IsCertain))
            {
                wrong.Add($"the deleted key of slot {slot} is back after {string.Join(", ", deletions)}");
            }
        }

        Assert.True(wrong is [], $"{wrong.Count} keys are wrong:\n{string.Join('\n', wrong.Take(10))}");
        Assert.True(_writes.Count(IsCertain) > 100, "the clients have hardly written");
        return (keys, $"{_writes.Count(IsAcknowledged)} writes acknowledged, {undone} undone by the failover");

        static bool IsAcknowledged(Write write) => write.Server is not null;

        bool IsCertain(Write write) => IsAcknowledged(write) && !mayBeLost(write);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _clients;
    }

    static ApplicationClientOptions Patient => new() { Timeout = TimeSpan.FromSeconds(60) };

    static string Key(int slot, string name) => $"{SlotTags.Of(slot)}:{name}";

    static string Value(int slot) => $"value of slot {slot} ".PadRight(100, '.');

    async Task RunAsync()
    {
        // Short timeouts keep the clients from all waiting for the one server that has failed.
        var options = new ApplicationClientOptions
        {
            Timeout = TimeSpan.FromMilliseconds(300),
            Connection = ApplicationClientOptions.Default.Connection with { CommandTimeout = TimeSpan.FromSeconds(1) },
        };
        await using var client = await ApplicationClient.ConnectAsync(seeds, options: options);
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(seed => WriteAsync(client, new Random(seed))));
    }

    async Task WriteAsync(ApplicationClient client, Random random)
    {
        while (!_stop.IsCancellationRequested)
        {
            var slots = random.Next(2) == 0 ? _focus : Slots;
            var (slot, deletes) = (slots[random.Next(slots.Length)], random.Next(4) == 0);
            RedisCommand command = deletes ? new("DEL", Key(slot, "doomed")) : new("INCR", Key(slot, "counter"));
            try
            {
                var (reply, server) = await client.ExecuteWithServerAsync(command, RedisCallOptions.Default);
                _writes.Enqueue(new(slot, deletes, reply.IsError ? null : server.Host, Stopwatch.GetTimestamp()));
            }
            catch (RedisException)
            {
                _writes.Enqueue(new(slot, deletes, Server: null, Stopwatch.GetTimestamp()));
            }

            await Task.Delay(Pause);
        }
    }

    /// <param name="Server">The host that acknowledged the write; null if it may or may not have been executed.</param>
    /// <param name="At">The timestamp of the reply.</param>
    public sealed record Write(int Slot, bool IsDeletion, string? Server, long At)
    {
        public override string ToString() =>
            $"{Server ?? "no reply"} {Stopwatch.GetElapsedTime(At).TotalSeconds:0.0} s ago";
    }
}
