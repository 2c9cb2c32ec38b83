namespace Slotwise.Data.Restores.Choosing;

/// <summary>Client writes to clusters that were created after the one that a backup or second is from.</summary>
/// <param name="Id">The newest backup or second that has such writes.</param>
/// <param name="WasNamedBefore">
/// Whether one of those clusters named the same source, so spec.restoreFrom may be a leftover in Git.
/// </param>
public sealed record SuccessorWrites(string Id, string Warning, bool WasNamedBefore)
{
    /// <summary>Finds such writes, or returns null if there are none.</summary>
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
