using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Following;

/// <summary>The state of a standby, as reported in its status.</summary>
/// <param name="KeepsUp">Whether the cluster is a complete copy, and receives the source's writes.</param>
public sealed record StandbyStatus(string Reason, string Message, bool KeepsUp = false, bool NeedsUser = false);

/// <summary>Reports what a standby is waiting for, and what only the user can decide.</summary>
public static class ReportFollower
{
    /// <summary>How often the follower pod is asked for its progress, which no Kubernetes watch delivers.</summary>
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The lag behind its source above which a standby is reported as lagging. A smaller lag is reported without
    /// figures, so that the status does not change with traffic.
    /// </summary>
    static readonly TimeSpan LagThreshold = TimeSpan.FromSeconds(3);
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static TimeSpan? FindInterval(ClusterView view) =>
        WriteState.Of(view).Current.Stage is FollowStage.Following or FollowStage.Cleaning ? PollInterval : null;

    public static RuleResult Plan(ClusterView view)
    {
        if (Evaluate(view) is not { } verdict)
        {
            return RuleResult.Nothing;
        }

        var state = WriteState.Of(view);
        var isFollowing = state.Current.Stage == FollowStage.Following;

        // Requeue quickly: with the source read-only, clients cannot write until a reconcile enables writes here.
        var isUrgent = verdict.Reason == "SwitchingOver" && state.Lag < LagThreshold
            && view.Spec.Follow?.Promote != Promotion.Detach;
        var wait = new Wait(verdict.Reason, verdict.Message, isUrgent ? view.IntervalAfter(TimeSpan.Zero) : Second)
        {
            BlocksReady = isFollowing && state.Report?.SyncedAt is null && view.Observation.Follower.IsReportRead,
        };
        var mustWait = wait.BlocksReady
            || (isFollowing && (view.Spec.Follow?.Promote is not null || state.Report is null));
        return new([], mustWait ? [wait] : [], verdict.NeedsUser ? [new Refusal(verdict.Reason, verdict.Message)] : []);
    }

    /// <summary>Returns the status of a standby, or of a cluster with spec.follow; null for any other.</summary>
    public static StandbyStatus? Evaluate(ClusterView view)
    {
        var (state, wanted) = (WriteState.Of(view), view.Spec.Follow);
        var record = state.Current;
        if (record.Stage == FollowStage.Following)
        {
            return state.Next?.Stage == FollowStage.Cleaning ? new("SwitchingOver", "enabling writes for clients", true)
                : state.Next?.Stage == FollowStage.None ? null
                : FindObstacle(view, state) ?? Describe(view, state, state.Report!);
        }

        if (wanted is null || state.Next?.Stage == FollowStage.Following || !view.Observation.WasFormed)
        {
            return wanted is null ? null : new("FollowerStarting", "the follower waits for the cluster");
        }

        return wanted.SourceName != record.Follow?.SourceName || record.IsHandedOver
            ? Refuse(
                "NotFollowing", "the cluster is left as it is; it begins to follow only without spec.follow.promote, "
                + "and with spec.readOnly: true unless it is new: change that, or remove spec.follow")
            : state.IsOpening || record.CatchUp is not null ? new("SwitchingOver", "enabling writes for clients", true)
            : RestoreInPlace.DescribeStall(view) is { } stall ? new("HalfRestored", $"{record.Result}; {stall}")
            : record.WasDetached ? new("Detached", DescribePromotion(view, record))
            : new(record.WasForced ? "PromotedByForce" : "Promoted", DescribePromotion(view, record));
    }

    /// <summary>Returns "; the follower fails: REASON" to append to a message; empty if that pod is healthy.</summary>
    public static string DescribeProblem(ClusterView view) =>
        view.Observation.Follower.Problem is { } why ? $"; the follower fails: {why}" : "";

    static string DescribePromotion(ClusterView view, WriteRecord record) => record.Result
        + (record.WritableSourceWarning is { } found ? $"; writes may have gone to the source since: {found}" : "")
        + DescribeProblem(view);

