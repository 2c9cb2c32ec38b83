using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>A backup or an archived second, reduced to the facts that decide what <c>latest</c> restores.</summary>
/// <param name="At">The time whose state of the keys it holds.</param>
sealed record RestorePoint(BackupOwner Owner, string Namespace, DateTimeOffset At)
{
    /// <summary>The ID, or null for a point in time until the archive file that covers it has been read.</summary>
    public string? Id { get; init; }

    public bool IsSecond { get; init; }

    /// <summary>The number of keys in this backup or archived second, or null if unknown.</summary>
    public long? Keys { get; init; }

    /// <summary>A digest of the masters' write counters, which client writes change. Null if unknown.</summary>
    public string? Writes { get; init; }

    /// <summary>
    /// The data that the cluster behind this backup or archived second was itself restored from. Null if unknown, or if
    /// it was not restored.
    /// </summary>
    public DataOrigin? Origin { get; init; }

    /// <summary>Set if this point combines shards archived up to different times, as while one was down.</summary>
    public MixedMoment? Mixed { get; init; }

    /// <summary>The backups exempt from retention when this one was made, as they precede a loss of keys.</summary>
    public IReadOnlyList<string> Held { get; init; } = [];

    /// <summary>
    /// The time of the last client write in this data. If the cluster was restored and not written to since, that is
    /// the time of the data that it was restored from.
    /// </summary>
    public DateTimeOffset WrittenAt => IsUnmodifiedCopy ? Origin!.WrittenAt : At;

    /// <summary>The time of the last write. If the shards are from different times, the mean over all slots.</summary>
    public DateTimeOffset MeanWrittenAt => Mixed is null ? WrittenAt : HistoryTime.Of(Mixed.Mean);

    public bool IsPartialCopy => IsUnmodifiedCopy && Origin!.IsPartial;

    /// <summary>Whether the cluster came from a restore, and had no client write up to this restore point.</summary>
    public bool IsUnmodifiedCopy => Origin is not null && Origin.Writes == Writes;

    public static RestorePoint Of(Manifest backup) =>
        new(BackupId.Parse(backup.Id)!.Owner, backup.Namespace, backup.TakenAt)
        {
            Id = backup.Id,
            Keys = backup.Keys,
            Writes = backup.Writes,
            Origin = backup.RestoredFrom,
            Held = backup.Spared?.Held ?? [],
        };

    public static RestorePoint Of(HistoryMoment moment) =>
        Of(moment.History, moment.At) with { Id = moment.Id, Keys = moment.Keys, Writes = moment.Second.Writes };

    /// <summary>
    /// Creates the restore point for one second of a cluster's continuous archive. If no client had written to a
    /// restored cluster by the end of the archive, none had by that second either, so it gets the same write digest.
    /// </summary>
    public static RestorePoint Of(ClusterHistory history, DateTimeOffset second) =>
        new(history.Owner, history.Namespace, second)
        {
            IsSecond = true,
            Origin = history.RestoredFrom,
            Writes = history.NewestWrites == history.RestoredFrom?.Writes ? history.NewestWrites : null,
        };

    /// <summary>
    /// Lists the restore points that an archive's metadata names: seconds kept from before a loss of keys, the last
    /// second that all shards have, and any later point that combines each shard's newest second.
    /// </summary>
    public static IEnumerable<RestorePoint> AllKnownOf(ClusterHistory history)
    {
        foreach (var held in history.Outline.Held)
        {
            yield return Of(history, held.At) with { Id = held.Id, Keys = held.Keys };
        }

        var last = Of(history, history.Outline.ArchivedUntil!.Value) with
        {
            Id = history.NewestId,
            Keys = history.NewestKeys,
            Writes = history.NewestWrites,
        };
        yield return last;
        if (history.Mixed is { } mixed && mixed.Describe(history.Owner) is var mix)
        {
            yield return last with
            {
                Id = mix.Id,
                At = mix.At,
                Keys = mixed.Join().CountKeys(),
                Writes = null,
                Mixed = mixed,
            };
        }
    }

    public override string ToString() => Id ?? $"{HistoryNames.IdOf(Owner)} at {HistoryTime.Format(At)}";
}
