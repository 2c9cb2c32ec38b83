using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>Describes restore points that the user may have wanted instead. Each is null if none exists.</summary>
/// <param name="WithMoreKeys">Earlier points with over twice as many keys, or held points with more keys.</param>
/// <param name="Newer">A point with writes that the chosen one lacks.</param>
/// <param name="Undone">A point with such writes that a restore has deliberately replaced.</param>
public sealed record SkippedPoints(string? WithMoreKeys, string? Newer, string? Undone)
{
    const int MaxListed = 3;

    public static SkippedPoints None { get; } = new(null, null, null);

    /// <summary>Describes a restore that ran right after the chosen point, whose effect the point lacks.</summary>
    public string? MissedRestore { get; private init; }

    /// <summary>Whether <see cref="Newer"/> names a backup, and not a history.</summary>
    public bool IsNewerABackup { get; private init; }

    /// <summary>The ID of the point with the most keys, or else of the newer one. Null if unknown.</summary>
    public string? SuggestedId { get; private init; }

    /// <summary>Writes to later clusters. They are reported even if the user named the source explicitly.</summary>
    public SuccessorWrites? Successor { get; private init; }

    /// <param name="secondsRemedy">How the user can ask for a second.</param>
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
            IsNewerABackup = missed[false].LastOrDefault() is { IsSecond: false },
            SuggestedId = (larger.FirstOrDefault() ?? missed[false].LastOrDefault())?.Id,
            Successor = SuccessorWrites.Find(chosen, others, timeline),
        };

        // The cluster was restored from older or fewer keys than its predecessor had.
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
            : chosen.Origin!.IsPartial ? $"{chosen} goes on from a part of the keys, and the rest is in {other}"
            : $"{chosen} goes on from {chosen.Origin.Id}, and that is older than {other}";
    }

    /// <summary>Goes back in time, collecting each point with far more keys than the last. Largest first.</summary>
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