    static StandbyStatus? FindObstacle(ClusterView view, WriteState state)
    {
        var (seen, follow) = (view.Observation, state.Current.Follow!);
        if (view.Spec.Follow is null)
        {
            return Refuse("FollowRemoved", $"is missing, and the cluster is still a copy of {follow.SourceName}: put "
                + "the field back, and set spec.follow.promote to let clients write");
        }

        if (view.Spec is { Follow.Promote: not (null or Promotion.Detach), ReadOnly: true })
        {
            return Refuse(
                "StillReadOnly", "after the switchover, neither side would take writes: remove spec.readOnly");
        }

        if (follow.Image is null && seen.Jobs is { OperatorImage: null })
        {
            return Refuse(
                "JobImageUnknown", "the operator does not run in a pod: set spec.follow.image to an image of Slotwise");
        }

        if (!seen.Follower.IsReportRead || (state.Report is null && state.Writers.Any()))
        {
            return new("FollowerStarting", "the follower waits for the cluster: see SlotsCovered and ReadOnly");
        }

        if (!state.IsReportFresh)
        {
            var why = seen.Follower.Problem ?? $"see kubectl logs deployment/{FollowerObjects.NameOf(seen.Key.Name)}";
            var since = seen.Follower.Deployment?.Metadata.CreationTimestamp ?? seen.At;
            var isUsual = seen.Follower.Problem is null && NormalStartup.IsRecent(seen.At - since);
            var starting = isUsual ? "starting the follower" : $"the follower has not reported yet: {why}";
            var awaitsNode = seen.Follower.Pods?.Any(pod =>
                SchedulingWait.IsWaitingForNode(pod, seen.At)
                || SchedulingWait.PendingFor(pod, seen.At) < StartTimeout);
            var placed = seen.Follower.Pods?.Max(SchedulingWait.ScheduledAt) ?? since;
            return awaitsNode == true || (state.Report is null && seen.At - placed < StartTimeout)
                ? new("FollowerStarting", starting)
                : Refuse("FollowerSilent", $"the follower does not report{DescribeLastSync(state.Report)}: {why}");
        }

        if (view.Spec.Follow.Promote is not (null or Promotion.Detach)
            && state.Report is { Phase: < FollowPhase.Closing, Reason: null or "SourceNotClosed" }
            && Preflight.DescribeHazards(state.Report, seen.Cluster) is { } findings)
        {
            return Refuse(Preflight.FindingsOpen, $"the switchover is held back, as {findings}");
        }

        return state.Report is { Reason: { } reason } report
            ? Refuse(reason, report.Problem + (reason == "SourceNotClosed" ? "" : DescribeLastSync(report))) with
            {
                NeedsUser = reason is not ("Interrupted" or "ClusterUnavailable"),
            }
            : null;
    }

    static StandbyStatus Describe(ClusterView view, WriteState state, FollowReport report)
    {
        var source = state.Current.Follow!.SourceName;
        var behind = $"{state.Lag.TotalSeconds:0} s and {ByteText.Of(report.LagBytes)} behind {source}";
        var done = state.Current.Follow.Keys is [_, ..] ? "searched in" : "copied from";
        StandbyStatus verdict = report.Phase switch
        {
            FollowPhase.Checking => new("FollowerStarting", $"{source} is being checked"),
            FollowPhase.Copying when report.TotalKeys > 0 => new(
                "Copying",
                $"{report.CopiedKeys:N0} of {Plural.WithSeparators(report.TotalKeys, "key")} {done} {source}"),
            FollowPhase.Copying => new("Copying", $"catching up after a copy, {behind}"),
            FollowPhase.Streaming when state.Lag > LagThreshold => new("Lagging", behind),
            < FollowPhase.Closing when view.Spec.Follow!.Promote == Promotion.Detach =>
                new("SwitchingOver", DescribeDetaching(report, source), KeepsUp: true),
            _ when report.Phase >= FollowPhase.Closing || view.Spec.Follow!.Promote is not null =>
                new("SwitchingOver", $"waiting for the last write of {source}", KeepsUp: true),
            FollowPhase.Scanning => new(
                "Scanning",
                $"{source} forbids PSYNC, so its keys are copied in rounds: they are of different moments and up to "
                + "three rounds old, and a switchover takes a whole round",
                KeepsUp: true),
            _ => new("Streaming", $"less than {LagThreshold.TotalSeconds} s behind {source}", KeepsUp: true),
        };
        var hazards = (report.Hazards ?? []).Select(hazard => hazard.Text);
        var left = report.Phase == FollowPhase.Checking ? null : Preflight.DescribeSkippedKeys(report);
        string?[] parts = [verdict.Message, left, report.LastRecopy, .. hazards, .. report.Warnings ?? []];
        return verdict with { Message = string.Join("; ", parts.OfType<string>()) };
    }

    static string DescribeDetaching(FollowReport report, string source) => report.ClosedServers is [_, ..]
        ? $"a failed switchover may have left servers of {source} read-only: if this lasts, check "
            + $"{ReadOnlyMarker.Directive} there, and promote by force"
        : $"waiting for the follower to confirm its copy of {source}";

    static string DescribeLastSync(FollowReport? report) => report switch
    {
        { SyncedAt: { } at, MayBeMixed: true } =>
            $" (the cluster may have a mix of keys from {at:yyyy-MM-dd HH:mm} UTC and later)",
        { SyncedAt: { } at } => $" (the cluster has all writes until {at:yyyy-MM-dd HH:mm} UTC)",
        _ => "",
    };

    static StandbyStatus Refuse(string reason, string message) =>
        new(reason, $"spec.follow: {message}", NeedsUser: true);
}
