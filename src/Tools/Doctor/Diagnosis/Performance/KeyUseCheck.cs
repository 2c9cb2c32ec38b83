using Slotwise.Data.Keys;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds hot keys, large keys, and keys that accumulate without a TTL.</summary>
static class KeyUseCheck
{
    public const string SplitKey =
        "have the application split or trim the key, read it in parts, and delete it only with UNLINK";

    const string Name = "keys";
    const int MaxKeys = 3;
    const double HotShare = 0.3;

    /// <summary>CPU use, in cores, from which a hot key matters (Busy) and a server is saturated (Saturated).</summary>
    const double Busy = 0.1;
    const double Saturated = 0.8;

    /// <summary>
    /// The size from which a key counts as large. Reading or freeing this much takes about as long as the slow log
    /// threshold.
    /// </summary>
    const long LargeBytes = 10 << 20;

    public static IEnumerable<Finding> Find(Examination exam) =>
        [.. FindHot(exam).Take(MaxKeys), .. FindUneven(exam), .. FindLarge(exam), .. FindGrowth(exam)];

    public static bool HasHotKey(Examination exam) => FindHot(exam).Any();

    /// <summary>Returns the slots of the large keys that the doctor reports.</summary>
    public static IEnumerable<int> SlotsOfLargeKeys(Examination exam) =>
        LargeKeys(exam).Select(key => SlotHash.Of(key.Name));

    public static IEnumerable<LargeKey> LargeKeys(Examination exam) =>
        exam.Workload.LargestKeys.Where(key => key.Bytes >= LargeBytes).Take(MaxKeys);

    /// <summary>
    /// Builds the finding for a large key, which is a warning only if the key is in the slow log or makes the shards
    /// uneven. A key that is accessed element by element blocks the server only when it is migrated or deleted.
    /// </summary>
    public static Finding DescribeLarge(Examination exam, LargeKey key)
    {
        var name = KeyName.Of(key.Name);
        var isSlow = exam.Workload.Traffic.Servers.Any(server => server.SlowLog.Any(entry => entry.Key == name));
        return new(
            isSlow || SkewCheck.IsFilledByOneKey(exam, SlotHash.Of(key.Name)) ? Urgency.Warning : Urgency.Note,
            Name,
            $"{DescribeSize(exam, key)}: all clients of its shard wait while it is read whole, deleted or moved",
            SplitKey)
        {
            Key = name,
            Command = exam.CliCommandLine("", SlowCommandCheck.PartialReadCommand(key.Type), name),
        };
    }

    public static string DescribeSize(Examination exam, LargeKey key)
    {
        var slot = SlotHash.Of(key.Name);
        return $"a large {key.Type ?? "key"} takes {ByteText.Of(key.Bytes)} in slot {slot}"
            + (SkewCheck.IsFilledByOneKey(exam, slot) ? ", more than a shard's share" : "");
    }

    /// <summary>Rates a hot key: a warning from half a core of CPU, else a note, as queues are hot by design.</summary>
    static Urgency UrgencyOf(ServerTraffic server) => server.CpuCores >= 0.5 ? Urgency.Warning : Urgency.Note;

    static IEnumerable<Finding> FindHot(Examination exam) =>
        from server in exam.Workload.Traffic.Servers
        from key in server.HotKeys ?? []
        where key.Share >= HotShare && server.CpuCores >= Busy
        orderby server.CpuCores descending
        select new Finding(
            UrgencyOf(server),
            Name,
            $"{(key.Key is null ? $"slot {key.Slot}" : "a hot key")} has {100 * key.Share:0} % of the load of "
            + $"{server.Pod}, which uses {100 * server.CpuCores:0} % of a core: more shards would not spread it",
            "cache the key in the application, read it from replicas, or split it. This command shows the clients")
        {
            Key = key.Key,
            Command = $"slotwise top {exam.Target}{(key.Key is null ? " --monitor 1" : "")}",
        };

    /// <summary>Infers a hot key from uneven load, on servers that cannot report a key's share.</summary>
    static IEnumerable<Finding> FindUneven(Examination exam)
    {
        var masters = exam.Workload.Traffic.Servers.Where(server => server.Info.IsMaster).ToList();
        if (masters.MaxBy(server => server.Commands) is { CpuCores: >= Busy, Commands: > 1000 } busiest
            && busiest.HotKeys is null or [{ Share: null }, ..]
            && !exam.IsChanging
            && (masters.Count > 1
                ? busiest.Commands > 3 * masters.Where(one => one != busiest).Average(one => one.Commands)
                : busiest.CpuCores >= Saturated))
        {
            yield return new(
                UrgencyOf(busiest),
                Name,
                $"{busiest.Pod} runs {busiest.Commands:N0} of {masters.Sum(one => one.Commands):N0} commands a second, "
                + $"with {100 * busiest.CpuCores:0} % of a core, and may have a hot key",
                "let MONITOR find the key, which slows the servers for a second at most")
            {
                Key = busiest.HotKeys is [{ Frequency: byte.MaxValue } hottest, ..] ? hottest.Key : null,
                Command = $"slotwise doctor {exam.Target} --monitor 1",
            };
        }
    }

    static IEnumerable<Finding> FindLarge(Examination exam) =>
        LargeKeys(exam).Where(key => !SlowCommandCheck.Reports(exam, key)).Select(key => DescribeLarge(exam, key));

    static IEnumerable<Finding> FindGrowth(Examination exam)
    {
        if (exam.Workload.Growth is { } growth && !exam.IsChanging)
        {
            var time = growth.FullIn.TotalHours < 2
                ? Plural.Of((long)Math.Ceiling(growth.FullIn.TotalMinutes), "minute")
                : Plural.Of((long)growth.FullIn.TotalHours, "hour");
            yield return new(
                Urgency.Warning,
                Name,
                $"{growth.Pod} gains {growth.KeysPerSecond:N0} keys without a TTL a second, and cannot evict them: at "
                + $"this rate it {(growth.HasLimit ? "is full" : "doubles")} in {time}",
                "have the application give these keys a TTL, or add shards. This command shows what they take")
            {
                Key = growth.Prefix is { } prefix ? $"{prefix}*" : null,
                Command = $"slotwise keys {exam.Target}",
            };
        }
    }
}
