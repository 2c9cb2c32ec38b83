using System.IO.Hashing;
using Slotwise.Data.Keys;
using Slotwise.Tools.Live;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Keys;

/// <summary>Keys without a TTL that will soon fill a master which cannot evict them.</summary>
/// <param name="Prefix">The prefix of most new keys, or null if they have none or none was seen.</param>
/// <param name="FullIn">The time until the server is full or, without maxmemory, has doubled in size.</param>
sealed record KeyGrowth(string Pod, string? Prefix, double KeysPerSecond, TimeSpan FullIn, bool HasLimit)
{
    /// <summary>The limit on key names per listing. New keys are found by comparing two listings.</summary>
    const int MaxListed = 200_000;
    const int MaxKeysPerSlot = 5000;
    const int MaxMeasured = 1000;

    /// <summary>The lowest growth of keys without a TTL that is reported, per second. Less is normal churn.</summary>
    const int MinRate = 3;
    const int ManyKeys = 20_000;

    static readonly TimeSpan Soon = TimeSpan.FromDays(1);
    static readonly TimeSpan Window = TimeSpan.FromSeconds(2);
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("default", "commandstats");

    /// <summary>
    /// Detects that keys without a TTL are about to fill a server, or returns null. Ignores small databases, since
    /// every new one grows, and servers that run RESTORE, as in slot moves and imports.
    /// </summary>
    /// <param name="keyBytes">The size of a new key; null to take it from the server's figures.</param>
    public static KeyGrowth? Detect(ServerTraffic server, double? keyBytes = null)
    {
        var info = server.Info;
        var rate = (CountWithoutTtl(info) - CountWithoutTtl(server.Earlier)) / server.Seconds;
        var bytes = rate * keyBytes ?? Math.Max(
            rate * info.KeyMemory / Math.Max(1, info.KeyCount),
            (info.KeyMemory - server.Earlier.KeyMemory) / server.Seconds);
        var headroom = info.MaxMemory > 0 ? Math.Max(0, info.MaxMemory - info.UsedMemory) : info.UsedMemory;
        var seconds = (headroom + (info.KeyMemory * info.EvictableFraction)) / bytes;
        return info is { IsMaster: true, EvictableFraction: < 1 }
            && (CountWithoutTtl(info) >= ManyKeys || info.KeyMemory >= Math.Max(info.MaxMemory / 10, 16 << 20))
            && server.Rate("restore", "calls") + server.Rate("restore-asking", "calls") == 0
            && rate >= MinRate
            && seconds < Soon.TotalSeconds
                ? new(server.Pod, Prefix: null, rate, TimeSpan.FromSeconds(seconds), info.MaxMemory > 0)
                : null;
    }

    /// <summary>Measures the growth again and finds its prefix. Returns null if it has stopped.</summary>
    public static async Task<KeyGrowth?> ConfirmAsync(ServerClient server, ServerTraffic first, CancellationToken token)
    {
        var perSlot = Math.Max(1, first.Info.KeyCount / Math.Max(1, server.Slots.Count));
        var slots = server.Slots.Shuffle().Take((int)(MaxListed / perSlot) + 1).ToList();
        HashSet<ulong> known = [];
        await ListAsync(key => known.Add(XxHash3.HashToUInt64(key)));
        await Task.Delay(Window, token);
        List<byte[]> added = [];
        await ListAsync(key => added.AddRange(known.Add(XxHash3.HashToUInt64(key)) ? [key] : []));

        var tally = new SizeTally();
        var measured = await new ShardSurvey(server, token).MeasureAsync(added.Take(MaxMeasured));
        measured.FindAll(key => !key.Expires).ForEach(key => tally.Add(key.Name, key.Bytes, expires: false));
        var (prefix, _) = tally.FindPrefixes().Find(one => one.Sum.Keys > 1 && one.Sum.Bytes >= tally.Total.Bytes / 3);
        var later = first with { Earlier = first.Info, Info = await server.QueryAsync(Info, token) };

        // Ignore the keys of "slotwise load": their number stops growing at a fixed limit.
        return !prefix.AsSpan().StartsWith("slotwise-"u8)
            && Detect(later, tally.Total is { Keys: > 0 } all ? all.Bytes / all.Keys : null) is { } growth
            ? growth with { Prefix = prefix is null ? null : KeyName.Of(prefix) }
            : null;

        async Task ListAsync(Action<byte[]> onKey)
        {
            foreach (var some in slots.Chunk((int)Math.Clamp(MaxKeysPerSlot / perSlot, 1, 1000)))
            {
                var queries = some.Select(slot => ClusterCommands.GetKeysInSlot(slot, MaxKeysPerSlot));
                Array.ForEach(
                    await server.QueryAsync(queries, token), list => Array.ForEach(list.ByteStrings(), onKey));
            }
        }
    }

    static long CountWithoutTtl(RedisInfo info) => info.Number("db0", "keys") - info.Number("db0", "expires");
}
