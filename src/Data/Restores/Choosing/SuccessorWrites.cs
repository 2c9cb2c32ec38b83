namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// Client writes that a restore would lose, as they went to a cluster created after the backup's own.
/// </summary>
/// <param name="Id">The newest backup or archived point in time that has such writes.</param>
/// <param name="WasNamedBefore">
/// Whether such a later cluster was restored from the same explicit ID, so spec.restoreFrom may be a leftover in Git.
/// </param>
public sealed record SuccessorWrites(string Id, string Warning, bool WasNamedBefore)
{
    /// <summary>Finds client writes to clusters created after the chosen point's cluster. Null if none.</summary>
    internal static SuccessorWrites? Find(RestorePoint chosen, List<RestorePoint> points, Timeline timeline)
    {
        var later = points.FindAll(point => point is { Id: not null, IsUnmodifiedCopy: false }
            && point.Owner.CreatedAt > chosen.Owner.CreatedAt && point.At > chosen.WrittenAt);
        return later.MaxBy(point => (!timeline.IsUndone(point.At), point.At)) is { } newest
            ? new(
                newest.Id!,
                $"{chosen} lacks the writes of a later cluster: {newest} has them until "
                + HistoryTime.Format(newest.At),
                later.Exists(point => point.Origin is { WasNamed: true } origin && origin.Id == chosen.Id))
            : null;
    }
}
