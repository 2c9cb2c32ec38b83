using static Slotwise.Redis.RestoreStage;
using Trigger = Slotwise.Reconcilers.Restores.Stages.RestoreTrigger;

namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>
/// The pure state machine of a RedisRestore. Each call advances the <see cref="WriteRecord"/>, the state stored in the
/// credentials Secret, by one transition. The ACL permissions of clients and of the Job are derived from that state. So
/// each stage is stored before any server is changed, and ends when it has taken effect on the servers.
/// </summary>
public sealed record RestoreMachine(IReadOnlyList<(RestoreStage From, Trigger On, RestoreStage To)> Transitions)
{
    static readonly TimeSpan FiveMinutes = TimeSpan.FromMinutes(5);
    static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>
    /// How long a restore's Job keeps running while it awaits the user's approval. <c>slotwise restore</c> approves
    /// within this time, which saves a new Job from counting the keys to change again.
    /// </summary>
    static readonly TimeSpan SuspendAfter = TimeSpan.FromSeconds(30);

    public static RestoreMachine Standard { get; } = new(
    [
        // While a restore is checked, awaits approval or is being prepared, clients are not affected.
        (Ended, Trigger.Ordered, Checking),
        (Checking, Trigger.DryRunCounted, Ending),
        (Checking, Trigger.NeedsApproval, AwaitingApproval),
        (Checking, Trigger.NeedsNoApproval, Writing),
        (Checking, Trigger.Failed, Ending),
        (AwaitingApproval, Trigger.Unanswered, AwaitingApproval),
        (AwaitingApproval, Trigger.ApprovedLate, Checking),
        (AwaitingApproval, Trigger.ApprovedMissing, Writing),
        (AwaitingApproval, Trigger.ApprovedExact, Preparing),
        (AwaitingApproval, Trigger.Failed, Ending),
        (Preparing, Trigger.Done, ClosingWrites),
        (Preparing, Trigger.Failed, Ending),

        // From here on, a restore in the mode Exact blocks the clients' writes.
        (ClosingWrites, Trigger.Done, BackingUp),
        (ClosingWrites, Trigger.HasEarlierBackup, ClosingReads),
        (ClosingWrites, Trigger.Failed, Ending),
        (BackingUp, Trigger.Done, ClosingReads),
        (BackingUp, Trigger.Failed, Ending),

        // From here on, a restore in the mode Exact blocks the clients' reads too.
        (ClosingReads, Trigger.Done, Writing),
        (ClosingReads, Trigger.Failed, Ending),
        (Writing, Trigger.Done, Ending),
        (Writing, Trigger.Failed, Ending),

        // The restore Job's ACL user is deleted. Clients regain access only if no master holds a partial restore.
        (Ending, Trigger.Done, Ended),
        (Ending, Trigger.ShardFellBack, Writing),
        (Ending, Trigger.ShardFellBackTooLate, Ended),
    ]);

    public WriteRecord Next(WriteRecord record, RestoreFacts facts)
    {
        if (UpdateWithinStage(record, facts) is { } updated)
        {
            return updated;
        }

        if (FindEvent(record, facts) is not var (trigger, result))
        {
            return record;
        }

        var from = record.Restore?.Stage ?? Ended;
        var stage = Transitions.Single(row => row.From == from && row.On == trigger).To;
        var next = Apply(record, trigger, result, facts);
        var isSuspended = trigger == Trigger.Unanswered;
        var since = isSuspended ? next.Restore!.Since : facts.Now;
        var run = next.Restore! with { Stage = stage, Since = since, IsSuspended = isSuspended };
        return next with { Restore = run };
    }

    /// <summary>Returns the stored restore state with any change due within its stage; null if none is.</summary>
    static WriteRecord? UpdateWithinStage(WriteRecord record, RestoreFacts facts) =>
        (record.Restore, record.PartialRestore) switch
        {
            // A master is marked as partly restored, but the stored state knows of no such restore. So a shard has
            // loaded an old file, or promoted a replica, that holds one.
            (_, not { HasBegun: true }) when facts.HasRestoreMarker == true => record with
            {
                PartialRestore =
                    (record.PartialRestore ?? NewPartialRestore(facts, keyOptions: "", undoBackup: null)) with
                    {
                        HasBegun = true,
                    },
            },
            ({ NeedsJob: true, HasLoader: false } run, _) when facts.JobReport is { Reason: "UnknownFormat" } =>
                record with { Restore = run with { HasLoader = true, Attempt = run.Attempt + 1 } },

            // No master is marked as partly restored. Trust that only after the Job's ACL user is deleted, as a second
            // Job pod may have begun the restore again.
            ({ Stage: Ending } run, { } partialRestore)
                when facts is { IsJobLockedOut: true, HasServers: true, HasRestoreMarker: false }
                && (IsReplaced(run) || !partialRestore.HasBegun) => record with { PartialRestore = null },
            (null or { Stage: Ended }, _) when facts is { IsAccepted: true, HasRestoreMarker: false } =>
                record with { PartialRestore = null },
            _ when record.UnsavedRestore is not null && facts.NeedsNoBackup => record with { UnsavedRestore = null },
            _ => null,
        };

