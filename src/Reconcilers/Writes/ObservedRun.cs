using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Writes;

/// <summary>What one pass sees of a run of a RedisRestore.</summary>
public sealed class ObservedRun(ClusterView view, RestoreRun run)
{
    readonly ClusterObservation _seen = view.Observation;

    /// <summary>Null if it was deleted or changed, or cannot be listed.</summary>
    public RestoreOrder? Order { get; } =
        view.Observation.Jobs?.Restores?.FirstOrDefault(order => order.IsOpen && run.IsOf(order.Resource));

    /// <summary>Begins the note <see cref="JobNotes.MadeFrom"/> of the Jobs whose reports count.</summary>
    public string JobStamp => $"{run.Id}-{run.Attempt}";

    public JobRun? Job =>
        _seen.Jobs?.Find(JobObjects.InPlaceName(_seen.Key.Name)) is { } found && view.IsOurs(found.Job)
        && JobNotes.MadeFrom.Read(found.Job)?.Split(' ')[0] == JobStamp
            ? found
            : null;

    /// <summary>For how long no pod has been at work in this stage.</summary>
    public TimeSpan Idle => Job is { IsRunning: true } || _seen.RestoreSignal is not null || AwaitsHost
        ? TimeSpan.Zero
        : _seen.At - new[] { Job?.ChangedAt, run.Since, _seen.WatchedSince }.Max()!.Value;

    /// <summary>Clients that are refused must not wait for an autoscaler.</summary>
    bool AwaitsHost => !run.ClosesWrites && Job?.Pods.Any(pod => NodeWait.Covers(pod, _seen.At)) == true;

    public bool IsApproved => run.IsApprovedBy(Order?.Resource);

    /// <summary>What the cluster lacks for the next stage; null for nothing.</summary>
    public string? Obstacle => run.Stage switch
    {
        _ when !view.MastersAgree => "not every slot has a master that answers",
        RestoreStage.AwaitingApproval when run.IsExact =>
            FindSilent() ?? FindBackup() ?? FindHandMade() ?? FindHandSetPassword(),
        RestoreStage.Preparing => FindSilent() ?? FindOldFile(view),
        RestoreStage.ClosingWrites => FindOpen(ClosedWrites.Holds),
        RestoreStage.ClosingReads => FindOpen(ClosedWrites.HidesKeys) ?? FindUnnotedClaim(),
        _ => null,
    };

    /// <summary>A container that restarts in place must find its users closed too.</summary>
    public static string? FindOldFile(ClusterView view) => (
        from member in view.Members
        where !FileArrival.HaveArrived(view, member.Pod)
        select $"{member} has not reported its new ACL file yet").FirstOrDefault();

    string? FindSilent() => view.Unreachable is [var pod, ..] ? $"{pod} does not answer" : null;

    string? FindBackup() =>
        _seen.Jobs?.Find(JobObjects.BackupName(_seen.Key.Name)) is null ? null : "a backup is still running";

    /// <summary>The operator cannot close these.</summary>
    string? FindHandMade() => (
        from member in view.Members
        from user in ClientsOf(member)
        where user.Name != AclUser.Default && view.Spec.Users.All(known => known.Name != user.Name)
        select $"{member} has the user {user}, which spec.users lacks: add or delete that user").FirstOrDefault();

    /// <summary>From its first closing on, the operator sets the user default as the spec says.</summary>
    string? FindHandSetPassword() => (
        from member in ClientUsers.AreManaged(view.Spec, ClientUsers.Read(_seen.CredentialsSecret)) ? [] : view.Members
        where ClientsOf(member).Any(user => user is { Name: AclUser.Default, Login: not AclUser.NoPassword })
        select $"{member} has a password that was set by hand: put it into spec.auth").FirstOrDefault();

    string? FindOpen(Func<AclUser, bool> isClosed) => FindSilent() ?? (
        from member in view.Members
        from user in ClientsOf(member)
        where !isClosed(user)
        select $"waiting for {member} to restrict the ACL user {user}").FirstOrDefault();

    string? FindUnnotedClaim() => (
        from claim in _seen.Objects.Claims
        where InheritedFence.Annotation.Read(claim)?.Half is null
        select $"PVC {claim.Metadata.Name} does not record the restore yet").FirstOrDefault();

    /// <summary>Those that are off count too, as their connections go on.</summary>
    static IEnumerable<AclUser> ClientsOf(Member member) =>
        (member.Server.Users ?? ClientUsers.Open.Users).Where(user => !Credentials.IsOwn(user));
}
