using System.Diagnostics;
using Slotwise.Data.Keys;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Keys;

/// <summary>Measures the keys of one server: all of them if the time suffices, and else a random sample.</summary>
sealed class ShardSurvey(ServerClient server, CancellationToken token)
{
    /// <summary>The keys per request when measuring key sizes. A request takes the server about 2 ms.</summary>
    const int BatchSize = 1000;
    const int MaxKeysPerSlot = 10 * BatchSize;

    readonly Stopwatch _time = new();
    int _pages;

    /// <summary>
    /// The keys in the slow log of the shard's master. They may be large, so they are measured in addition to the
    /// random sample.
    /// </summary>
    public IEnumerable<byte[]> SlowKeys { get; init; } = [];

    public SizeTally Tally { get; private set; } = new();

    /// <summary>The number of keys that each sampled key represents, or null if all were measured.</summary>
    public double? Weight { get; private set; }

    /// <summary>
    /// Whether the measured keys are representative. False if they are only the first pages of a SCAN, which newer
    /// servers order by slot.
    /// </summary>
    public bool IsUnbiased { get; private set; } = true;

    public RedisInfo Info { get; private set; } = RedisInfo.Parse("");

    public List<LargeKey> Largest { get; } = [];

    /// <summary>
    /// Whether sampling with RANDOMKEY is safe. It retries until it finds an unexpired key, which is slow if most have
    /// expired, and never returns on some paused masters if all have.
    /// </summary>
    bool CanSample => Tally.Total.Keys >= _pages * BatchSize / 4
        && (Info.IsReplica || Info.KeyCount > Info.Number("db0", "expires") || Info.Number("db0", "avg_ttl") > 60_000);

    /// <summary>Measures the sizes of one server's keys: all of them, or a sample if time runs short.</summary>
    /// <param name="budget">The time limit. Null measures all keys, however long that takes.</param>
    /// <param name="largeKeySlots">Slots that are known to have a large key.</param>
    public async Task<ShardSurvey> RunAsync(TimeSpan? budget, SlotSet largeKeySlots, Action<int> onKeys)
    {
        Info = await server.QueryAsync(ServerCommands.Info("memory", "keyspace", "replication"), token);
        var keys = Info.Number("db0", "keys");
        _time.Start();
        if (!await ScanAsync(keys, budget, onKeys))
        {
            IsUnbiased = CanSample;
            await (IsUnbiased ? SampleAsync(budget!.Value, onKeys) : Task.CompletedTask);
            Weight = keys / Math.Max(1, Tally.Total.Keys);
            await MeasureLikelyLargeKeysAsync(largeKeySlots);
        }

        var details = await server.QueryAsync(
            Tally.Largest.SelectMany(key =>
                (RedisCommand[])[new("TYPE", key.Name), new("MEMORY", "USAGE", key.Name, "SAMPLES", BatchSize)]),
            token);
        Largest.AddRange(Tally.Largest.Zip(details.Chunk(2), (key, pair) => pair[1].Number() > 0
            ? key with { Type = pair[0].IsError ? null : pair[0].AsText(), Bytes = pair[1].Number() }
            : key));
        return this;
    }

    /// <summary>Measures the keys, omitting those that have just expired or moved.</summary>
    public async Task<List<LargeKey>> MeasureAsync(IEnumerable<byte[]> keys)
    {
        List<LargeKey> measured = [];
        foreach (var some in keys.Where(key => !FollowKeys.IsOwn(key)).Chunk(BatchSize))
        {
            var replies = await server.QueryAsync(
                some.SelectMany(key => (RedisCommand[])[new("MEMORY", "USAGE", key), new("PTTL", key)]), token);
            Array.Find(replies, reply => reply.IsError && reply.ErrorCode is not ("MOVED" or "ASK")).ThrowIfError();
            measured.AddRange(some
                .Zip(replies.Chunk(2), (key, pair) => new LargeKey(key, pair[0].Number(), pair[1].Number() != -1, null))
                .Where(key => key.Bytes > 0));
        }

        return measured;
    }

    /// <summary>Scans all keys. Returns false as soon as the scan proves too slow for the budget.</summary>
    async Task<bool> ScanAsync(long keys, TimeSpan? budget, Action<int> onKeys)
    {
        for (var cursor = "0"; ;)
        {
            var page = await server.QueryAsync(new RedisCommand("SCAN", cursor, "COUNT", BatchSize), token);
            cursor = page.Items[0].AsText() ?? "0";
            _pages++;
            await AddAsync(page.Items[1].ByteStrings(), onKeys);
            var needed = _time.Elapsed.TotalSeconds * Math.Max(1, keys / Math.Max(1, Tally.Total.Keys));
            if (cursor == "0" || (_time.Elapsed > budget / (CanSample ? 10 : 1) && needed > 1.5 * budget?.TotalSeconds))
            {
                return cursor == "0";
            }
        }
    }

    async Task SampleAsync(TimeSpan budget, Action<int> onKeys)
    {
        var scanned = Tally.Largest.ToList();
        Tally = new();
        scanned.ForEach(Tally.Offer);
        _time.Restart();
        do
        {
            var drawn = await server.QueryAsync(Enumerable.Repeat(new RedisCommand("RANDOMKEY"), BatchSize), token);
            await AddAsync([.. drawn.Select(key => key.ThrowIfError().Bytes.ToArray())], onKeys);
        }
        while (_time.Elapsed < budget);
    }

    async Task AddAsync(byte[][] keys, Action<int> onKeys)
    {
        (await MeasureAsync(keys)).ForEach(key => Tally.Add(key.Name, key.Bytes, key.Expires));
        onKeys(keys.Length);
    }

    /// <summary>
    /// Measures the keys of the largest slots, if known, and those in the slow log, because a random sample misses rare
    /// large keys.
    /// </summary>
    async Task MeasureLikelyLargeKeysAsync(SlotSet largeKeySlots)
    {
        var stats = await server.QueryAsync(
            [new("CLUSTER", "SLOT-STATS", "ORDERBY", "memory-bytes", "LIMIT", 5)], token);
        var slots = stats[0].Items.ToArray().Select(slot => (int)slot.Items[0].Number()).Union(largeKeySlots.Take(10));
        var lists = await server.QueryAsync(
            slots.Select(slot => ClusterCommands.GetKeysInSlot(slot, MaxKeysPerSlot)), token);
        var keys = lists.Where(list => !list.IsError).SelectMany(list => list.ByteStrings());
        (await MeasureAsync(keys.Concat(SlowKeys))).ForEach(Tally.Offer);
    }
}