    /// <summary>Returns the event that ends the restore's current stage; null while the stage continues.</summary>
    static Event? FindEvent(WriteRecord record, RestoreFacts facts) => record.Restore switch
    {
        null or { Stage: Ended } => facts is { IsAccepted: false, NextRun: not null, CanCheck: true, Order: null }
            ? new(Trigger.Ordered)
            : null,
        { IsSuspended: true } run => FindWhileSuspended(run, facts),
        { Stage: Ending } run => FindWhileEnding(run, record.PartialRestore, facts),
        { Stage: Writing } when facts.JobReport is { Reason: JobReport.Restored } done => new(Trigger.Done, done),
        { Stage: AwaitingApproval } run
            when facts is { Order: not null, IsApproved: false } && facts.Now - run.Since > SuspendAfter =>
            new(Trigger.Unanswered),
        _ when facts.Cancellation is { } cancellation => new(Trigger.Failed, cancellation),
        var run when FindProgress(run, record.PartialRestore, facts) is { } trigger => new(trigger),
        var run => FindFailure(run, record.PartialRestore, facts) is { } failure ? new(Trigger.Failed, failure) : null,
    };

    static Event? FindWhileSuspended(RestoreRun run, RestoreFacts facts) => facts switch
    {
        { Cancellation: { } cancellation } => new(Trigger.Failed, cancellation),
        { IsApproved: true, CanCheck: true, IsJobLockedOut: true } => new(Trigger.ApprovedLate),
        _ when facts.Now - run.Since <= Hour => null,
        { IsApproved: true } => new(Trigger.Failed, new("TimedOut", "the cluster was not ready for it within an hour")),
        _ => new(
            Trigger.Failed,
            new("NotApproved", "no approval came within an hour: to restore, delete it and apply it again")),
    };

    static Event? FindWhileEnding(RestoreRun run, PartialRestore? unfinished, RestoreFacts facts) => unfinished switch
    {
        _ when !facts.IsJobLockedOut || !facts.HasServers => null,
        null when facts.RefusesClients => null,
        not null when facts.HasRestoreMarker is null => null,
        { UndoBackup: not null } when IsReplaced(run) => new(Trigger.ShardFellBack),
        not null when IsReplaced(run) => new(Trigger.ShardFellBackTooLate),
        _ => new(Trigger.Done),
    };

    static Trigger? FindProgress(RestoreRun run, PartialRestore? partialRestore, RestoreFacts facts) =>
        (run.Stage, facts.Signal) switch
        {
            _ when facts is not { Order: not null, Obstacle: null } => null,
            (Checking, { Preview: not null }) when facts.Order.DryRun == true => Trigger.DryRunCounted,
            (Checking, { Preview: not null }) =>
                run.IsExact || facts.ApprovalReason is not null ? Trigger.NeedsApproval : Trigger.NeedsNoApproval,
            (AwaitingApproval, not null) when facts.IsApproved =>
                run.IsExact ? Trigger.ApprovedExact : Trigger.ApprovedMissing,
            (ClosingWrites, _) => partialRestore?.UndoBackup is null ? Trigger.Done : Trigger.HasEarlierBackup,
            (Preparing or ClosingReads, not null) or (BackingUp, { UndoBackup: not null }) => Trigger.Done,
            _ => null,
        };

