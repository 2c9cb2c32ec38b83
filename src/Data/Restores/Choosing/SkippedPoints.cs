using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>Describes restore points that the user may have wanted instead. Each is null if none exists.</summary>
/// <param name="WithMoreKeys">Earlier points with over twice the keys, or larger ones kept from before a loss.</param>
/// <param name="Newer">A point with writes that the chosen one lacks.</param>
/// <param name="Undone">A point with such writes that a restore has deliberately replaced.</param>
public sealed record SkippedPoints(string? WithMoreKeys, string? Newer, string? Undone)
{
    const int MaxListed = 3;

    public static SkippedPoints None { get; } = new(null, null, null);

    /// <summary>A warning that the chosen data is from just before an earlier restore, so lacks its changes.</summary>
    public string? MissedRestore { get; private init; }

    /// <summary>The pinned backup of a restore in the mode Exact that the chosen data would undo, or null.</summary>
    public Manifest? LostRestore { get; private init; }

    /// <summary>Whether the newer point that was skipped is a backup, and not from the continuous archive.</summary>
    public bool IsNewerABackup { get; private init; }

    /// <summary>The ID to suggest instead: the skipped point with the most keys, else the newest, or null.</summary>
    public string? SuggestedId { get; private init; }

    /// <summary>
    /// Client writes that the chosen data lacks because they went to a cluster that was created later. They are
    /// reported even if the user named the backup or time explicitly.
    /// </summary>
    public SuccessorWrites? Successor { get; private init; }

    /// <summary>Lists the warnings about restore points that the user may have wanted instead.</summary>
    /// <param name="secondsRemedy">The hint on how to request a point-in-time restore.</param>
    public IEnumerable<string> Describe(string secondsRemedy)
    {
        var remedy = IsNewerABackup ? "for those, name its id" : secondsRemedy;
        return new[] { WithMoreKeys, Newer is null ? null : $"{Newer}: {remedy}", Undone, MissedRestore }
            .OfType<string>();
    }

    internal static SkippedPoints Of(
        RestorePoint chosen, List<RestorePoint> points, Timeline timeline, StoreContents store)
    {
        var others = points.FindAll(point => $"{point}" != $"{chosen}");
        var createdAt = HistoryTime.Of(chosen.Owner.CreatedAt);
        var missed = others.Where(point => point.WrittenAt > chosen.WrittenAt || WasLeftBehind(point))
            .OrderBy(point => point.WrittenAt)
            .ToLookup(point => timeline.IsUndone(point.At));
        var larger = FindWithMoreKeys(chosen, others);
        return new SkippedPoints(
            DescribeLarger(chosen, larger) ?? DescribeRefused(chosen, store),
            missed[false].LastOrDefault() is { } newer ? DescribeNewer(chosen, newer)
                : store.HistoryError is { } why ? $"it is unknown whether a history has later writes ({why.Message})"
                : null,
            missed[true].LastOrDefault() is { } undone ? RestoreAdvice.DescribeSkipped(undone, timeline) : null)
        {
            MissedRestore = RestoreAdvice.DescribeChosen(chosen, timeline, store),
            LostRestore = RestoreAdvice.FindLostRestore(chosen, timeline, store),
            IsNewerABackup = missed[false].LastOrDefault() is { IsSecond: false },
            SuggestedId = (larger.FirstOrDefault() ?? missed[false].LastOrDefault())?.Id,
            Successor = SuccessorWrites.Find(chosen, others, timeline),
        };

        // Whether a point of an earlier cluster has writes or keys that were not restored into the chosen cluster.
        bool WasLeftBehind(RestorePoint point)
        {
            if (chosen.Origin is not { } origin || point.At > createdAt)
            {
                return false;
            }

            var hasLaterWrites = point.WrittenAt > origin.WrittenAt;
            var hasOtherKeys = origin.IsPartial && !point.IsPartialCopy && point.WrittenAt == origin.WrittenAt;
            return (hasLaterWrites || hasOtherKeys) && (origin.WasNamed || !timeline.IsUndone(createdAt));
        }
    }

    internal static SkippedPoints OfRefusal(RestorePoint chosen, TransferException refusal) => None with
    {
        WithMoreKeys = $"it is unknown whether an earlier backup has more keys than {chosen} ({refusal.Message})",
    };

    internal static string DescribeLastWrite(RestorePoint second)
    {
        var mix = second.Mixed is { } mixed ? $", in which {mixed.Describe(second.Owner).Describe()}" : "";
        var id = second.Id is null ? "" : $" (the id {second.Id}{mix})";
        return $"which has writes until {HistoryTime.Format(second.WrittenAt)}{id}";
    }

    static string DescribeNewer(RestorePoint chosen, RestorePoint newer)
    {
        var other = newer.IsSecond
            ? $"the history, {DescribeLastWrite(newer)}"
            : $"{newer}, which has writes until {HistoryTime.Format(newer.WrittenAt)}";
        return newer.WrittenAt > chosen.WrittenAt ? $"{chosen} is older than {other}"
            : chosen.Origin!.IsPartial ? $"{chosen} was restored from only some keys, and the rest is in {other}"
            : $"{chosen} was restored from {chosen.Origin.Id}, and that is older than {other}";
    }

    /// <summary>
    /// Finds earlier restore points with far more keys than the chosen one, largest first. Going back in time, each
    /// must exceed the previous match.
    /// </summary>
    static List<RestorePoint> FindWithMoreKeys(RestorePoint chosen, List<RestorePoint> others)
    {
        if (chosen.Keys is not { } maxKeys)
        {
            return [];
        }

        var larger = new List<RestorePoint>();
        var earlier = others.Where(one => one.WrittenAt <= chosen.WrittenAt).OrderByDescending(one => one.WrittenAt);
        foreach (var point in earlier)
        {
            if (point.Keys is { } keys
                && (ProtectedBackups.IsSharpDrop(keys, maxKeys) || (keys > maxKeys && chosen.Held.Contains(point.Id))))
            {
                larger.Insert(0, point);
                maxKeys = keys;
            }
        }

        return larger;
    }

    static string? DescribeLarger(RestorePoint chosen, List<RestorePoint> larger) => larger is [] ? null
        : $"{chosen} has only {Plural.WithSeparators(chosen.Keys!.Value, "key")}"
            + string.Concat(larger.Take(MaxListed).Select(point => $", and the earlier {point} has {point.Keys:N0}"));

    static string? DescribeRefused(RestorePoint chosen, StoreContents store) =>
        store.Backups.Select(backup => backup.Damage)
            .FirstOrDefault(damage => damage is { Reason: Failure.StoreRefused, IsArchived: false }) is { } refusal
            ? OfRefusal(chosen, refusal).WithMoreKeys
            : null;
}
