namespace Slotwise.Redis.Sizes;

/// <summary>Estimates a master's slot sizes from key counts, one key per slot, and more keys of large slots.</summary>
/// <param name="isTimeUp">Stops the sampling when it returns true. Counting is not affected.</param>
public sealed class SlotSampler(IRedisServer server, Func<bool> isTimeUp, CancellationToken token)
{
    /// <summary>The slots or keys per pipeline. One pipeline delays clients by a millisecond or two.</summary>
    const int BatchSize = 1000;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);

    readonly List<SlotSize> _slots = [];

    public IReadOnlyList<SlotSize> Slots => _slots;

    /// <summary>The mean size of keys in slots without a large key; 1 before any was sampled.</summary>
    public double TypicalKeySize => _slots.Where(slot => slot is { Sampled: > 0, LargestKey: < SlotSize.LargeKey })
        .Select(slot => slot.MeanKeySize)
        .DefaultIfEmpty(1)
        .Average();

    public double Bytes
    {
        get
        {
            var typicalKeySize = TypicalKeySize;
            return _slots.Sum(slot => slot.Estimate(typicalKeySize));
        }
    }

    public async Task CountAsync(SlotSet slots, bool hasStats)
    {
        foreach (var batch in slots.Chunk(BatchSize))
        {
            var counts = hasStats
                ? await server.ExecuteAsync(SlotStats.Between(batch[0], batch[^1]), ReplyTimeout, token)
                : batch.Zip(
                    await QueryAsync(batch.Select(ClusterCommands.CountKeysInSlot)),
                    (slot, reply) => new SlotStats(slot, Replies.Integer(reply.ThrowIfError())));
            _slots.AddRange(counts.Where(one => slots.Contains(one.Slot)).Select(one => new SlotSize(one)));
        }
    }

    /// <summary>Reads the microseconds spent in scripts. Those without a #!lua line count for no slot.</summary>
    public async Task<long> ReadScriptTimeAsync()
    {
        var info = await server.ExecuteAsync(ServerCommands.Info("commandstats"), ReplyTimeout, token);
        return Spent("eval") + Spent("evalsha") + Spent("eval_ro") + Spent("evalsha_ro");

        long Spent(string command) => info[$"cmdstat_{command}"]?.Split('=', ',') is [_, _, "usec", var digits, ..]
            && long.TryParse(digits, out var spent) ? spent : 0;
    }

    /// <param name="suspects">Slots in which large keys were found before.</param>
    public async Task SampleAsync(SlotSet suspects)
    {
        await ReadKeysAsync(_slots.Where(slot => suspects.Contains(slot.Stats.Slot)), BatchSize);
        await ReadKeysAsync(_slots, maxKeys: 1);
        var (typicalKeySize, notable) = (TypicalKeySize, 4 * Bytes / Math.Max(1, _slots.Count));
        var largest = _slots.Where(slot => Guess(slot) > notable).OrderByDescending(Guess).ToList();
        await ReadKeysAsync(largest, Math.Clamp(4 * _slots.Count / Math.Max(1, largest.Count), 16, BatchSize));

        double Guess(SlotSize slot) =>
            slot.Stats.Bytes ?? (Math.Max(slot.MeanKeySize, typicalKeySize) * slot.Stats.Keys);
    }

    /// <summary>Searches for large keys that the sampling missed, until time runs out.</summary>
    public Task SearchAsync(Random random) => ReadKeysAsync(_slots.OrderBy(_ => random.Next()), 5 * BatchSize);

    async Task ReadKeysAsync(IEnumerable<SlotSize> slots, int maxKeys)
    {
        var left = new Queue<SlotSize>(slots.Where(slot => slot.Sampled < Math.Min(slot.Stats.Keys, maxKeys)));
        while (left.Count > 0 && !isTimeUp())
        {
            var batch = new List<SlotSize>();
            for (var keys = 0L;
                keys < BatchSize && left.TryDequeue(out var next);
                keys += Math.Min(next.Stats.Keys, maxKeys))
            {
                batch.Add(next);
            }

            var lists = batch.ConvertAll(slot => ClusterCommands.GetKeysInSlot(slot.Stats.Slot, maxKeys));
            var names = lists.Zip(await QueryAsync(lists), (list, reply) => list.Read(reply)).ToList();
            var sizes = new Queue<RespValue>(
                await QueryAsync(names.SelectMany(keys => keys).Select(ServerCommands.MemoryUsage)));
            foreach (var (slot, keys) in batch.Zip(names))
            {
                // A key may have expired or moved meanwhile.
                slot.RecordSample(
                    [.. keys.Select(key => (key, sizes.Dequeue().TryGetInteger(out var bytes) ? bytes : 0))]);
            }
        }
    }

    async Task<List<RespValue>> QueryAsync(IEnumerable<RedisCommand> commands)
    {
        var replies = new List<RespValue>();
        foreach (var batch in commands.Chunk(BatchSize))
        {
            replies.AddRange(await server.ExecuteAsync(batch, ReplyTimeout, token));
        }

        return replies;
    }
}
