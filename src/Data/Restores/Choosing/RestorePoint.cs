using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>The facts about a backup or an archived second that are needed to choose between them.</summary>
/// <param name="At">When the cluster had these keys.</param>
sealed record RestorePoint(BackupOwner Owner, string Namespace, DateTimeOffset At)
{
    /// <summary>The ID, or null for a second whose segment has not been read.</summary>
    public string? Id { get; init; }

    public bool IsSecond { get; init; }

    /// <summary>The number of keys, or null if unknown.</summary>
    public long? Keys { get; init; }

    /// <summary>See <see cref="Servers.WriteDigest"/>; null if unknown.</summary>
    public string? Writes { get; init; }

    /// <summary>What its cluster was restored from. Null if unknown, or if the cluster was not restored.</summary>
    public DataOrigin? Origin { get; init; }

    /// <summary>The times of its shards if they differ; otherwise null.</summary>
    public MixedMoment? Mixed { get; init; }

    /// <summary>The backups that retention held when this backup was made.</summary>
    public IReadOnlyList<string> Held { get; init; } = [];

    /// <summary>The time of its last client write. An unmodified restored cluster is as old as its source.</summary>
    public DateTimeOffset WrittenAt => IsUnmodifiedCopy ? Origin!.WrittenAt : At;

    /// <summary>The time of the last write, averaged over all slots.</summary>
    public DateTimeOffset MeanWrittenAt => Mixed is null ? WrittenAt : HistoryTime.Of(Mixed.Mean);

    public bool IsPartialCopy => IsUnmodifiedCopy && Origin!.IsPartial;

    /// <summary>Whether the cluster was restored, and no client had written to it by this point.</summary>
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
    /// Creates the point for a second. If no client had written by the end of the history, none had in any of its
    /// seconds.
    /// </summary>
    public static RestorePoint Of(ClusterHistory history, DateTimeOffset second) =>
        new(history.Owner, history.Namespace, second)
        {
            IsSecond = true,
            Origin = history.RestoredFrom,
            Writes = history.NewestWrites == history.RestoredFrom?.Writes ? history.NewestWrites : null,
        };

    /// <summary>Lists a history's held seconds, its last complete second, and any mixed moment after that.</summary>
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
