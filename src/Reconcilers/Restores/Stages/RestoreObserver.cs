using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>Collects the inputs of the restore state machine from a reconcile's view of the cluster.</summary>
/// <param name="isSpecInvalid">If true, no Job can be created, so a restore continues only if it is writing.</param>
sealed class RestoreObserver(ClusterView view, WriteRecord record, bool isSpecInvalid)
{
    readonly ClusterObservation _seen = view.Observation;

    bool IsAccepted => record.PartialRestore?.IsAcceptedBy(_seen.Cluster) == true;

    /// <summary>
    /// Whether the next restore Job must wait until the previous Job's password is removed from the Secret, so that it
    /// gets a new one. It does not wait while an unresponsive pod keeps the old password there.
    /// </summary>
    bool AwaitsPassword => Credentials.CurrentPassword(_seen.CredentialsSecret, RestoreGrant.User) is not null
        && view.Unreachable.Count == 0 && view.Members.Count == _seen.Pods.Count;

    bool CanCheck => !isSpecInvalid && view.MastersAgree && _seen.WasFormed && !AwaitsPassword
        && !RestoreState.Of(view).WasLocked && record.Stage != FollowStage.Following;

    public RestoreFacts Read()
    {
        var next = FindNext();
        var observed = record.Restore is null ? null : new ObservedRun(view, record.Restore);
        var facts = new RestoreFacts(_seen.At, _seen.Cluster.Metadata.Uid!)
        {
            HasRestoreMarker = _seen.PartlyRestored is { } marked && view.MastersAgree && view.Owners.Contested.IsEmpty
                ? marked.Any(id => view.Find(id) is { Server.Slots.IsEmpty: false })
                : null,
            IsAccepted = IsAccepted,
            NeedsNoBackup = view.Spec.Backup is null
                || BackupAfterRestore.Find(_seen.Key.Name, record, _seen.Jobs) is { IsComplete: true },
            CanCheck = (next ?? observed?.Order) is not null && CanCheck,
            NextRun = next is null
                ? null
                : RestoreRun.Begin(next.Resource, _seen.Cluster, _seen.At) with { Backup = next.Backup },
            Order = observed?.Order?.Spec,
        };
        return record.Restore is { Stage: not RestoreStage.Ended } run ? AddRun(facts, run, observed!, next) : facts;
    }

    RestoreFacts AddRun(RestoreFacts facts, RestoreRun run, ObservedRun observed, RequestedRestore? next) => facts with
    {
        IsJobLockedOut = !HasUser(user => user.Name == RestoreGrant.User),
        HasServers = view.Members.Count > 0,
        RefusesClients = HasUser(record.IsReadOnly ? ReadOnlyAcl.DeniesReads : ReadOnlyAcl.IsReadOnly),
        IsApproved = observed.IsApproved,

        // While a restore awaits approval without a Job, recheck it here: retention may have deleted its backup.
        Cancellation = FindCancellation(run, observed, next)
            ?? (run.IsSuspended
                ? observed.Order?.FindEarlyResult(_seen.Cluster, _seen.CredentialsSecret, _seen.Jobs!)
                : null),
        Obstacle = observed.Obstacle,
        Signal = _seen.RestoreSignal,
        ApprovalReason = run is { IsExact: false, Stage: RestoreStage.Checking }
            ? FindApprovalReason(observed.Order)
            : null,
        JobReport = observed.Job?.Report,
        HasJobFinished = observed.Job?.FinishedAt is not null,
        JobProblem = observed.Job?.Problem,
        Idle = _seen.Jobs is null ? null : observed.Idle,
    };

    RequestedRestore? FindNext() => _seen.Jobs?.Restores?.FirstOrDefault(order =>
        order is { IsUnfinished: true, AwaitsBackup: false } && record.Restore?.IsOf(order.Resource) != true
        && order.FindEarlyResult(_seen.Cluster, _seen.CredentialsSecret, _seen.Jobs) is null);

    string? FindApprovalReason(RequestedRestore? order)
    {
        var identity = JobSecret.IdentityOf(_seen.Cluster, JobSecret.Find(_seen.Key.Name, _seen.Objects.Secrets));
        return order is not null && _seen.RestoreSignal?.Preview is { } preview
            ? RepeatedRestore.FindApprovalReason(
                order.Resource, preview, _seen.Cluster, identity, record.CompletedRestores)
            : null;
    }

    JobReport? FindCancellation(RestoreRun run, ObservedRun observed, RequestedRestore? next) => observed.Order switch
    {
        _ when IsAccepted => new JobReport("Cancelled", "half a restore was accepted as it is"),
        _ when isSpecInvalid && run is { Stage: < RestoreStage.Writing, IsSuspended: false } => new JobReport(
            "InvalidSpec",
            $"the spec of RedisCluster {_seen.Key.Name} became invalid: correct it, and order the restore again"),
        null when _seen.Jobs?.Restores is null => null,
        null => new JobReport("Cancelled", "the RedisRestore was deleted or changed"),

        // Cancel an unapproved restore when another one is waiting. GitOps may have recreated it by accident, and it
        // must not block an urgent one.
        _ when run.Stage == RestoreStage.AwaitingApproval && !observed.IsApproved
            && next is { Spec.DryRun: not true } =>
            new JobReport("NotApproved", $"RedisRestore {next.Resource.Metadata.Name} came before an approval"),
        { Spec.DryRun: not true } when run is { IsExact: true, Stage: <= RestoreStage.BackingUp }
            && view.Spec.Backup is null =>
            new JobReport("InvalidSpec", "spec.backup of the cluster was removed, and Exact needs its store"),
        var order => order.RefuseIfPartlyRestored(record.PartialRestore, _seen.Cluster),
    };

    bool HasUser(Func<AclUser, bool> test) => view.Members.Any(member => member.Server.Users?.Any(test) == true);
}
