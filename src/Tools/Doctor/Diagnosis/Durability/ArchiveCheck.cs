using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that writes are archived within seconds and can be restored.</summary>
static class ArchiveCheck
{
    const string Name = "archive";

    static readonly TimeSpan Recent = TimeSpan.FromDays(1);

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var seen = exam.View.Observation;
        if (exam.View.Spec.IsArchived && FindLag(exam) is { } lag)
        {
            yield return lag;
        }
        else if (seen.Archiver?.Reply?.Report is { Reason: "StoreRefused" or "BadFile", Problem: { } problem })
        {
            yield return new(
                Urgency.Warning,
                Name,
                $"the archive keeps up, but reports: {problem}",
                $"see kubectl logs {exam.Scope} -l {RedisClusterLabels.Archiver}={seen.Key.Name}");
        }

        if (ArchiveStatus.FindReplayWarning(exam.View) is { } flaw)
        {
            yield return new(Urgency.Warning, Name, flaw.Problem, flaw.Remedy);
        }

        var history = seen.Archiver?.Reply?.Report?.History;
        if (history?.Gaps is [.., var gap] && seen.At - gap.To < Recent)
        {
            yield return new(
                Urgency.Note,
                Name,
                $"the history has a gap from {HistoryTime.Format(gap.From)} to {HistoryTime.Format(gap.To)}: "
                + gap.Cause,
                $"slotwise backup list {exam.Target} shows what can be restored");
        }

        if (history?.Flushes is [.., { Before: { } before } flush] && seen.At - flush.At < Recent)
        {
            yield return new(
                Urgency.Note,
                Name,
                $"keys were flushed at {HistoryTime.Format(flush.At)}",
                $"if you miss them, run slotwise restore {exam.Target} "
                + $"--time {HistoryTime.Format(before)}");
        }
    }

    /// <summary>Reports archive lag. Uses the Archiving condition if the CLI cannot query the archiver.</summary>
    static Finding? FindLag(Examination exam)
    {
        var seen = exam.View.Observation;
        if (seen.Archiver?.Deployment is null || seen.IsUnreachable)
        {
            return exam.Condition(Conditions.Archiving) is { Status: "False" } reported
                ? new(UrgencyOf(reported.Reason), Name, reported.Message ?? "", "see the condition Archiving")
                : null;
        }

        var behind = seen.Archiver.Reply is { Lag: { } lag } answer && !ArchiveStatus.KeepsUp(answer)
            ? $"the archive is {lag.TotalSeconds:0} s behind; "
            : "";
        return ArchiveStatus.Advise(exam.View) is { } advice
            ? new(UrgencyOf(advice.Reason), Name, behind + advice.Problem, advice.Remedy)
            : null;
    }

    static Urgency UrgencyOf(string? reason) => reason == ArchiveStatus.Starting ? Urgency.Note : Urgency.Warning;
}
