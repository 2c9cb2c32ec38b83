namespace Slotwise.Reconcilers.State;

/// <summary>
/// Takes the restore in a <see cref="WriteRecord"/> one stage further. The rights of clients and of the Job follow
/// from the record, so each stage is stored before a server hears of it, and ends when servers show its effect.
/// </summary>
sealed class RestoreCourse(ClusterView view, WriteRecord record)
{
    static readonly TimeSpan Short = TimeSpan.FromMinutes(5);
    static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>An approval that comes this soon, as that of slotwise restore does, saves a second check.</summary>
    static readonly TimeSpan RestsAfter = TimeSpan.FromSeconds(30);

    readonly ClusterObservation _seen = view.Observation;

    /// <summary>No Job can be made from an invalid spec, so only a run that writes already goes on.</summary>
    public bool IsSpecInvalid { get; init; }

    RestoreRun Run => record.Restore!;

    /// <summary>Whether a master with slots has the mark; null while that is unknown.</summary>
    bool? IsMarked => _seen.HalfMarked is { } marked && view.MastersAgree && view.Owners.Contested.IsEmpty
        ? marked.Any(id => view.Find(id) is { Server.Slots.IsEmpty: false })
        : null;

    /// <summary>Deleting the user has also ended the connections of every pod, wherever that still runs.</summary>
    bool IsJobLockedOut => !HasUser(user => user.Name == RestoreGrant.User);

    bool IsAccepted => record.Half?.IsAcceptedBy(_seen.Cluster) == true;

    /// <summary>Each check has a new password, unless a silent pod keeps the old one in the Secret.</summary>
    bool AwaitsPassword => Credentials.InUse(_seen.CredentialsSecret, RestoreGrant.User) is not null
        && view.Unreachable.Count == 0 && view.Members.Count == _seen.Pods.Count;

    bool CanCheck => !IsSpecInvalid && view.MastersAgree && _seen.WasFormed && !AwaitsPassword
        && !RestoreState.Of(view).WasClosed && record.Stage != FollowStage.Following;

    public WriteRecord Advance() => record switch
    {
        _ when _seen.CredentialsSecret is null || record.CatchUp is not null => record,

        // Without a record of it, a shard has come back from a file or a replica of the middle of a restore.
        { Half: not { HasBegun: true } } when IsMarked == true => record with
        {
            Half = (record.Half ?? NewHalf(choice: "", undoBackup: null)) with { HasBegun = true },
        },
        { Restore.IsResting: true } => Rest(new RestoreFacts(view, Run)),
        { Restore.NeedsJob: true } => Continue(new RestoreFacts(view, Run)),
        { Restore.Stage: RestoreStage.Ending } => Finish(),
        _ when IsAccepted => IsMarked == false ? record with { Half = null } : record,
        _ => Begin(),
    };

    WriteRecord Begin()
    {
        if (FindNext() is not { } order || !CanCheck
            || (record.Restore is not null && new RestoreFacts(view, Run).Order is not null))
        {
            return record;
        }

        var run = RestoreRun.Begin(order.Resource, _seen.Cluster, _seen.At);
        return record with { Restore = run with { Backup = order.Backup } };
    }

    RestoreOrder? FindNext() => _seen.Jobs?.Restores?.FirstOrDefault(order =>
        order is { IsOpen: true, AwaitsBackup: false } && record.Restore?.IsOf(order.Resource) != true
        && order.FindEarlyEnd(_seen.Cluster, _seen.CredentialsSecret, _seen.Jobs) is null);

    /// <summary>Retention may have deleted the source meanwhile, and the cluster may have other shards.</summary>
    WriteRecord Rest(RestoreFacts facts)
    {
        var end = FindCancellation(facts)
            ?? facts.Order?.FindEarlyEnd(_seen.Cluster, _seen.CredentialsSecret, _seen.Jobs!);
        return end is not null ? End(end)
            : facts.IsApproved && CanCheck && IsJobLockedOut ? Enter(RestoreStage.Checking, Run)
            : _seen.At - Run.Since <= Hour ? record
            : facts.IsApproved ? End(new JobReport("TimedOut", "the cluster was not ready for it within an hour"))
            : End(new JobReport(
                "NotApproved", "no approval came within an hour: to restore, delete it and apply it again"));
    }

