using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// Builds warnings for a restore whose choice of backup is affected by an earlier restore that replaced keys (mode
/// Exact). They say how to get the keys that the chosen backup lacks.
/// </summary>
static class RestoreAdvice
{
    /// <summary>Explains why <c>latest</c> skipped newer data: an earlier restore has replaced it.</summary>
    /// <param name="skipped">The newest backup or archived second whose writes were replaced.</param>
    public static string DescribeSkipped(RestorePoint skipped, Timeline timeline)
    {
        var writes = $"{skipped} has writes until {HistoryTime.Format(skipped.WrittenAt)}";
        return timeline.FindPinned(skipped) switch
        {
            { } pinned when Timeline.HasUnknownOutcome(pinned) => $"{writes}, which a restore may have replaced",
            { ReplacedBy: { Choice: null, HasExcept: true } } pinned =>
                $"{writes}, which the restore {pinned.BeforeRestore} has replaced, apart from the keys in its except: "
                + $"for the newest values of those, restore them from {pinned.Id}",
            _ => $"{writes}, which a restore has replaced",
        };
    }

    /// <summary>
    /// Returns a warning if <c>latest</c> has resolved to the data from just before an earlier restore, which that
    /// restore was meant to replace. Otherwise null.
    /// </summary>
    public static string? DescribeChosen(RestorePoint chosen, Timeline timeline, StoreContents store)
    {
        if (timeline.FindPinned(chosen) is not { } pinned || timeline.IsUndone(pinned.TakenAt)
            || WasRolledBack(pinned, timeline))
        {
            return null;
        }

        var newest = $"{chosen} has the newest data, from just before the restore {pinned.BeforeRestore}";
        if (pinned.ReplacedBy is { Choice: not null } replacement)
        {
            return $"{newest}, which replaced only some keys. Those keys have their values from before it: to correct "
                + $"them, repeat that restore from {replacement.Source ?? "its files"}, with the same keys or slots";
        }

        if (pinned.ReplacedBy is not null || pinned.Id != chosen.Id)
        {
            return null;
        }

        var earlier = store.Manifests.LastOrDefault(backup =>
            backup.BeforeRestore is null && backup.TakenAt < pinned.TakenAt && !timeline.IsUndone(backup.TakenAt));
        return $"{newest}. The store has no record that this restore changed a key: to go further back, name an "
            + (earlier is null ? "id or a time" : $"id or a time, such as {earlier.Id}");
    }

    /// <summary>
    /// Returns the pinned backup of a restore that the chosen data would undo, as the store has nothing from after that
    /// restore. Otherwise null. A restore of all keys from the cluster's own past needs no later data, because
    /// <c>latest</c> takes its source again.
    /// </summary>
    public static Manifest? FindLostRestore(RestorePoint chosen, Timeline timeline, StoreContents store) =>
        store.Manifests.LastOrDefault(pinned => !WasRolledBack(pinned, timeline) && pinned.ReplacedBy switch
        {
            { Choice: not null } => pinned == timeline.FindPinned(chosen) && !timeline.IsUndone(pinned.TakenAt),
            { WrittenAt: null } => chosen.WrittenAt < pinned.TakenAt,
            _ => false,
        });

    /// <summary>Whether the user has since gone back to before a restore, and no longer wants its effect.</summary>
    static bool WasRolledBack(Manifest pinned, Timeline timeline) =>
        timeline.IsUndone(timeline.FindLastUnchanged(pinned).AddTicks(1))
        || pinned.ReplacedBy?.WrittenAt >= pinned.TakenAt;
}
