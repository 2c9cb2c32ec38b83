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
        if (timeline.FindPinned(chosen) is not { } pinned || timeline.IsUndone(pinned.TakenAt) || WasRolledBack())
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

        // The user has since gone back to the backup made just before that restore, so they no longer want its effect.
        bool WasRolledBack() =>
            timeline.IsUndone(pinned.TakenAt.AddTicks(1)) || pinned.ReplacedBy?.WrittenAt >= pinned.TakenAt;
    }
}
