using Slotwise.Redis.Sizes;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>Finds one server's hot keys by the cheapest means that the server has. It changes no setting.</summary>
sealed class HotKeySearch(ServerClient server)
{
    /// <summary>The approximate number of commands per second that HOTKEYS samples.</summary>
    const int Samples = 1000;

    /// <summary>The keys per request when searching for hot keys. A request blocks clients for under 1 ms.</summary>
    const int BatchSize = 1000;
    const int ScansPerPoll = 4;

    /// <summary>An LFU counter that means tens of thousands of accesses, with the default lfu-log-factor.</summary>
    const int HotFrequency = 50;
    const double HotSlotShare = 0.05;

    static readonly RedisCommand Results = new("HOTKEYS", "GET");

    string _cursor = "0";
    byte[][] _frequent = [];

    /// <summary>Returns the hot keys, or null if only MONITOR could find them.</summary>
    public async Task<List<HotKey>?> FindAsync(RedisInfo info, TimeSpan window, DataGaps gaps, CancellationToken token)
    {
        var countsAccesses = info["maxmemory_policy"]?.EndsWith("-lfu", StringComparison.Ordinal) == true;
        var means = await server.QueryAsync(
            [new("COMMAND", "INFO", "HOTKEYS"), new("CONFIG", "GET", SlotStats.Directive)], token);
        return !info.IsValkey && means[0].Items is [{ IsNull: false }] ? await TrackAsync(info, window, token)
            : means[1].Entry(SlotStats.Directive).AsText() is not (null or "no" or "" or "mem")
                ? await CompareSlotsAsync(countsAccesses, window, token)
            : countsAccesses ? await ScanAsync(info, gaps, token)
            : null;
    }

    /// <summary>Uses HOTKEYS tracking, which stops by itself. If it is already running, only reads it.</summary>
    async Task<List<HotKey>> TrackAsync(RedisInfo info, TimeSpan window, CancellationToken token)
    {
        var ratio = Math.Max(1, info.Number("instantaneous_ops_per_sec") / Samples);
        await server.QueryAsync([new("HOTKEYS", "START", "METRICS", 1, "CPU", "DURATION", 1, "SAMPLE", ratio)], token);
        await Task.Delay(window, token);
        var found = (await server.QueryAsync(Results, token)).Items is [var first, ..] ? first : RespValue.Null;
        var all = Math.Max(1.0, found.Entry("all-commands-all-slots-us").Number());
        return
        [
            .. from pair in found.Entry("by-cpu-time-us").Items.ToArray().Chunk(2)
               let share = pair[^1].Number() * found.Entry("sample-ratio").Number() / all
               select new HotKey(server.Pod, KeyName.Of(pair[0].Bytes), "HOTKEYS") { Share = Math.Min(1, share) },
        ];
    }

    async Task<List<HotKey>> CompareSlotsAsync(bool countsAccesses, TimeSpan window, CancellationToken token)
    {
        // Reading all slots would cost 1 % of the server's time. A hot slot soon reaches the top of the list.
        var query = new RedisCommand("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec", "LIMIT", 256);
        var statistics = ServerCommands.Info("commandstats");
        var before = await server.QueryAsync([query, statistics], token);
        await Task.Delay(window, token);
        var after = await server.QueryAsync([statistics, query], token);
        var all = Math.Max(1.0, Spent(after[0]) - Spent(before[1]));
        var hot = from slot in after[1].ThrowIfError().Items.ToArray()
                  join earlier in before[0].Items.ToArray() on slot.Items[0] equals earlier.Items[0]
                  let share = (Time(slot) - Time(earlier)) / all
                  where share >= HotSlotShare
                  select (Slot: (int)slot.Items[0].Number(), Share: Math.Min(1, share));
        List<HotKey> keys = [];
        foreach (var (slot, share) in hot.OrderByDescending(one => one.Share).Take(3))
        {
            var name = await FindInSlotAsync(slot, countsAccesses, token);
            keys.Add(new(server.Pod, name, "SLOT-STATS") { Share = share, Slot = slot });
        }

        return keys;

        static long Time(RespValue slot) => slot.Items[1].Entry("cpu-usec").Number();

        long Spent(RespValue reply)
        {
            var info = statistics.Read(reply);
            return info.Commands.Sum(name => info.Number($"cmdstat_{name}", "usec"));
        }
    }

    /// <summary>Returns a hot slot's only active key, or null if several are active or it has too many keys.</summary>
    async Task<string?> FindInSlotAsync(int slot, bool countsAccesses, CancellationToken token)
    {
        var keys = (await server.QueryAsync(new RedisCommand("CLUSTER", "GETKEYSINSLOT", slot, BatchSize), token))
            .ByteStrings();
        var uses = await QueryUsageAsync(
            keys.Length < BatchSize ? keys : [], countsAccesses ? "FREQ" : "IDLETIME", token);
        return uses.FindAll(use => countsAccesses ? use.Number >= HotFrequency : use.Number <= 1) is [var only]
            ? KeyName.Of(only.Key)
            : null;
    }

    /// <summary>Scans LFU counters. Each poll resumes at the last cursor, and keeps the hottest keys.</summary>
    async Task<List<HotKey>?> ScanAsync(RedisInfo info, DataGaps gaps, CancellationToken token)
    {
        var uses = await QueryUsageAsync(_frequent, "FREQ", token);
        for (var scans = 0; scans == 0 || (scans < ScansPerPoll && _cursor != "0"); scans++)
        {
            var page = await server.QueryAsync(new RedisCommand("SCAN", _cursor, "COUNT", BatchSize), token);
            _cursor = page.Items[0].AsText() ?? "0";
            uses.AddRange(await QueryUsageAsync(page.Items[1].ByteStrings(), "FREQ", token));
        }

        var isPartial = info.KeyCount > ScansPerPoll * BatchSize;
        if (isPartial)
        {
            gaps.Add(server.Pod, $"hot keys beyond {ScansPerPoll * BatchSize:N0} keys per poll: add --monitor 1");
        }

        var hot = uses.Where(use => use.Number >= HotFrequency)
            .OrderByDescending(use => use.Number)
            .DistinctBy(use => KeyName.Of(use.Key))
            .Take(10)
            .ToList();
        _frequent = [.. hot.Select(use => use.Key)];
        return hot is [] && isPartial
            ? null
            : hot.ConvertAll(use => new HotKey(server.Pod, KeyName.Of(use.Key), "LFU") { Frequency = use.Number });
    }

    async Task<List<(byte[] Key, long Number)>> QueryUsageAsync(byte[][] keys, string kind, CancellationToken token)
    {
        var replies = await server.QueryAsync(keys.Select(key => new RedisCommand("OBJECT", kind, key)), token);
        Array.Find(replies, reply => reply.ErrorCode == "NOPERM").ThrowIfError();
        return
        [
            .. from use in keys.Zip(replies)
               where use.Second.Kind == RespKind.Integer
               select (use.First, use.Second.Number()),
        ];
    }
}

/// <summary>A key that is accessed often, or that takes a notable share of one server's command time.</summary>
/// <param name="Key">Null if only its slot is known.</param>
/// <param name="Means">How it was found.</param>
sealed record HotKey(string Pod, string? Key, string Means)
{
    /// <summary>The hot key's share of the server's command time or, with MONITOR, of the number of commands.</summary>
    public double? Share { get; init; }

    /// <summary>The hot key's logarithmic LFU counter (OBJECT FREQ), up to 255.</summary>
    public long? Frequency { get; init; }

    public int? Slot { get; init; }
}