    WriteRecord Continue(RestoreFacts facts)
    {
        if (facts.Job?.Report is { Reason: JobReport.Restored } done && Run.Stage == RestoreStage.Writing)
        {
            return End(done);
        }

        if (facts.Job?.Report is { Reason: "UnknownFormat" } && !Run.HasLoader)
        {
            return record with { Restore = Run with { HasLoader = true, Attempt = Run.Attempt + 1 } };
        }

        if (Run.Stage == RestoreStage.AwaitingApproval && facts is { Order: not null, IsApproved: false }
            && _seen.At - Run.Since > RestsAfter)
        {
            return record with { Restore = Run with { IsResting = true, Attempt = Run.Attempt + 1 } };
        }

        return FindCancellation(facts) is { } cancellation ? End(cancellation)
            : facts is { Order: { } order, Obstacle: null } && Proceed(order.Spec, facts) is { } next ? next
            : FindFailure(facts) is { } failure ? End(failure)
            : record;
    }

    /// <summary>Null while the stage is not complete.</summary>
    WriteRecord? Proceed(RedisRestoreSpec spec, RestoreFacts facts) => (Run.Stage, _seen.RestoreSignal) switch
    {
        (RestoreStage.Checking, { Preview: { } preview }) when spec.DryRun == true => Enter(
            RestoreStage.Ending,
            Run with { Preview = preview, Result = new(JobReport.Completed, $"dry run: {preview.Describe()}") }),
        (RestoreStage.Checking, { Preview: { } preview }) => EndCheck(facts.Order!.Resource, preview),
        (RestoreStage.AwaitingApproval, not null) when facts.IsApproved =>
            Enter(Run.IsExact ? RestoreStage.Preparing : RestoreStage.Writing, Run),
        (RestoreStage.Preparing, not null) => Enter(RestoreStage.ClosingWrites, Run),

        // No client has written since that backup, and half a restore is not worth one.
        (RestoreStage.ClosingWrites, _) when record.Half?.UndoBackup is { } earlier => CloseReads(spec, earlier),
        (RestoreStage.ClosingWrites, _) => Enter(RestoreStage.BackingUp, Run),
        (RestoreStage.BackingUp, { UndoBackup: { } made }) => CloseReads(spec, made),
        (RestoreStage.ClosingReads, not null) => Enter(RestoreStage.Writing, Run),
        _ => null,
    };

    WriteRecord EndCheck(RedisRestore restore, RestorePreview preview)
    {
        var identity = JobSecret.IdentityOf(_seen.Cluster, JobSecret.Find(_seen.Key.Name, _seen.Objects.Secrets));
        var doubt =
            Run.IsExact ? null : RepeatedRestore.FindDoubt(restore, preview, _seen.Cluster, identity, record.Done);
        var run = Run with { Preview = preview, Doubt = doubt };
        var asks = run.IsExact || run.Doubt is not null;
        return Enter(asks ? RestoreStage.AwaitingApproval : RestoreStage.Writing, run);
    }

    WriteRecord CloseReads(RedisRestoreSpec spec, string undoBackup) =>
        Enter(RestoreStage.ClosingReads, Run with { UndoBackup = undoBackup }) with
        {
            Half = NewHalf(RestoreCommands.ChoiceOf(spec), undoBackup) with { HasBegun = record.Half is not null },
        };

    JobReport? FindCancellation(RestoreFacts facts) => facts.Order switch
    {
        _ when IsAccepted => new JobReport("Cancelled", "half a restore was accepted as it is"),
        _ when IsSpecInvalid && Run is { Stage: < RestoreStage.Writing, IsResting: false } => new JobReport(
            "InvalidSpec",
            $"the spec of RedisCluster {_seen.Key.Name} became invalid: correct it, and order the restore again"),
        null when _seen.Jobs?.Restores is null => null,
        null => new JobReport("Cancelled", "the RedisRestore was deleted or changed"),

        // One that Git has brought back must not stand in the way of an emergency.
        _ when Run.Stage == RestoreStage.AwaitingApproval && !facts.IsApproved
            && FindNext() is { Spec.DryRun: not true } next =>
            new JobReport("NotApproved", $"RedisRestore {next.Resource.Metadata.Name} came before an approval"),
        { Spec.DryRun: not true } when Run is { IsExact: true, Stage: <= RestoreStage.BackingUp }
            && view.Spec.Backup is null =>
            new JobReport("InvalidSpec", "spec.backup of the cluster was removed, and Exact needs its store"),
        var order => order.RefuseHalf(record.Half, _seen.Cluster),
    };

