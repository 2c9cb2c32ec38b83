using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Builds the status of <c>spec.backup.continuous</c>. A restorable time range that still grows has no end time.
/// </summary>
public static class ArchiveStatus
{
    public const string Starting = "ArchiverStarting";

    /// <summary>The most restorable time ranges, and the most database flushes, that the status lists.</summary>
    public const int MaxListed = 10;

    static readonly TimeSpan LagThreshold = TimeSpan.FromSeconds(15);
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The age at which the RDB snapshot that a point-in-time restore starts from is overdue. A new one is due after a
    /// day, or two while slots move.
    /// </summary>
    static readonly TimeSpan MaxBaseAge = TimeSpan.FromHours(54);

    /// <summary>
    /// Returns how often to poll the continuous backup's archiver pod, whose status raises no watch event; null without
    /// continuous backup.
    /// </summary>
    public static TimeSpan? FindInterval(ClusterView view) => view.Spec.IsArchived
        ? TimeSpan.FromSeconds(Advise(view) is { Reason: Starting } ? 2 : 15)
        : null;

    public static IEnumerable<Condition> Build(ClusterView view) => !view.Spec.IsArchived ? []
        : FindPreviousCondition(view) is { } last
            ? [new(Archiving, last.Status == bool.TrueString, last.Reason!, last.Message!)]
        : Advise(view) is { } advice ? [new(Archiving, false, advice.Reason, $"{advice.Problem}; {advice.Remedy}")]
        : FindReplayWarning(view) is { } flaw ? [new(Archiving, true, flaw.Reason, $"{flaw.Problem}; {flaw.Remedy}")]
        : [new(Archiving, true, "Archiving", Describe(view.Observation.Archiver!) + DescribeRequestedBases(view))];

    /// <summary>
    /// Returns a warning if archived commands cannot be replayed exactly, so that a point-in-time restore may get some
    /// keys wrong, whichever time it restores; otherwise null.
    /// </summary>
    public static Advice? FindReplayWarning(ClusterView view) =>
        view.Observation.Archiver?.Reply?.Report?.UnreplayableCommands is { } problem
            ? new(
                "UnreplayableCommands",
                problem,
                "give those commands a TIMESTAMP, or use RedisTimeSeries 8.10 or later. A backup has the right samples")
            : null;

    public static RedisClusterHistory? BuildHistory(ClusterView view)
    {
        if (view.Observation.Archiver?.Reply is not { Report.History: var history } answer)
        {
            return FindPreviousCondition(view) is null ? null : view.Observation.Cluster.Status?.History;
        }

        var growing = KeepsUp(answer) ? history.Ranges[^1] : null;
        return new RedisClusterHistory
        {
            Ranges =
            [
                .. from range in history.Ranges.TakeLast(MaxListed)
                   select new RestorableRange { From = range.From, To = range == growing ? null : range.To },
            ],

            // Omit an empty list: kubectl wait fails on an index into an empty list, but waits for a missing one.
            Flushes = history.Flushes is [] ? null :
            [
                .. from flush in history.Flushes.TakeLast(MaxListed)
                   select new RecordedFlush { At = flush.At, Before = flush.Before },
            ],
        };
    }

    /// <summary>
    /// Returns why continuous backup is not storing writes, or they may not be restorable; else null.
    /// </summary>
    public static Advice? Advise(ClusterView view)
    {
        var seen = view.Observation;
        var logs = $"see kubectl logs -n {seen.Key.Namespace} -l {RedisClusterLabels.Archiver}={seen.Key.Name}";
        return seen.Archiver switch
        {
            { Reply: { Report: { } report } answer } =>
                KeepsUp(answer) ? AdviseOnFiles(report, seen.Key, logs) : AdviseOnLag(report, logs),
            { IsReadWriteOncePod: true, Claim.Metadata.Name: var claim } => new(
                "StoreNotShared",
                $"spec.backup.store: PVC {claim} is ReadWriteOncePod, so an archiver would lock backups out",
                "name a ReadWriteOnce or ReadWriteMany PVC, or a bucket"),
            _ when seen.Jobs is { } jobs && jobs.WithDefaultImage(view.Spec.Backup!.Job) is null => new(
                "JobImageUnknown",
                "the operator does not run in a pod",
                "set spec.backup.job.image to an image of Slotwise"),
            { Deployment: not null } archiver => AdviseOnNoReport(archiver, seen.At, logs),
            _ when seen.ArchiverSecret is null => new(Starting, "the archiver waits for the cluster", "see Ready"),
            _ => new(Starting, "the archiver is being set up", "if this lasts, see Stalled and the operator's log"),
        };
    }

