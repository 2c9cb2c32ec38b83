using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// Client writes that a restore would lose, as they went to a cluster created after the backup's own.
/// </summary>
/// <param name="Id">The newest backup or archived point in time that has such writes.</param>
/// <param name="Owner">The cluster that took those writes.</param>
/// <param name="FollowSameSource">
/// Whether such a later cluster was itself restored from the chosen data, so spec.restoreFrom may be a leftover in Git.
/// </param>
public sealed record SuccessorWrites(string Id, BackupOwner Owner, string Warning, bool FollowSameSource)
{
    /// <summary>Finds client writes to clusters created after the chosen point's cluster. Null if none.</summary>
    internal static SuccessorWrites? Find(RestorePoint chosen, List<RestorePoint> points, Timeline timeline)
    {
        var later = points.FindAll(point => point is { Id: not null, IsUnmodifiedCopy: false }
            && point.Owner.CreatedAt > chosen.Owner.CreatedAt && point.At > chosen.WrittenAt);
        return later.MaxBy(point => (!timeline.IsUndone(point.At), point.At)) is { } newest
            ? new(
                newest.Id!,
                newest.Owner,
                $"{chosen} lacks the writes of a later cluster: {newest} has them until "
                + HistoryTime.Format(newest.At),
                later.Exists(point => point.Origin is { } origin && IsSame(origin)))
            : null;

        // The backup of a restored cluster that nobody wrote to has another ID, but the same last write.
        bool IsSame(DataOrigin origin) => origin.Id == chosen.Id || origin.WrittenAt == chosen.WrittenAt;
    }
}
