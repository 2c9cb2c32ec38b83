namespace Slotwise.Redis.Sizes;

/// <summary>Estimates a master's slot sizes from key counts, one key per slot, and more keys of large slots.</summary>
/// <param name="isLate">Stops the sampling when it returns true. Counting is not affected.</param>
public sealed class SlotSampler(IRedisServer server, Func<bool> isLate, CancellationToken token)
{
    /// <summary>The slots or keys per pipeline. One pipeline delays clients by a millisecond or two.</summary>
    const int AtOnce = 1000;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1.5);

    readonly List<SlotSize> _slots = [];

    public IReadOnlyList<SlotSize> Slots => _slots;

    /// <summary>The mean size of keys in slots without a large key; 1 before any was sampled.</summary>
    public double UsualKey => _slots.Where(slot => slot is { Sampled: > 0, LargestKey: < SlotSize.LargeKey })
        .Select(slot => slot.MeanKey)
        .DefaultIfEmpty(1)
        .Average();

    public double Bytes
    {
        get
        {
            var usual = UsualKey;
            return _slots.Sum(slot => slot.Estimate(usual));
        }
    }

    public async Task CountAsync(SlotSet slots, bool hasStats)
    {
        foreach (var some in slots.Chunk(AtOnce))
        {
            var counts = hasStats
                ? await server.ExecuteAsync(SlotStats.Between(some[0], some[^1]), AnswerWithin, token)
                : some.Zip(
                    await AskAsync(some.Select(ClusterCommands.CountKeysInSlot)),
                    (slot, reply) => new SlotStats(slot, Replies.Integer(reply.ThrowIfError())));
            _slots.AddRange(counts.Where(one => slots.Contains(one.Slot)).Select(one => new SlotSize(one)));
        }
    }

    /// <summary>Reads the microseconds spent in scripts. Those without a #!lua line count for no slot.</summary>
    public async Task<long> ReadScriptTimeAsync()
    {
        var info = await server.ExecuteAsync(ServerCommands.Info("commandstats"), AnswerWithin, token);
        return Spent("eval") + Spent("evalsha") + Spent("eval_ro") + Spent("evalsha_ro");

        long Spent(string command) => info[$"cmdstat_{command}"]?.Split('=', ',') is [_, _, "usec", var digits, ..]
            && long.TryParse(digits, out var spent) ? spent : 0;
    }

    /// <param name="suspects">Slots in which large keys were found before.</param>
    public async Task SampleAsync(SlotSet suspects)
    {
        await ReadKeysAsync(_slots.Where(slot => suspects.Contains(slot.Stats.Slot)), AtOnce);
        await ReadKeysAsync(_slots, most: 1);
        var (usual, notable) = (UsualKey, 4 * Bytes / Math.Max(1, _slots.Count));
        var largest = _slots.Where(slot => Guess(slot) > notable).OrderByDescending(Guess).ToList();
        await ReadKeysAsync(largest, Math.Clamp(4 * _slots.Count / Math.Max(1, largest.Count), 16, AtOnce));

        double Guess(SlotSize slot) => slot.Stats.Bytes ?? (Math.Max(slot.MeanKey, usual) * slot.Stats.Keys);
    }

    /// <summary>Searches for large keys that the sampling missed, until time runs out.</summary>
    public Task SearchAsync(Random random) => ReadKeysAsync(_slots.OrderBy(_ => random.Next()), 5 * AtOnce);

    async Task ReadKeysAsync(IEnumerable<SlotSize> slots, int most)
    {
        var left = new Queue<SlotSize>(slots.Where(slot => slot.Sampled < Math.Min(slot.Stats.Keys, most)));
        while (left.Count > 0 && !isLate())
        {
            var some = new List<SlotSize>();
            for (var keys = 0L; keys < AtOnce && left.TryDequeue(out var next); keys += Math.Min(next.Stats.Keys, most))
            {
                some.Add(next);
            }

            var lists = some.ConvertAll(slot => ClusterCommands.GetKeysInSlot(slot.Stats.Slot, most));
            var names = lists.Zip(await AskAsync(lists), (list, reply) => list.Read(reply)).ToList();
            var sizes = new Queue<RespValue>(
                await AskAsync(names.SelectMany(keys => keys).Select(ServerCommands.MemoryUsage)));
            foreach (var (slot, keys) in some.Zip(names))
            {
                // A key may have expired or moved meanwhile.
                slot.RecordSample([.. keys.Select(key => (key, sizes.Dequeue().TryGetInteger(out var bytes) ? bytes : 0))]);
            }
        }
    }

    async Task<List<RespValue>> AskAsync(IEnumerable<RedisCommand> commands)
    {
        var replies = new List<RespValue>();
        foreach (var some in commands.Chunk(AtOnce))
        {
            replies.AddRange(await server.ExecuteAsync(some, AnswerWithin, token));
        }

        return replies;
    }
}
