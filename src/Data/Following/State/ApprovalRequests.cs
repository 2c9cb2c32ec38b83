namespace Slotwise.Data.Following.State;

/// <summary>
/// Manages requests for the user's approval to replace the cluster's keys. An approval code (the value for the
/// <c>slotwise.dev/replace-keys</c> annotation) only covers the objections shown with it. A new one gets a new code.
/// </summary>
static class ApprovalRequests
{
    const int MaxListed = 3;

    public static FollowReport Raise(FollowReport report, FollowObjection objection, string? approval)
    {
        var isAnswered = report.ApprovalToken is not null && approval == report.ApprovalToken;
        var objections =
            ObjectionsOf(report).Select(one => one with { IsApproved = one.IsApproved || isAnswered }).ToList();
        if (objections.Exists(one => one.Subject == objection.Subject))
        {
            return report with { Objections = objections };
        }

        // List the newest reason for needing approval first, and a server that keeps restarting only once.
        objections.RemoveAll(one => one.LostSlots is not null && one.LostSlots == objection.LostSlots);
        return report with
        {
            Objections = [objection, .. objections],
            ApprovalToken = $"yes-{Random.Shared.GetHexString(6, true)}",
        };
    }

    public static bool IsApproved(FollowReport report, FollowObjection objection) =>
        ObjectionsOf(report).Any(one => one.Subject == objection.Subject && one.IsApproved);

    /// <summary>Whether the source may have lost keys in these slots. A refill or restart does not undo that.</summary>
    public static bool MayHaveLost(FollowReport report, SlotSet slots) =>
        ObjectionsOf(report).Any(one => one.LostSlots is { } lost && SlotSet.Parse(lost).Overlaps(slots));

    /// <summary>Returns the message that asks the user for approval, or null if none is pending.</summary>
    public static string? Describe(FollowReport report)
    {
        var open = ObjectionsOf(report).Where(one => !one.IsApproved).Select(one => one.Situation).Distinct().ToList();
        var more = open.Count > MaxListed ? $"; and {open.Count - MaxListed} more" : "";
        return open.Count == 0
            ? null
            : $"{string.Join("; ", open.Take(MaxListed))}{more}: to replace the cluster's keys by the source's, "
                + $"annotate the RedisCluster with slotwise.dev/replace-keys={report.ApprovalToken}; to keep them, "
                + "promote it by force";
    }

    /// <summary>
    /// Returns the reasons why replacing the cluster's keys needs the user's approval. A status report written by
    /// commit f3a98a99 has an approval code but no reasons, so it gets a placeholder.
    /// </summary>
    static IReadOnlyList<FollowObjection> ObjectionsOf(FollowReport report) =>
        report.Objections
        ?? (report.ApprovalToken is null ? [] : [new FollowObjection("", "", $"{SlotSet.Full}", IsApproved: true)]);
}
