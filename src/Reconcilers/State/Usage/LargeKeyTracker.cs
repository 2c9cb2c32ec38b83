using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Keeps the exact sizes of a cluster's large keys while its shards change, so that a move that could exhaust a
/// server's memory is refused before it starts. A restarted operator finds the keys again.
/// </summary>
public sealed class LargeKeyTracker(TimeProvider time)
{
    /// <summary>A key is large from 1/64 of the memory limit on, so a server has few of them.</summary>
    const int LimitDivisor = 64;

    /// <summary>The pause between measurements, as a multiple of their duration, as they block the master.</summary>
    const int PauseFactor = 100;

    static readonly TimeSpan MinPause = TimeSpan.FromSeconds(5);
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1.5);

    readonly Lock _lock = new();
    readonly SortedDictionary<int, KeySearch> _searches = [];
    readonly SortedDictionary<int, (DateTimeOffset Due, long KeyMemory)> _measured = [];
    List<SizedKey> _keys = [];
    DateTimeOffset? _surveyedAt;

    /// <summary>Returns the size from which a key is large on this server; null without a memory limit.</summary>
    public static long? ThresholdOf(Member master) =>
        ForkHeadroom.LimitOf(master.Pod) is { } limit ? Math.Max(SlotSize.LargeKey, limit / LimitDivisor) : null;

    public LargeKeys Snapshot()
    {
        lock (_lock)
        {
            return new(_keys, new SortedDictionary<int, KeySearch>(_searches)) { Tracker = this };
        }
    }

    /// <summary>Records keys that were just measured, in place of their earlier sizes.</summary>
    public void Record(IReadOnlyList<SizedKey> keys, long threshold)
    {
        lock (_lock)
        {
            _keys =
            [
                .. _keys.Where(known => !keys.Any(key => key.Name.SequenceEqual(known.Name)))
                    .Concat(keys.Where(key => key.Bytes > threshold))
                    .OrderByDescending(key => key.Bytes),
            ];
        }
    }

    public void Record(int shard, KeySearch search)
    {
        lock (_lock)
        {
            _searches[shard] = search;
        }
    }

    /// <summary>
    /// Measures the large keys of a new survey, and the known ones again when that is due or their master has grown.
    /// </summary>
    internal async Task MeasureAsync(
        List<Member> masters, SlotMetrics? metrics, Func<Member, IRedisServer> connect, CancellationToken token)
    {
        var notable = metrics is null || metrics.At == _surveyedAt ? [] : metrics.Notable;
        var (found, known) = (notable.SelectMany(slot => slot.LargeKeys).ToList(), _keys);
        _surveyedAt = metrics?.At;
        await Task.WhenAll(masters.Select(async master =>
        {
            if (found.Count + known.Count == 0 || ThresholdOf(master) is not { } threshold)
            {
                return;
            }

            var fresh = found.FindAll(key => master.Server.Slots.Contains(key.Slot));
            var keys = IsDue(master, threshold) ? known.FindAll(key => master.Server.Slots.Contains(key.Slot)) : [];
            keys.AddRange(fresh.Where(key => !known.Exists(other => other.Name.SequenceEqual(key.Name))));

            // The largest are enough: no more keys than this can exceed the threshold.
            keys = [.. keys.OrderByDescending(key => key.Bytes).Take(LimitDivisor)];
            if (keys.Count > 0)
            {
                await MeasureAsync(master, keys, threshold, connect(master), token);
            }
        }));
    }

    bool IsDue(Member master, long threshold)
    {
        lock (_lock)
        {
            return !_measured.TryGetValue(master.Shard, out var last)
                || time.GetUtcNow() >= last.Due
                || master.Server.Info.KeyMemory - last.KeyMemory > threshold;
        }
    }

    async Task MeasureAsync(
        Member master, List<SizedKey> keys, long threshold, IRedisServer server, CancellationToken token)
    {
        var start = time.GetTimestamp();
        try
        {
            var sizer = new KeySizer(sent => server.ExecuteAsync(sent, ReplyTimeout, token), master.Server.Info);
            keys = await sizer.MeasureAsync(keys.Select(key => key.Name));
        }
        catch (Exception error) when (error is RedisException or FormatException)
        {
            // The last known sizes are used until the next measurement.
        }

        Record(keys, threshold);
        var pause = PauseFactor * time.GetElapsedTime(start);
        lock (_lock)
        {
            var due = time.GetUtcNow() + (pause > MinPause ? pause : MinPause);
            _measured[master.Shard] = (due, master.Server.Info.KeyMemory);
        }
    }
}

/// <summary>The large keys that are known while a cluster's shards change.</summary>
/// <param name="Keys">The keys, the largest first.</param>
/// <param name="Searches">By shard: how far its master has been searched for more.</param>
public sealed record LargeKeys(IReadOnlyList<SizedKey> Keys, IReadOnlyDictionary<int, KeySearch> Searches)
{
    public static readonly LargeKeys None = new([], new SortedDictionary<int, KeySearch>());

    /// <summary>Where steps record the keys that they find; null if no further search is possible.</summary>
    public LargeKeyTracker? Tracker { get; init; }

    public IEnumerable<SizedKey> In(SlotSet slots) => Keys.Where(key => slots.Contains(key.Slot));
}

/// <summary>The progress of a search for large keys on one master.</summary>
/// <param name="Searched">The slots whose keys have been measured.</param>
/// <param name="Unexplained">The bytes that sampled keys left unexplained when the search began.</param>
public sealed record KeySearch(SlotSet Searched, long Unexplained);
