using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>What one reconcile observed of a RedisRestore in progress: its Job, and what it is waiting for.</summary>
public sealed class ObservedRun(ClusterView view, RestoreRun run)
{
    readonly ClusterObservation _seen = view.Observation;

    /// <summary>The RedisRestore being executed; null if it was deleted or changed, or cannot be listed.</summary>
    public RequestedRestore? Order { get; } =
        view.Observation.Jobs?.Restores?.FirstOrDefault(order => order.IsUnfinished && run.IsOf(order.Resource));

    /// <summary>
    /// Identifies the restore's current attempt. Its Jobs have this at the start of their input-hash annotation.
    /// </summary>
    public string JobStamp => $"{run.Id}-{run.Attempt}";

    public JobRun? Job =>
        _seen.Jobs?.Find(JobObjects.InPlaceName(_seen.Key.Name)) is { } found && view.IsOurs(found.Job)
        && JobAnnotations.InputHash.Read(found.Job)?.Split(' ')[0] == JobStamp
            ? found
            : null;

    /// <summary>How long the restore has been without a running Job pod in its current stage.</summary>
    public TimeSpan Idle => Job is { IsRunning: true } || _seen.RestoreSignal is not null || AwaitsNode
        ? TimeSpan.Zero
        : _seen.At - new[] { Job?.ChangedAt, run.Since, _seen.ObservedSince }.Max()!.Value;

    /// <summary>Whether the Job's pod awaits an autoscaler's new node. False once the restore blocks writes.</summary>
    bool AwaitsNode =>
        !run.BlocksWrites && Job?.Pods.Any(pod => SchedulingWait.IsWaitingForNode(pod, _seen.At)) == true;

    public bool IsApproved => run.IsApprovedBy(Order?.Resource);

    /// <summary>What keeps the restore from advancing to its next stage; null if nothing.</summary>
    public string? Obstacle => run.Stage switch
    {
        _ when !view.MastersAgree => "not every slot has a master that answers",
        RestoreStage.AwaitingApproval when run.IsExact =>
            FindUnresponsive() ?? FindRunningBackup() ?? FindUnmanagedUser() ?? FindManualPassword(),
        RestoreStage.Preparing => FindUnresponsive() ?? FindOutdatedAclFile(view),
        RestoreStage.ClosingWrites => FindUnrestricted(ReadOnlyAcl.IsReadOnly),
        RestoreStage.ClosingReads => FindUnrestricted(ReadOnlyAcl.DeniesReads) ?? FindUnannotatedClaim(),
        _ => null,
    };

    /// <summary>
    /// Describes a pod whose mounted ACL file is outdated; null if there is none. If its server restarted during a
    /// restore, it would admit the clients that the restore blocks.
    /// </summary>
    public static string? FindOutdatedAclFile(ClusterView view) => (
        from member in view.Members
        where !CredentialsSync.IsSynced(view, member.Pod)
        select $"{member} has not reported its new ACL file yet").FirstOrDefault();

    string? FindUnresponsive() => view.Unreachable is [var pod, ..] ? $"{pod} does not answer" : null;

    string? FindRunningBackup() =>
        _seen.Jobs?.Find(JobObjects.BackupName(_seen.Key.Name)) is null ? null : "a backup is still running";

    /// <summary>
    /// Describes an ACL user that was created by hand; null if there is none. It holds up an Exact restore, as the
    /// operator cannot block that user's access.
    /// </summary>
    string? FindUnmanagedUser() => (
        from member in view.Members
        from user in ClientsOf(member)
        where user.Name != AclUser.Default && view.Spec.Users.All(known => known.Name != user.Name)
        select $"{member} has the user {user}, which spec.users lacks: add or delete that user").FirstOrDefault();

    /// <summary>
    /// Describes a server where the password of <c>default</c> was set by hand; null if there is none. An Exact restore
    /// would overwrite that password when it blocks clients.
    /// </summary>
    string? FindManualPassword() => (
        from member in ClientUsers.AreManaged(view.Spec, ClientUsers.Read(_seen.CredentialsSecret)) ? [] : view.Members
        where ClientsOf(member).Any(user => user is { Name: AclUser.Default, Login: not AclUser.NoPassword })
        select $"{member} has a password that was set by hand: put it into spec.auth").FirstOrDefault();

    string? FindUnrestricted(Func<AclUser, bool> isClosed) => FindUnresponsive() ?? (
        from member in view.Members
        from user in ClientsOf(member)
        where !isClosed(user)
        select $"waiting for {member} to restrict the ACL user {user}").FirstOrDefault();

    string? FindUnannotatedClaim() => (
        from claim in _seen.Objects.Claims
        where InheritedReadOnly.Annotation.Read(claim)?.PartialRestore is null
        select $"PVC {claim.Metadata.Name} does not record the restore yet").FirstOrDefault();

    /// <summary>Returns the clients' ACL users, even disabled ones, as their connections stay open.</summary>
    static IEnumerable<AclUser> ClientsOf(Member member) =>
        (member.Server.Users ?? ClientUsers.Unrestricted.Users).Where(user => !Credentials.IsSystemUser(user));
}