    /// <summary>
    /// Returns why the restore has failed, or null. In the mode Exact, errors and timeouts no longer end a restore once
    /// it may have changed keys.
    /// </summary>
    static JobReport? FindFailure(RestoreRun run, PartialRestore? partialRestore, RestoreFacts facts)
    {
        var limit = run.Stage switch
        {
            ClosingWrites or ClosingReads => FiveMinutes,
            Checking => Day,
            Writing when !run.IsExact => Day,
            _ => Hour,
        };
        return facts switch
        {
            _ when run is { IsExact: true, Stage: Writing }
                && (partialRestore is { HasBegun: true } || facts.HasRestoreMarker != false) =>
                null,
            { JobReport: { IsTransient: false } report } => report,
            { HasJobFinished: true } when run.Stage < Writing => facts.JobReport ?? new("JobFailed", facts.JobProblem!),
            _ when facts.Idle > (run.BlocksWrites ? FiveMinutes : 2 * FiveMinutes) => new(
                "JobFailed", facts.JobProblem ?? "the Job could not be created: see the events of the RedisCluster"),
            _ when facts.Now - run.Since <= limit => null,
            _ => new(
                "TimedOut",
                $"{run.Stage} took over {limit.TotalMinutes} minutes: {facts.Obstacle ?? "the Job did not finish it"}"),
        };
    }

    /// <summary>
    /// Returns the stored restore state with the data that a state machine event adds, such as the counts of keys that
    /// would change, or the final result.
    /// </summary>
    static WriteRecord Apply(WriteRecord record, Trigger trigger, JobReport? result, RestoreFacts facts)
    {
        var run = trigger == Trigger.Ordered ? facts.NextRun! : record.Restore!;
        const string FellBack = "a shard fell back to half the restore: see the cluster";
        var preview = facts.Signal?.Preview;
        var counts = preview?.Describe();
        return (trigger, run.Stage) switch
        {
            _ when result is not null => RecordResult(record, result),
            (Trigger.DryRunCounted, _) =>
                With(run with { Preview = preview, Result = new(JobReport.Completed, $"dry run: {counts}") }),
            (Trigger.NeedsApproval or Trigger.NeedsNoApproval, _) =>
                With(run with { Preview = preview, ApprovalReason = facts.ApprovalReason }),
            (Trigger.Unanswered, _) => With(run with { Attempt = run.Attempt + 1 }),
            (Trigger.HasEarlierBackup, _) => HideKeys(record.PartialRestore!.UndoBackup!),
            (Trigger.Done, BackingUp) => HideKeys(facts.Signal!.UndoBackup!),
            (Trigger.ShardFellBack, _) => With(run with { Result = null, Attempt = run.Attempt + 1 }),
            (Trigger.ShardFellBackTooLate, _) =>
                With(run with { Result = new("HalfRestored", FellBack) }),
            (Trigger.Done, Ending) when run.Result?.Reason == JobReport.Restored => record with
            {
                CompletedRestores = (record.CompletedRestores ?? CompletedRestores.None).Add(run),
                UnsavedRestore = run.IsExact ? run.Id : record.UnsavedRestore,
            },
            _ => With(run),
        };

        WriteRecord With(RestoreRun changed) => record with { Restore = changed };

        WriteRecord HideKeys(string backup) => With(run with { UndoBackup = backup }) with
        {
            PartialRestore = NewPartialRestore(facts, RestoreCommands.KeyOptionsOf(facts.Order!), backup) with
            {
                HasBegun = record.PartialRestore is not null,
            },
        };
    }

    /// <summary>Stores the restore's result. If its Job never had write permission, no key can have changed.</summary>
    static WriteRecord RecordResult(WriteRecord record, JobReport result)
    {
        var run = record.Restore!;
        var hasWritten = run.Stage == Writing;
        var remains = !hasWritten ? ". It has changed no key"
            : result.Reason == JobReport.Restored || run.IsExact ? ""
            : ". Keys that it has added stay";
        var counts = (run.Preview, result.Counts) is ({ } preview, var (added, kept))
            ? preview with { Added = added, Kept = kept }
            : run.Preview;
        return record with
        {
            Restore = run with { Preview = counts, Result = new(result.Reason, result.Message + remains) },
            PartialRestore = hasWritten || record.PartialRestore is { HasBegun: true } ? record.PartialRestore : null,
        };
    }

    static bool IsReplaced(RestoreRun run) => run is { IsExact: true, Result.Reason: JobReport.Restored };

    static PartialRestore NewPartialRestore(RestoreFacts facts, string keyOptions, string? undoBackup) =>
        PartialRestore.Begin(facts.ClusterUid, facts.Now, keyOptions, undoBackup);

    /// <summary>An event that ends a stage of the restore.</summary>
    /// <param name="Result">The restore's final result, if the event ends it.</param>
    sealed record Event(Trigger Trigger, JobReport? Result = null);
}
