using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Format;

/// <summary>Summarizes the metadata of all segments up to the last one. See docs/contributing/formats.md.</summary>
/// <param name="At">The earliest timestamp of any segment of this run that the index does not cover.</param>
/// <param name="KeyCheck">An empty file encrypted with the run's key, or null if there is no key.</param>
sealed record HistoryIndex(string Namespace, string Run, long At, SegmentId Last, byte[]? KeyCheck)
{
    /// <summary>
    /// Before storing a segment this many seconds or more after the index's time, the archiver must write a new index.
    /// </summary>
    public const int ValidFor = 60;

    const int MaxEvents = 200;
    const int Hour = HistoryNames.Hour;

    /// <summary>Flushes within this many seconds count as one, because clients flush masters one by one.</summary>
    const int OneFlushWithin = 2;

    public int Format { get; init; } = HistoryDocument.CurrentFormat;

    public IReadOnlyList<RestorableSpan> Spans { get; init; } = [];

    /// <summary>Hourly bitmaps, oldest first, of the seconds that do not fit into <see cref="Spans"/>.</summary>
    public IReadOnlyList<HourBitmap> Packed { get => field ?? []; init; }

    /// <summary>
    /// Seconds that cannot be restored because a file is missing. They are not listed to users, but their other files
    /// are kept in case the missing one returns.
    /// </summary>
    public IReadOnlyList<RestorableSpan> Broken { get => field ?? []; init; }

    public IReadOnlyList<MissedSecond> Missed { get; init; } = [];

    public IReadOnlyList<SeenFlush> Flushes { get; init; } = [];

    public IReadOnlyList<HeldSecond> Held { get; init; } = [];

    /// <summary>The retention cutoff. Before it, only the held seconds are kept.</summary>
    public long KeptFrom { get; init; }

    public ArchivedSecond? Newest { get; init; }

    public DataOrigin? RestoredFrom { get; init; }

    public IReadOnlyList<StreamChain> Chains { get; init; } = [];

    /// <summary>
    /// Each slot's newest restorable second, as of the segment <see cref="Last"/>. They differ while a shard is down.
    /// </summary>
    public IReadOnlyList<MixedPart> Parts { get => field ?? []; init; }

    /// <summary>
    /// Returns a restore point made of each slot's newest archived state, if it is notably newer than the last second
    /// at which all shards are restorable; otherwise null.
    /// </summary>
    public MixedMoment? FindMixed()
    {
        var mixed = new MixedMoment(Last, Parts);
        return Parts is not [] && Newest is not null && mixed.IsBetterThan(Newest.Second) ? mixed : null;
    }

    public bool IsRestorable(long second) =>
        Spans.Any(span => span.Contains(second)) || Packed.Any(hour => hour.Contains(second));

    /// <summary>
    /// Converts some hourly bitmaps of restorable seconds back into ranges: the oldest, and those nearest to the given
    /// second.
    /// </summary>
    public HistoryIndex Expand(long second)
    {
        var hours = Packed.Take(1)
            .Union(Packed.Where(hour => hour.Start <= second).TakeLast(2))
            .Union(Packed.Where(hour => hour.Start > second).Take(1))
            .ToList();
        var spans = RestorableSpan.Join(Spans.Concat(hours.SelectMany(hour => hour.ToSpans())));
        return this with { Spans = spans, Packed = [.. Packed.Except(hours)] };
    }

    public HistoryIndex With(SegmentId segment, SegmentMetadata metadata) => this with
    {
        Last = segment,
        Chains = metadata.Chains,
        Parts = metadata.Parts ?? (metadata.Seconds is [.., var last] ? MixedMoment.Split(last) : []),
        Spans = RestorableSpan.Join(Spans.Concat(metadata.Seconds.Select(RestorableSpan.Of))),
        Missed = [.. Missed.Concat(metadata.Missed).TakeLast(MaxEvents)],
        Flushes = JoinFlushes(metadata.Flushes),
        Held = HistoryRetention.HoldBeforeLosses(Held, Newest, metadata.Seconds),
        Newest = metadata.Seconds is [.., var newest] ? newest : Newest,
    };

