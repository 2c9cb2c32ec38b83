using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Reading;

/// <summary>Finds the segments and bases of one history, listing only the relevant hours.</summary>
sealed class HistoryFiles(IStore store, BackupOwner owner, CancellationToken token)
{
    /// <summary>How many requests for history files run in parallel. Each holds up to 5 MiB.</summary>
    public const int MaxReaders = 12;

    /// <summary>
    /// The longest period whose history files are listed with one request per hour. Longer ones are listed by day or
    /// all at once, because after a long outage most hours are empty.
    /// </summary>
    const int MaxHours = 72;

    public int ParallelListings { get; init; } = MaxReaders;

    /// <summary>Lists the files whose timestamps are in the given inclusive range.</summary>
    public List<StoredFile> List(long first, long last)
    {
        var hours = Enumerable.InfiniteSequence(first - (first % HistoryNames.Hour), HistoryNames.Hour)
            .TakeWhile(hour => hour <= last);
        string[] starts = ((last - first) / HistoryNames.Hour) switch
        {
            < MaxHours => [.. hours.Select(hour => HistoryNames.OfHour(owner, hour))],
            < 24 * MaxHours => [.. hours.Select(hour => HistoryNames.OfDay(owner, hour)).Distinct()],
            _ => [HistoryNames.OfData(owner)],
        };
        var lists = Workers.RunAsync(starts, ParallelListings, ListWithin, token).Await();
        return [.. lists.SelectMany(files => files)];

        List<StoredFile> ListWithin(string start, CancellationToken stop) =>
        [
            .. from file in store.List(start, stop)
               let stamp = HistoryNames.FindStamp(file.Name)
               where stamp >= first && stamp <= last
               select file,
        ];
    }

    /// <summary>Lists the segment files of all archiver runs between two Unix seconds, oldest first.</summary>
    public List<ListedSegment> ListSegments(long first, long last) =>
    [
        .. List(first, last).Select(HistoryNames.ParseSegment).OfType<ListedSegment>()
            .OrderBy(segment => segment.Id.Stamp).ThenBy(segment => segment.Id.Run, StringComparer.Ordinal),
    ];

    /// <param name="run">The ID of an archiver run, or null for any.</param>
    public (SegmentId Segment, ArchivedSecond Second) FindSecond(long second, string? run)
    {
        var segments = ListSegments(second, second + SegmentMetadata.MaxDelay);
        TransferException? damage = null;
        foreach (var segment in segments.Where(segment => segment.Id.Run == (run ?? segment.Id.Run)))
        {
            try
            {
                var metadata = SegmentFile.ReadMetadata(store, segment.File, token);
                if (metadata.Seconds.FirstOrDefault(one => one.Second == second) is { } found)
                {
                    return (segment.Id, found);
                }
            }
            catch (TransferException error) when (error.Reason == Failure.BadFile)
            {
                damage ??= error;
            }
        }

        throw damage ?? HistoryDocument.Broken(
            $"the segment with {HistoryTime.Format(second)} in {HistoryNames.OfHour(owner, second)}", "is missing");
    }

    public MixedMoment ReadMixed(SegmentId id) =>
        ReadMixed(ListSegments(id.Stamp, id.Stamp).Find(segment => segment.Id == id)) ?? throw Missing(id);

    /// <summary>
    /// Returns the restore point made of each slot's newest state, as recorded in the last segment file up to a second;
    /// null if that file has none.
    /// </summary>
    public MixedMoment? FindMixed(long second) =>
        ReadMixed(ListSegments(second - HistoryIndex.ValidFor, second).LastOrDefault());

    /// <summary>Lists the segments from the bases up to the given one. Throws if any file is missing.</summary>
    public List<StoredFile> ListRequiredSegments(IReadOnlyList<ShardBase> bases, SegmentId last)
    {
        var since = bases.Min(one => one.Since);
        var files = List(since, last.Stamp);
        if (bases.FirstOrDefault(one => !files.Contains(new StoredFile(one.File, one.Bytes))) is { } lacking)
        {
            throw HistoryDocument.Broken($"the base {lacking.File}", "is missing, or has another size");
        }

        var segments = files.Select(HistoryNames.ParseSegment).OfType<ListedSegment>()
            .Where(segment => segment.Previous.Stamp < segment.Id.Stamp)
            .ToLookup(segment => segment.Id);
        var required = new List<StoredFile>();
        for (var id = last; id.Stamp > since;)
        {
            var segment = segments[id].FirstOrDefault() ?? throw Missing(id);
            required.Add(segment.File);
            id = segment.Previous;
        }

        return required;
    }

    public TransferException Missing(SegmentId id) => HistoryDocument.Broken(
        $"the segment {HistoryNames.OfHour(owner, id.Stamp)}{id}.* of {HistoryTime.Format(id.Stamp)}", "is missing");

    MixedMoment? ReadMixed(ListedSegment? segment) =>
        segment is not null && SegmentFile.ReadMetadata(store, segment.File, token).Parts is [_, ..] parts
            ? new MixedMoment(segment.Id, parts)
            : null;
}
