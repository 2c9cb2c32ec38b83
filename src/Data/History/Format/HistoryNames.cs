using System.Text.RegularExpressions;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Format;

/// <summary>
/// Names the files of the point-in-time history. No name can be mistaken for a backup's folder, or starts with a
/// cluster name.
/// </summary>
static partial class HistoryNames
{
    public const string Prefix = "_history";
    public const string Indexes = $"{Prefix}/";
    public const int Hour = 3600;

    const string OwnerPattern = "(?<name>[a-z0-9-]+)-(?<lineage>[0-9a-f]{10})(?<created>[0-9a-f]{8})";
    const string RunPattern = "(?<run>[0-9a-f]{8})";
    const string Mixed = "-mixed";
    const string TimeFormat = "yyyyMMdd-HHmmss";

    public static string IdOf(BackupOwner owner) => $"{owner.Name}-{owner.Lineage}{owner.CreatedAt:x8}";

    public static string OfMoment(BackupOwner owner, long second, string run) =>
        $"{IdOf(owner)}-{HistoryTime.Of(second).ToString(TimeFormat, CultureInfo.InvariantCulture)}-{run}";

    public static string OfMixedMoment(BackupOwner owner, SegmentId segment) =>
        OfMoment(owner, segment.Stamp, segment.Run) + Mixed;

    public static string OfIndex(BackupOwner owner, string run, long number) =>
        $"{Indexes}{IdOf(owner)}.{run}.{number}.json.zst";

    /// <summary>Returns the common prefix of the names of all segments and bases.</summary>
    public static string OfData(BackupOwner owner) => $"{Prefix}.{IdOf(owner)}.";

    public static string OfHour(BackupOwner owner, long stamp) =>
        $"{OfData(owner)}{HistoryTime.Of(stamp):yyyyMMdd-HH}/";

    public static string OfDay(BackupOwner owner, long stamp) => $"{OfData(owner)}{HistoryTime.Of(stamp):yyyyMMdd}-";

    public static string OfSegment(BackupOwner owner, SegmentId id, SegmentId previous) =>
        $"{OfHour(owner, id.Stamp)}{id}.after-{previous}.segment";

    public static string OfBase(BackupOwner owner, long since, string run, int number, bool isEncrypted) =>
        $"{OfHour(owner, since)}{since}-{run}.base-{number}.rdb.zst{(isEncrypted ? ".enc" : "")}";

    /// <summary>Returns the cluster that owns a history file in any subfolder, or null for other files.</summary>
    public static BackupOwner? FindOwner(string name) =>
        AnyFile().Match(name) is { Success: true } match ? OwnerIn(match) : null;

    /// <summary>Returns the timestamp of a segment or base, even a partial one, or null for other files.</summary>
    public static long? FindStamp(string name) =>
        DataFile().Match(name) is { Success: true } match ? NumberIn(match, "stamp") : null;

    public static ListedSegment? ParseSegment(StoredFile file) =>
        DataFile().Match(file.Name) is var match && match.Groups["before"].Success && !match.Groups["half"].Success
            ? new ListedSegment(
                file,
                new SegmentId(NumberIn(match, "stamp"), match.Groups["run"].Value),
                new SegmentId(NumberIn(match, "before"), match.Groups["runBefore"].Value))
            : null;

    public static ListedIndex? ParseIndex(StoredFile file) => IndexFile().Match(file.Name) is { Success: true } match
        ? new ListedIndex(file, OwnerIn(match), match.Groups["run"].Value, NumberIn(match, "number"))
        : null;

    public static (BackupOwner Owner, long Second, string Run, bool IsMixed)? ParseMoment(string id)
    {
        var match = Moment().Match(id);
        var text = match.Groups["time"].Value;
        return DateTimeOffset.TryParseExact(
            text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? (OwnerIn(match), time.ToUnixTimeSeconds(), match.Groups["run"].Value, match.Groups["mixed"].Success)
            : null;
    }

    static BackupOwner OwnerIn(Match match) => new(
        match.Groups["name"].Value, match.Groups["lineage"].Value, Convert.ToInt64(match.Groups["created"].Value, 16));

    static long NumberIn(Match match, string group) =>
        long.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex($@"(^|/){Prefix}[./]{OwnerPattern}\.")]
    private static partial Regex AnyFile();

    [GeneratedRegex($@"^{Indexes}{OwnerPattern}\.{RunPattern}\." + @"(?<number>[0-9]{1,11})\.json\.zst\z")]
    private static partial Regex IndexFile();

    [GeneratedRegex("^[^/]+/(?<stamp>[0-9]{1,11})-" + RunPattern
        + @"\.(after-(?<before>[0-9]{1,11})-(?<runBefore>[0-9a-f]{8})\.segment|base-[0-9]+\.rdb\.zst(\.enc)?)"
        + @"(?<half>\.part)?\z")]
    private static partial Regex DataFile();

    [GeneratedRegex($"^{OwnerPattern}" + "-(?<time>[0-9]{8}-[0-9]{6})-" + RunPattern + $@"(?<mixed>{Mixed})?\z")]
    private static partial Regex Moment();
}

/// <param name="Stamp">The second in which the segment was closed. Always later than the previous segment's.</param>
/// <param name="Run">A random ID for each archiver start, so that two archivers never write the same file.</param>
sealed record SegmentId(long Stamp, string Run)
{
    public override string ToString() => $"{Stamp}-{Run}";
}

sealed record ListedSegment(StoredFile File, SegmentId Id, SegmentId Previous);

sealed record ListedIndex(StoredFile File, BackupOwner Owner, string Run, long Number);