    public static bool KeepsUp(ArchiverReply answer) =>
        answer.Lag <= LagThreshold && answer.Report!.History.Ranges.Count > 0;

    static Advice? AdviseOnFiles(ArchiveReport report, NamespacedName cluster, string logs)
    {
        const string Effect = "so replays grow, and retention deletes nothing after the last base";
        return report switch
        {
            { MissingFiles: { } problem } => new(
                "FilesMissing",
                problem,
                $"slotwise backup list {cluster.Name} -n {cluster.Namespace} shows what can still be restored"),
            { UnreadableBase: { } problem } => new(
                "BaseUnreadable",
                $"{problem}, which Slotwise cannot read, so point-in-time recovery may fail",
                "upgrade Slotwise, or delete such keys and order new bases. Until then, make backups"),
            { FailingBases: { } problem } => new("BasesFailing", $"no new base is stored, {Effect}", problem),
            { OldestBaseAt: { } at } when report.At - at > MaxBaseAge =>
                new("BasesFailing", $"a shard has had no new base since {HistoryTime.Format(at)}, {Effect}", logs),
            _ => null,
        };
    }

    static string DescribeRequestedBases(ClusterView view)
    {
        var (cluster, annotation) = (view.Observation.Cluster, RedisClusterAnnotations.BasesAfter);
        var oldest = view.Observation.Archiver!.Reply!.Report!.OldestBaseAt;
        return annotation.Read(cluster) switch
        {
            null when annotation.IsOn(cluster) => $"; {annotation} is no time: write it as 2027-01-12T09:41:07Z",
            null => "",
            var after when oldest?.ToUnixTimeSeconds() >= after.Value.ToUnixTimeSeconds() =>
                "; the ordered bases are stored",
            var after => $"; bases from after {HistoryTime.Format(after.Value)} are awaited",
        };
    }

    static Advice AdviseOnLag(ArchiveReport report, string logs)
    {
        var cause = report.Problem is null ? "" : $": {report.Problem}";
        if (report.History.ArchivedUntil is { } until)
        {
            var others = report.At - report.History.Mixed?.At <= LagThreshold
                ? "; some shards are still archived, and the time latest has their writes"
                : "";
            return new("ArchiveBehind", $"the history ends at {HistoryTime.Format(until)}{cause}{others}", logs);
        }

        return report.Reason is null or "NeedsBase"
            ? new(Starting, "the archiver has stored no restore point yet", $"if this lasts, {logs}")
            : new("ArchiveBehind", $"the archiver has stored no restore point{cause}", logs);
    }

    static Advice AdviseOnNoReport(ArchiverObservation archiver, DateTimeOffset now, string logs)
    {
        var since = archiver.Pods.Select(pod => pod.Metadata.CreationTimestamp)
            .Append(archiver.Deployment!.Metadata.CreationTimestamp)
            .Max();
        var events = $"see the events of Deployment {archiver.Deployment.Metadata.Name} and of its pod";
        return archiver.Problem is { } failure ? new("ArchiverSilent", $"the archiver does not run: {failure}", events)
            : now - since < StartTimeout ? new(Starting, "the archiver has not reported yet", $"if this lasts, {logs}")
            : archiver.ReportingPod is null ? new("ArchiverSilent", "the archiver does not run", events)
            : new(
                "ArchiverSilent",
                $"the archiver does not answer on port {ClusterPorts.ArchiveReport}, so its lag is unknown",
                $"check its node and network policies, and {logs}");
    }

    static string Describe(ArchiverObservation archiver)
    {
        var history = archiver.Reply!.Report!.History;
        var flush = history.Flushes is [.., { Before: { } before }]
            ? $"; the second before the last flush is {HistoryTime.Format(before)}"
            : "";
        var successor = archiver.Problem is { } failure ? $"; the next archiver does not run: {failure}" : "";
        return $"every second since {HistoryTime.Format(history.Ranges[^1].From)} is archived{flush}{successor}";
    }

    /// <summary>Returns the previous Archiving condition until a restarted operator reaches the archiver.</summary>
    static V1Condition? FindPreviousCondition(ClusterView view)
    {
        var seen = view.Observation;
        var isAwaited = seen.Archiver is null
            ? view.Spec.IsArchived && (seen.At - seen.ObservedSince).Duration() < LagThreshold
            : seen.Archiver is { ReportingPod: not null, Reply: null };
        return isAwaited ? seen.Cluster.Status?.Conditions.FirstOrDefault(one => one.Type == Archiving) : null;
    }
}
