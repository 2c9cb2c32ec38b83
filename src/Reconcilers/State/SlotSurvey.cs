using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>Repeatedly measures the size and load of a cluster's slots, with pauses that limit the cost.</summary>
/// <param name="samplesFor">How long one survey may spend sampling keys.</param>
sealed class SlotSurvey(TimeProvider time, TimeSpan samplesFor)
{
    public static readonly TimeSpan ShortestRest = TimeSpan.FromSeconds(30);

    /// <summary>The pause is this many times a survey's duration, so it costs at most 1 % of a core.</summary>
    const int RestFactor = 100;

    const int MastersAtOnce = 32;
    const int MostNotable = 32;

    readonly LoadRates _load = new();
    List<(DateTimeOffset At, long Microseconds)> _scripts = [];
    DateTimeOffset _owesRestUntil;

    /// <summary>Whether to search for large keys even if the samples account for a shard's memory.</summary>
    public bool SearchesAlways { get; set; }

    public SlotFigures? Figures { get; private set; }

    public string? Failure { get; private set; }

    public DateTimeOffset RestsUntil { get; private set; }

    /// <summary>Runs one survey. If a master does not answer, the previous figures are kept.</summary>
    /// <param name="readings">The readings needed for <see cref="LoadRates.Lasting"/>; null to skip the load.</param>
    public async Task RunAsync(
        IReadOnlyList<Member> masters, Func<Member, IRedisServer> ask, int? readings, CancellationToken token)
    {
        var (start, samplers) = (time.GetTimestamp(), new List<SlotSampler>());
        try
        {
            foreach (var some in masters.Chunk(MastersAtOnce))
            {
                var end = samplesFor * (samplers.Count + some.Length) / masters.Count;
                samplers.AddRange(await Task.WhenAll(some.Select(master =>
                    SampleAsync(master, new(ask(master), () => time.GetElapsedTime(start) > end, token)))));
            }

            var scripts = samplers.Where(_ => readings is not null).Select(sampler => sampler.ReadScriptTimeAsync());
            var spent = (await Task.WhenAll(scripts)).Sum();
            _scripts = [.. _scripts.TakeLast(LoadRates.Readings), (time.GetUtcNow(), spent)];
            Figures = Combine([.. masters.Zip(samplers)], readings);
            Failure = null;
        }
        catch (Exception error) when (error is RedisException or FormatException)
        {
            Failure = error.Message;
        }

        // If this survey ran early, the remainder of the previous pause is added to the next one.
        var now = time.GetUtcNow();
        var rest = Failure is null ? RestFactor * time.GetElapsedTime(start) : TimeSpan.Zero;
        _owesRestUntil = (_owesRestUntil > now ? _owesRestUntil : now) + rest;
        RestsUntil = _owesRestUntil > now + ShortestRest ? _owesRestUntil : now + ShortestRest;
    }

    /// <summary>
    /// Returns the memory that sampled keys do not account for. MEMORY USAGE omits the server's hash tables, which take
    /// up to a third with small keys.
    /// </summary>
    static long FindUnexplained(Member master, SlotSampler sampler)
    {
        var info = master.Server.Info;
        var missing = Math.Min(info.DatasetMemory, info.KeyMemory) - (long)sampler.Bytes;
        return missing > Math.Max(Skew.LeastBytes, info.KeyMemory / 10) ? missing : 0;
    }

    static bool MayStall(Member master) => master.Server.Info.KeyMemory > SlotMove.StallingKey;

    async Task<SlotSampler> SampleAsync(Member master, SlotSampler sampler)
    {
        await sampler.CountAsync(master.Server.Slots, master.Server.Config.ContainsKey(SlotStats.Directive));
        await sampler.SampleAsync(Figures?.WithKeysAbove(SlotSize.LargeKey) ?? SlotSet.Empty);
        if ((SearchesAlways && MayStall(master)) || FindUnexplained(master, sampler) > 0)
        {
            await sampler.SearchAsync(new Random(time.GetUtcNow().Millisecond));
        }

        return sampler;
    }

    SlotFigures Combine(List<(Member Master, SlotSampler Sampler)> shards, int? readings)
    {
        var (keys, bytes) = (new float[SlotSet.SlotCount], new float[SlotSet.SlotCount]);
        foreach (var (master, sampler) in shards)
        {
            var (usual, scale) = (sampler.UsualKey, master.Server.Info.KeyMemory / Math.Max(1, sampler.Bytes));
            foreach (var slot in sampler.Slots.Where(slot => slot.Stats.Keys > 0))
            {
                keys[slot.Stats.Slot] = slot.Stats.Keys;
                bytes[slot.Stats.Slot] = (float)(slot.Estimate(usual) * scale);
            }
        }

        var slots = shards.SelectMany(shard => shard.Sampler.Slots).ToList();
        _load.Add(
            time.GetUtcNow(),
            from shard in shards.Where(_ => readings is not null)
            select (shard.Master.Server.Info.RunId, shard.Sampler.Slots.Select(slot => slot.Stats)));
        var load = readings is { } least ? _load.Lasting(least) : null;
        return new(time.GetUtcNow(), new(slot => keys[slot]), new(slot => bytes[slot]))
        {
            Load = load,
            MissesScripts = load is not null && _scripts.Zip(_scripts.Skip(1), (one, next) =>
                (next.Microseconds - one.Microseconds) / (next.At - one.At).TotalSeconds)
                .All(rate => rate > Skew.LeastLoad + (1.5 * load.Total)),
            Notable =
            [
                .. Top(slot => bytes[slot.Stats.Slot]).Union(Top(slot => load?[slot.Stats.Slot] ?? 0))
                    .Union(slots.Where(slot => slot.LargestKey > SlotSize.LargeKey)),
            ],
            Unsearched = SlotSet.Of(
            [
                .. from shard in shards.Where(one => MayStall(one.Master))
                   from slot in shard.Sampler.Slots
                   where slot.Sampled < slot.Stats.Keys && !(slot.Stats.Bytes < SlotMove.StallingKey)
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

        IEnumerable<SlotSize> Top(Func<SlotSize, double> weigh) => slots.OrderByDescending(weigh).Take(MostNotable);
    }
}