    /// <summary>Half a restore never gives up by itself.</summary>
    JobReport? FindFailure(RestoreFacts facts)
    {
        if (Run is { IsExact: true, Stage: RestoreStage.Writing }
            && (record.Half is { HasBegun: true } || IsMarked != false))
        {
            return null;
        }

        var limit = Run.Stage switch
        {
            RestoreStage.ClosingWrites or RestoreStage.ClosingReads => Short,
            RestoreStage.Checking => Day,
            RestoreStage.Writing when !Run.IsExact => Day,
            _ => Hour,
        };
        return facts.Job switch
        {
            { Report: { MayPass: false } report } => report,
            { EndedAt: not null } job when Run.Stage < RestoreStage.Writing =>
                job.Report ?? new JobReport("JobFailed", job.Trouble),
            var job when _seen.Jobs is not null && facts.Idle > (Run.ClosesWrites ? Short : 2 * Short) => new JobReport(
                "JobFailed", job?.Trouble ?? "the Job could not be created: see the events of the RedisCluster"),
            _ when _seen.At - Run.Since <= limit => null,
            _ => new JobReport(
                "TimedOut",
                $"{Run.Stage} took over {limit.TotalMinutes} minutes: {facts.Obstacle ?? "the Job did not finish it"}"),
        };
    }

    /// <summary>A Job that never had the right to write leaves nothing to find out.</summary>
    WriteRecord End(JobReport result)
    {
        var hasWritten = Run.Stage == RestoreStage.Writing;
        var remains = !hasWritten ? ". It has changed no key"
            : result.Reason == JobReport.Restored || Run.IsExact ? ""
            : ". Keys that it has added stay";
        return Enter(RestoreStage.Ending, Run with { Result = new(result.Reason, result.Message + remains) }) with
        {
            Half = hasWritten || record.Half is { HasBegun: true } ? record.Half : null,
        };
    }

    /// <summary>The marks count only after the Job is locked out, as a second pod may have begun again.</summary>
    WriteRecord Finish()
    {
        var isDone = Run is { IsExact: true, Result.Reason: JobReport.Restored };
        return record.Half switch
        {
            _ when !IsJobLockedOut || view.Members.Count == 0 => record,
            null when HasUser(record.IsReadOnly ? ClosedWrites.HidesKeys : ClosedWrites.Holds) => record,
            not null when IsMarked is null => record,
            { } half when IsMarked == false && (isDone || !half.HasBegun) => record with { Half = null },

            // Without that backup, clients were let in again, and may have written.
            { UndoBackup: not null } when isDone =>
                Enter(RestoreStage.Writing, Run with { Result = null, Attempt = Run.Attempt + 1 }),
            not null when isDone => Enter(
                RestoreStage.Ended,
                Run with { Result = new("HalfRestored", "a shard fell back to half the restore: see the cluster") }),
            _ when Run.Result?.Reason == JobReport.Restored =>
                Enter(RestoreStage.Ended, Run) with { Done = (record.Done ?? DoneRestores.None).Add(Run) },
            _ => Enter(RestoreStage.Ended, Run),
        };
    }

    WriteRecord Enter(RestoreStage stage, RestoreRun run) =>
        record with { Restore = run with { Stage = stage, Since = _seen.At, IsResting = false } };

    HalfRestore NewHalf(string choice, string? undoBackup) =>
        HalfRestore.Begin(_seen.Cluster, _seen.At, choice, undoBackup);

    bool HasUser(Func<AclUser, bool> test) => view.Members.Any(member => member.Server.Users?.Any(test) == true);
}
