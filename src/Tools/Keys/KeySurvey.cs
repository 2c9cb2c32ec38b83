using Slotwise.Data.Keys;
using Slotwise.Tools.Live;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Keys;

/// <summary>Measures the keys of all shards, each on a replica that is in sync, or else on its master.</summary>
sealed class KeySurvey(DataGaps gaps)
{
    /// <summary>How many shards' keys are measured at once. Each needs a prefix table of several megabytes.</summary>
    const int ParallelShards = 8;

    readonly Lock _lock = new();
    long _queried;

    /// <summary>The time limit for all shards together, or null to measure every key.</summary>
    public TimeSpan? Budget { get; init; }

    /// <summary>Slots that are known to have a large key.</summary>
    public SlotSet LargeKeySlots { get; init; } = SlotSet.Empty;

    public SizeTally Tally { get; } = new();

    public List<ServerClient> Sources { get; } = [];

    /// <summary>The number of keys whose size was measured. If they are a sample, totals are extrapolated.</summary>
    public long Measured { get; private set; }

    /// <summary>The number of keys whose size has been requested so far, for the progress line.</summary>
    public long Queried => Interlocked.Read(ref _queried);

    /// <summary>The bytes that the surveyed servers use for their keys and hash tables, according to INFO.</summary>
    public long Memory { get; private set; }

    public async Task RunAsync(IReadOnlyList<ServerClient> servers, CancellationToken token)
    {
        var shards = servers.GroupBy(server => server.Shard).ToList();
        var budget = Budget / Math.Max(1, Math.Ceiling((double)shards.Count / ParallelShards));
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelShards, CancellationToken = token };
        await Parallel.ForEachAsync(shards, options, async (shard, stop) => await AddAsync([.. shard], budget, stop));
    }

    /// <summary>Reads the slow log's keys. They only hint at large keys, so a failure is not reported.</summary>
    static async Task<List<byte[]>> FindSlowKeysAsync(ServerClient? master, CancellationToken token)
    {
        var log = master is { Slots.IsEmpty: false }
            ? await new DataGaps().TryAsync(
                master, "slow log", () => SlowLogEntry.ReadAsync(master, new(master), token))
            : null;
        var keys = (log ?? []).Select(entry => entry.Call.Key).OfType<byte[]>();
        return [.. keys.Where(key => master!.Slots.Contains(SlotHash.Of(key)))];
    }

    async Task AddAsync(List<ServerClient> shard, TimeSpan? budget, CancellationToken token)
    {
        var slow = await FindSlowKeysAsync(shard.Find(server => server.IsMaster), token);
        foreach (var server in shard.Where(one => one.IsInSync || one.IsMaster).OrderBy(one => one.IsMaster))
        {
            var survey = await gaps.TryAsync(server, "sizes of keys", () => new ShardSurvey(server, token)
            {
                SlowKeys = slow,
            }.RunAsync(budget, LargeKeySlots.Intersect(server.Slots), keys => Interlocked.Add(ref _queried, keys)));
            if (survey is not null)
            {
                Add(server, survey);
                return;
            }
        }

        gaps.Add(null, $"the keys of shard {shard[0].Shard}, as no master or replica in sync reported them");
    }

    void Add(ServerClient server, ShardSurvey survey)
    {
        if (!survey.IsUnbiased)
        {
            gaps.Add(server.Pod, "no random sample, as most keys have expired or soon will: the sums can be far off");
        }

        if (survey.Info.KeysByDatabase.Keys.Any(database => database != 0))
        {
            gaps.Add(server.Pod, "the keys outside database 0");
        }

        lock (_lock)
        {
            Tally.Add(survey.Tally, survey.Weight);
            survey.Largest.ForEach(Tally.Offer);
            Sources.Add(server);
            Measured += (long)survey.Tally.Total.Keys;
            Memory += survey.Info.KeyMemory;
        }
    }
}
