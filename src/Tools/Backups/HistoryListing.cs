using Slotwise.Data;
using Slotwise.Data.History.Reading;

namespace Slotwise.Tools.Backups;

/// <summary>A row of <c>slotwise backup list</c>: the point-in-time recovery data stored for one cluster.</summary>
sealed record HistoryListing(
    string Id,
    string Cluster,
    string Namespace,
    bool Encrypted,
    IReadOnlyList<HistoryRange> Ranges,
    IReadOnlyList<HistoryGap> Gaps,
    IReadOnlyList<HistoryFlush> Flushes,
    IReadOnlyList<HistoryHold> Held)
{
    public MixedRestorePoint? Mixed { get; init; }

    /// <summary>The number of keys at the newest point in time that can be restored for all shards.</summary>
    public long Keys { get; init; }

    /// <summary>Describes a missing file needed to restore the oldest or newest point in time, or is null.</summary>
    public string? Broken { get; init; }

    /// <summary>Lists the store's point-in-time recovery data by cluster; none for a named RedisBackup.</summary>
    public static HistoryListing[] Read(
        BackupSource source, Action<TransferException> onBroken, CancellationToken token)
    {
        var catalogue = new HistoryCatalogue(source.Store, token);
        var histories = source.Named?.Id is null ? catalogue.List(source.Named?.Owner, onBroken) : [];
        return [.. histories.Select(history => Of(history) with { Broken = catalogue.FindMissingFiles(history) })];
    }

    public string Describe()
    {
        IEnumerable<(DateTimeOffset At, string Text)> lines =
        [
            .. Ranges.Select(range => (range.From, $"range  {Show(range.From)} to {Show(range.To)}")),
            .. Gaps.Select(gap => (gap.From, $"gap    {Show(gap.From)} to {Show(gap.To)}: {gap.Cause}")),
            .. Flushes.Select(flush => (flush.At, $"flush  {Show(flush.At)}{Undo(flush)}")),
            .. Held.Select(one =>
                (one.At, $"held   {Show(one.At)}: {Plural.WithSeparators(one.Keys, "key")} as {one.Id}")),
        ];
        var texts = lines.OrderBy(line => line.At).Select(line => line.Text).DefaultIfEmpty("no second yet");
        texts = Ranges is [] ? texts : texts.Append($"keys   {Keys:N0} in the last second");
        texts = Mixed is null ? texts : texts.Append($"latest {Show(Mixed.At)}: {Mixed.Describe()}");
        texts = Broken is null ? texts : texts.Append($"BROKEN {Broken}");
        return string.Join("\n  ", texts.Prepend($"History {Id} in {Namespace}{(Encrypted ? ", encrypted" : "")}"));
    }

    static HistoryListing Of(ClusterHistory history)
    {
        var (ranges, gaps, flushes, held) = history.Outline;
        return new(history.Id, history.Owner.Name, history.Namespace, history.Encrypted, ranges, gaps, flushes, held)
        {
            Mixed = history.Outline.Mixed,
            Keys = history.NewestKeys,
        };
    }

    static string Undo(HistoryFlush flush) => flush.Before is { } before ? $": undo with --time {Show(before)}" : "";

    static string Show(DateTimeOffset time) => HistoryTime.Format(time);
}
