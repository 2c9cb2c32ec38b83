using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Restores;

/// <summary>Runs a RedisRestore's Job and reports progress. <see cref="RestoreMachine"/> decides the stages.</summary>
public static class RestoreInPlace
{
    const string BlockedMessage = "the cluster holds half a restore, so clients can neither read nor write";

    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    public static RuleResult Plan(ClusterView view)
    {
        var record = WriteState.Of(view).Current;
        var steps = InPlaceJob.Ensure(view, record.Restore);
        Refusal[] refusals =
            DescribeStall(view) is { } stall ? [new Refusal("HalfRestored", stall) { HidesKeys = true }] : [];
        if (record.Restore is not { IsActive: true } run)
        {
            return new(steps, [], refusals);
        }

        var isClosed = record.IsBlockedByRestore || WriteState.Of(view).IsOpening;
        var again = TimeSpan.FromSeconds(isClosed && refusals is [] ? 0.3 : 1);
        var wait = new Wait("Restoring", $"RedisRestore {run.Name}: {Describe(view, run)}", again);
        return new(steps, [wait with { BlocksReady = isClosed }], refusals);
    }

    /// <summary>
    /// Whether a running RedisRestore blocks changes to the cluster, such as scaling. It does not between failed
    /// attempts, so that memory or shards can be added.
    /// </summary>
    public static bool BlocksChanges(ClusterView view) => WriteState.Of(view).Current.Restore switch
    {
        null or { Stage: RestoreStage.Ended } => false,
        { IsSuspended: true } =>
            view.Observation.Jobs?.Find(JobObjects.InPlaceName(view.Observation.Key.Name)) is { IsRunning: true },
        { Stage: RestoreStage.Writing } run => new ObservedRun(view, run).Job is not { IsRunning: false },
        _ => true,
    };

    /// <summary>Describes what the restore is doing or waiting for.</summary>
    public static string Describe(ClusterView view, RestoreRun run)
    {
        var seen = view.Observation;
        var observed = new ObservedRun(view, run);
        var work = observed.Obstacle ?? seen.RestoreSignal?.Progress ?? DescribeJob(view, observed.Job);
        return run.Stage switch
        {
            RestoreStage.AwaitingApproval when !observed.IsApproved => "waiting for its approval",
            RestoreStage.Preparing => $"preparing the pods, while clients keep working: {work}",
            RestoreStage.ClosingWrites => $"stopping the writes of clients: {work}",
            RestoreStage.ClosingReads => $"stopping the reads of clients: {work}",
            RestoreStage.Ending => observed.Obstacle ?? "ending",
            _ => work,
        };
    }

    /// <summary>Describes how <c>spec.paused</c> affects a restore; null unless one is paused.</summary>
    public static string? DescribePause(ClusterView view)
    {
        var state = WriteState.Of(view);
        if (!view.Spec.Paused || state.Current is { IsRestoring: false, DeniesReads: false })
        {
            return null;
        }

        var clients = state.Current.IsBlockedByRestore || state.IsOpening ? ", and clients stay refused" : "";
        return $"the restore neither ends nor times out while the cluster is paused{clients}: set spec.paused to false";
    }

    /// <summary>Returns the status message, with remedies, for a restore stuck half-applied; else null.</summary>
    public static string? DescribeStall(ClusterView view)
    {
        var seen = view.Observation;
        var record = WriteState.Of(view).Current;
        if (record.PartialRestore is not { } half)
        {
            return null;
        }

        if (record.Restore is not { IsActive: true } run)
        {
            return $"{BlockedMessage}. {half.DescribeRemedies(seen.Key)}";
        }

        var observed = new ObservedRun(view, run);
        var hasFailed = observed.Job is { Report.IsTransient: false } or { FinishedAt: not null }
            || observed.Idle > StartTimeout;

        // A Job created long after this stage began is a retry. The restore stays reported as stalled while it runs, so
        // that each retry does not reset the alert.
        var isRepeated = (observed.Job?.Job.Metadata.CreationTimestamp ?? seen.At) - run.Since > StartTimeout;
        return run.Stage == RestoreStage.Writing && half.HasBegun && seen.Jobs is not null
            && observed.Job?.Report?.Reason != JobReport.Restored && (hasFailed || isRepeated)
            ? $"{BlockedMessage}; {DescribeJob(view, observed.Job)}. {half.DescribeRemedies(seen.Key, run.Name)}"
            : null;
    }

    static string DescribeJob(ClusterView view, JobRun? job) => job switch
    {
        null when InvalidSpec.Of(view).Count > 0 => "no restore Job starts until the cluster's spec is valid",
        null => "waiting for the restore Job",
        { IsRunning: true } or { Report.Reason: JobReport.Restored } => "the restore Job is running",
        { Report: { } failed } => $"the Job tries again, after: {failed.Message}",
        _ => job.DescribeWait("restore", view.Observation.At),
    };
}
