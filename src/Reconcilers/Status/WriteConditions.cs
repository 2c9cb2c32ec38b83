using Slotwise.Reconcilers.Following;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Builds the conditions of a standby that copies another Redis (Following, Promotable), and the one that says why a
/// cluster refuses writes (ReadOnly).
/// </summary>
static class WriteConditions
{
    public static IEnumerable<Condition> Build(ClusterView view)
    {
        if (ReportFollower.Evaluate(view) is { } verdict)
        {
            yield return new(Conditions.Following, verdict.KeepsUp, verdict.Reason, verdict.Message);
        }

        var state = WriteState.Of(view);
        if (state.Current.Stage == FollowStage.Following)
        {
            yield return BuildPromotable(view.Observation.Cluster, state);
        }

        if (view.Members.FirstOrDefault(state.NeedsMarker) is { } blocked && !state.Current.IsReadOnly)
        {
            yield return new(
                ReadOnly, true, "SwitchingOver",
                $"a follower has blocked writes on {blocked} for its switchover; {Closure.RemedyIfAbandoned}");
        }
        else if ((state.Current.IsBlockedByRestore ? state.Current : state.Next) is { IsReadOnly: true } record)
        {
            var writers = string.Join(", ", state.Writers);
            var closure = Closure.Of(view) is { Token: not null } permanent ? permanent : null;
            var (reason, message) = record switch
            {
                _ when writers != "" =>
                    ("Pending", $"these users can still write: {writers}; delete those made by hand"),
                _ when !view.ServedSlots.IsFull => ("Pending", "not every master answers"),
                { DeniesReads: true } => ("Restoring", "clients can neither read nor write until the restore finishes"),
                { Restore.BlocksWrites: true } => ("Restoring", "clients may only read, as a restore begins"),
                { Stage: FollowStage.Following } => ("Standby", "clients may only read until the promotion"),
                _ when closure is not null => ("HandedOver", "that cluster takes the writes now; to open this one "
                    + $"even so, annotate it with {closure.ReopenAnnotation}"),
                _ => ("Requested", "spec.readOnly is true"),
            };
            yield return new(
                ReadOnly, reason != "Pending", reason, closure is null ? message : $"{closure.Description}; {message}");
        }
    }

    /// <summary>
    /// Builds the Promotable condition: whether a standby is ready for a switchover. Any reason but Checking also
    /// proves that no switchover requested by an earlier spec can still succeed.
    /// </summary>
    static Condition BuildPromotable(RedisCluster cluster, WriteState state)
    {
        var pending = state.Report switch
        {
            _ when state.Next?.Stage != FollowStage.Following => "the cluster is being opened",
            { Phase: >= FollowPhase.Closing } => "a switchover has begun, and the source may refuse writes",
            _ when !state.IsReportFresh || state.Report!.Generation != cluster.Metadata.Generation =>
                "the follower has not confirmed the last change of the spec",
            _ => null,
        };
        if (pending is not null)
        {
            return new(Promotable, false, Preflight.Checking, pending);
        }

        var open = Preflight.DescribeHazards(state.Report, cluster);
        string?[] lines =
        [
            open ?? "no finding stops a switchover so far",
            state.Report!.ClosedServers is [_, ..]
                ? "a failed switchover could not make every server of the source writable: "
                    + $"check {ReadOnlyMarker.Directive} there"
                : null,
            Preflight.DescribeSkippedKeys(state.Report),
            Preflight.DescribeSharedSource(state.Report.IsShared, cluster),
            .. Preflight.FindRemarks(state.Report.Traits, cluster),
        ];
        var message = string.Join("; ", lines.OfType<string>());
        return open is not null ? new(Promotable, false, Preflight.FindingsOpen, message)
            : state.Report.SyncedAt is null ? new(Promotable, false, "Copying", $"the copy is incomplete; {message}")
            : new(Promotable, true, "NoFindings", message);
    }
}