    /// <summary>Returns this index with the restorable seconds of another archiver run added.</summary>
    public HistoryIndex Merge(HistoryIndex other) => HistoryRetention.DropExpired(this with
    {
        Spans = RestorableSpan.Join(Spans.Concat(other.Spans)),
        Packed = HourBitmap.Build(Packed.Concat(other.Packed), added: [], listed: []),
        Broken = RestorableSpan.Join(Broken.Concat(other.Broken)),
        Missed = [.. Missed.Union(other.Missed).OrderBy(missed => missed.Second).TakeLast(MaxEvents)],
        Flushes = JoinFlushes(other.Flushes),
        Held = HistoryRetention.Limit(Held.Concat(other.Held)),
        KeptFrom = Math.Max(KeptFrom, other.KeptFrom),
        RestoredFrom = RestoredFrom ?? other.RestoredFrom,
        Newest = Newest is null || other.Newest?.Second > Newest.Second ? other.Newest : Newest,
    });

    /// <summary>Returns the restorable ranges, joining adjacent spans even if they need different files.</summary>
    public List<RestorableSpan> ListRanges() => RestorableSpan.Join(Spans.Select(span => span with { Since = 0 }));

    public List<RestorableSpan> ListUnbroken() =>
        Broken.Aggregate(ListRanges(), (ranges, broken) => [.. ranges.SelectMany(range => range.Without(broken))]);

    public HistorySummary Outline(BackupOwner owner)
    {
        var ranges = ListUnbroken();
        var packed = Packed.ToDictionary(hour => hour.Start);
        var holds = Held.Where(held => !IsBroken(held.Second));
        return new HistorySummary(
            [.. ranges.Select(range => new HistoryRange(HistoryTime.Of(range.From), HistoryTime.Of(range.To)))],
            [.. ranges.Zip(ranges.Skip(1), (before, after) => DescribeGap(before.To + 1, after.From - 1, packed))],
            [.. Flushes.Select(DescribeFlush)],
            [.. holds.Select(held => new HistoryHold(held.IdIn(owner), HistoryTime.Of(held.Second), held.Keys))])
        {
            ArchivedUntil = Newest is null ? null : HistoryTime.Of(Newest.Second),
            Mixed = FindMixed()?.Describe(owner),
        };
    }

    bool IsBroken(long second) => Broken.Any(span => span.Contains(second));

    HistoryFlush DescribeFlush(SeenFlush flush) => new(
        HistoryTime.Of(flush.At),
        flush.Before is { } before && IsRestorable(before) && !IsBroken(before) ? HistoryTime.Of(before) : null);

    HistoryGap DescribeGap(long from, long to, Dictionary<long, HourBitmap> packed)
    {
        var hasUnlisted = packed.Count > 0 && Enumerable.Sequence(from / Hour * Hour, to, Hour)
            .Any(start => packed.GetValueOrDefault(start)?.HasAny(from, to) == true);
        var causes = Missed.Where(missed => missed.Second >= from && missed.Second <= to).Select(missed => missed.Cause)
            .Distinct().Take(2).DefaultIfEmpty("the cause is not on record");
        var cause = to < KeptFrom ? "retention has removed it"
            : Broken.Any(new RestorableSpan(from, to, Since: 0).Overlaps) ? "files were missing from the store"
            : hasUnlisted ? "it has restorable ranges, which are too many to list: try a time"
            : string.Join("; then ", causes);
        return new HistoryGap(HistoryTime.Of(from), HistoryTime.Of(to), cause);
    }

    List<SeenFlush> JoinFlushes(IEnumerable<SeenFlush> more)
    {
        var joined = new List<SeenFlush>();
        foreach (var flush in Flushes.Concat(more).OrderBy(flush => flush.At))
        {
            // Count a flush only once, although a restarted archiver may read it from the replication stream again.
            if (joined is not [.., var last] || (flush.At - last.At > OneFlushWithin && !(flush.Before <= last.Before)))
            {
                joined.Add(flush);
            }
            else if (flush.Before < last.Before)
            {
                // Two archivers saw this flush. Keep the earlier "last second before it": they sample a second at
                // different instants, so the later one may already include the flush.
                joined[^1] = last with { Before = flush.Before };
            }
        }

        return [.. joined.TakeLast(MaxEvents)];
    }
}
