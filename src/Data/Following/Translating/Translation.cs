namespace Slotwise.Data.Following.Translating;

/// <summary>The result of translating part of a source's replication stream into changes for a cluster.</summary>
/// <param name="Writes">Whether a client wrote a selected key. Deletions are excluded, as they may be expiry.</param>
sealed record Translation(
    IReadOnlyList<Batch> Batches, IReadOnlyList<Hazard> Hazards, bool Writes, bool ChangesFunctions)
{
    /// <summary>Whether a key outside the selected database or patterns has changed.</summary>
    public bool WritesElsewhere { get; init; }

    /// <summary>
    /// Whether the stream shows that an in-place restore of the source has begun, by loading the function library that
    /// marks such a restore as incomplete.
    /// </summary>
    public bool BeginsRestore { get; init; }

    public bool ChangesKeys => Batches.Any(batch => batch.Sweep is not null || batch.Changes.Count > 0);

    /// <summary>Whether it deletes keys or affects entire slots, as an outgoing slot migration would.</summary>
    public bool MayShowMove =>
        Batches.Any(batch => batch.Sweep is not null || batch.Changes.Any(change => change is Change.Deleted));
}

/// <summary>The inputs of a translation other than the stream's entries.</summary>
/// <param name="Offset">The offset at which the first entry begins.</param>
/// <param name="Database">The database that the stream has selected at that offset.</param>
/// <param name="HasLateTtls">Whether TTLs are relative and lag would make keys expire noticeably late.</param>
readonly record struct LogContext(long Offset, int Database, bool IsClusterSource, bool HasLateTtls)
{
    /// <summary>Whether keys can have BLESS marks, and set members TTLs, which changes what old commands do.</summary>
    public bool IsRedis812OrLater { get; init; }
}
