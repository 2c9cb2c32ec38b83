namespace Slotwise.Data.Following.Translating;

/// <summary>What some entries of a source's log mean for a cluster.</summary>
/// <param name="Writes">Whether a client has written a chosen key. Deletions may be the work of expiry.</param>
sealed record Translation(
    IReadOnlyList<Batch> Batches, IReadOnlyList<Hazard> Hazards, bool Writes, bool ChangesFunctions)
{
    /// <summary>Whether a key outside the choice has changed.</summary>
    public bool WritesElsewhere { get; init; }

    /// <summary>Whether the source has written a <see cref="HalfMark"/>.</summary>
    public bool BeginsRestore { get; init; }

    public bool ChangesKeys => Batches.Any(batch => batch.Sweep is not null || batch.Changes.Count > 0);

    /// <summary>A slot that leaves its master appears in the stream as deletions, or as a sweep.</summary>
    public bool MayShowMove =>
        Batches.Any(batch => batch.Sweep is not null || batch.Changes.Any(change => change is Change.Deleted));
}

/// <summary>What a translation depends on, besides the entries.</summary>
/// <param name="Offset">Where the first entry begins.</param>
/// <param name="Database">The database that the stream has selected there.</param>
/// <param name="HasLateTtls">Whether TTLs count from now, and would end noticeably later than on the source.</param>
readonly record struct LogContext(long Offset, int Database, bool IsOfCluster, bool HasLateTtls);
