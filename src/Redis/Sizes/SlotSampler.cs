namespace Slotwise.Redis.Sizes;

/// <summary>Estimates a master's slot sizes from key counts, one key per slot, and more keys of large slots.</summary>
/// <param name="isTimeUp">Stops the sampling when it returns true. Counting is not affected.</param>
public sealed class SlotSampler(IRedisServer server, Func<bool> isTimeUp, CancellationToken token)
{
    /// <summary>
    /// How many slots or keys are measured per pipeline. One pipeline delays clients by a millisecond or two.
    /// </summary>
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

    /// <summary>Measures one key of every slot, and more keys of the slots that appear to be large.</summary>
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

    /// <summary>
    /// Measures many keys per slot, in random slot order until time runs out, to find large keys that the first small
    /// sample missed.
    /// </summary>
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
                // MEMORY USAGE returns no size for a key that has expired or moved since it was listed. It counts as 0.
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
