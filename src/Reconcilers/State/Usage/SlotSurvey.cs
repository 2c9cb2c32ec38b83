using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>Repeatedly measures the size and load of a cluster's slots, with pauses that limit the cost.</summary>
/// <param name="sampleTime">How long one survey may spend sampling keys.</param>
sealed class SlotSurvey(TimeProvider time, TimeSpan sampleTime)
{
    public static readonly TimeSpan MinPause = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The pause between slot measurements, as a multiple of their duration, so they cost at most 1 % of a core.
    /// </summary>
    const int PauseFactor = 100;

    const int MaxParallelMasters = 32;
    const int MaxNotable = 32;

    readonly LoadRates _load = new();
    List<(DateTimeOffset At, long Microseconds)> _scripts = [];
    DateTimeOffset _pauseOwedUntil;

    /// <summary>
    /// Whether to scan for large keys even if the randomly sampled keys already explain a shard's memory use.
    /// </summary>
    public bool AlwaysSearches { get; set; }

    public SlotMetrics? Metrics { get; private set; }

    public string? Failure { get; private set; }

    public DateTimeOffset PausedUntil { get; private set; }

    /// <summary>
    /// Measures each slot's size and CPU load once. If a master does not answer, the old metrics are kept.
    /// </summary>
    /// <param name="readings">The readings needed for <see cref="LoadRates.Sustained"/>; null to skip the load.</param>
    public async Task RunAsync(
        IReadOnlyList<Member> masters, Func<Member, IRedisServer> connect, int? readings, CancellationToken token)
    {
        var (start, samplers) = (time.GetTimestamp(), new List<SlotSampler>());
        try
        {
            foreach (var some in masters.Chunk(MaxParallelMasters))
            {
                var end = sampleTime * (samplers.Count + some.Length) / masters.Count;
                samplers.AddRange(await Task.WhenAll(some.Select(master =>
                    SampleAsync(master, new(connect(master), () => time.GetElapsedTime(start) > end, token)))));
            }

            var scripts = samplers.Where(_ => readings is not null).Select(sampler => sampler.ReadScriptTimeAsync());
            var spent = (await Task.WhenAll(scripts)).Sum();
            _scripts = [.. _scripts.TakeLast(LoadRates.Readings), (time.GetUtcNow(), spent)];
            Metrics = Combine([.. masters.Zip(samplers)], readings);
            Failure = null;
        }
        catch (Exception error) when (error is RedisException or FormatException)
        {
            Failure = error.Message;
        }

        // If this measurement ran before the previous pause was over, the remainder is added to the next pause.
        var now = time.GetUtcNow();
        var pause = Failure is null ? PauseFactor * time.GetElapsedTime(start) : TimeSpan.Zero;
        _pauseOwedUntil = (_pauseOwedUntil > now ? _pauseOwedUntil : now) + pause;
        PausedUntil = _pauseOwedUntil > now + MinPause ? _pauseOwedUntil : now + MinPause;
    }

    /// <summary>
    /// Returns how much of a master's memory the estimate from sampled keys leaves unexplained, a sign of large keys
    /// that sampling missed. MEMORY USAGE omits the server's hash tables, which take up to a third with small keys.
    /// </summary>
    static long FindUnexplained(Member master, SlotSampler sampler)
    {
        var info = master.Server.Info;
        var missing = Math.Min(info.DatasetMemory, info.KeyMemory) - (long)sampler.Bytes;
        return missing > Math.Max(Skew.MinBytes, info.KeyMemory / 10) ? missing : 0;
    }

    static bool MayStall(Member master) => master.Server.Info.KeyMemory > SlotMove.BytesPerStallSecond;

    async Task<SlotSampler> SampleAsync(Member master, SlotSampler sampler)
    {
        await sampler.CountAsync(master.Server.Slots, master.Server.Config.ContainsKey(SlotStats.Directive));
        await sampler.SampleAsync(Metrics?.WithKeysAbove(SlotSize.LargeKey) ?? SlotSet.Empty);
        if ((AlwaysSearches && MayStall(master)) || FindUnexplained(master, sampler) > 0)
        {
            await sampler.SearchAsync(new Random(time.GetUtcNow().Millisecond));
        }

        return sampler;
    }

    SlotMetrics Combine(List<(Member Master, SlotSampler Sampler)> shards, int? readings)
    {
        var (keys, bytes) = (new float[SlotSet.SlotCount], new float[SlotSet.SlotCount]);
        var sampled = new float[SlotSet.SlotCount];
        foreach (var (master, sampler) in shards)
        {
            var (usual, scale) = (sampler.TypicalKeySize, master.Server.Info.KeyMemory / Math.Max(1, sampler.Bytes));
            foreach (var slot in sampler.Slots.Where(slot => slot.Stats.Keys > 0))
            {
                keys[slot.Stats.Slot] = slot.Stats.Keys;
                sampled[slot.Stats.Slot] = (float)slot.Estimate(usual);
                bytes[slot.Stats.Slot] = (float)(slot.Estimate(usual) * scale);
            }
        }

        var slots = shards.SelectMany(shard => shard.Sampler.Slots).ToList();
        _load.Add(
            time.GetUtcNow(),
            from shard in shards.Where(_ => readings is not null)
            select (shard.Master.Server.Info.RunId, shard.Sampler.Slots.Select(slot => slot.Stats)));
        var load = readings is { } least ? _load.Sustained(least) : null;
        return new(time.GetUtcNow(), new(slot => keys[slot]), new(slot => bytes[slot]))
        {
            SampledBytes = new(slot => sampled[slot]),
            Load = load,
            MissesScripts = load is not null && _scripts.Zip(_scripts.Skip(1), (one, next) =>
                (next.Microseconds - one.Microseconds) / (next.At - one.At).TotalSeconds)
                .All(rate => rate > Skew.MinLoad + (1.5 * load.Total)),
            Notable =
            [
                .. Top(slot => bytes[slot.Stats.Slot]).Union(Top(slot => load?[slot.Stats.Slot] ?? 0))
                    .Union(slots.Where(slot => slot.LargestKey > SlotSize.LargeKey)),
            ],
            Unsearched = SlotSet.Of(
            [
                .. from shard in shards.Where(one => MayStall(one.Master))
                   from slot in shard.Sampler.Slots
                   where slot.Sampled < slot.Stats.Keys && !(slot.Stats.Bytes < SlotMove.BytesPerStallSecond)
                   select slot.Stats.Slot,
            ]),
            Unexplained =
            [
                .. from shard in shards
                   let missing = FindUnexplained(shard.Master, shard.Sampler)
                   where missing > 0 && shard.Sampler.Slots.Any(slot => slot.Sampled < slot.Stats.Keys)
                   select (shard.Master.Shard, missing),
            ],
        };

        IEnumerable<SlotSize> Top(Func<SlotSize, double> weigh) => slots.OrderByDescending(weigh).Take(MaxNotable);
    }
}
