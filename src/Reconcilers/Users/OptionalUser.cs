using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// One of the operator's own ACL users that only some clusters need, such as the exporter's. It is managed whether or
/// not the operator manages the clients' users.
/// </summary>
/// <param name="Users">The user, if servers should have it and its password has been generated.</param>
/// <param name="Surplus">The user's name, if it should be deleted from the servers.</param>
/// <param name="NameInSecret">The user's name, if the Secret should hold its password.</param>
public sealed record OptionalUser(IReadOnlyList<AclUser> Users, IReadOnlyList<string> Surplus, string? NameInSecret)
{
    /// <summary>
    /// Returns the operator's ACL users for optional features, such as backups and metrics. The metrics exporter's user
    /// stays while an exporter sidecar needs it to restart.
    /// </summary>
    public static OptionalUser[] AllOf(ClusterView view) =>
    [
        // +commandlog|len is granted only at runtime: in the ACL file, it would keep older servers from starting.
        Of(view, Credentials.ExporterUser, HasExporters(view), () =>
            view.Members.All(HasCommandLog) ? " +commandlog|len" : ""),
        Of(view, GatewaySettings.User, view.Spec.IsExposed, () => ""),
        Of(view, Credentials.BackupUser, view.Spec.Backup is not null, () => ""),
        Of(view, Credentials.RestoreUser, RestoreState.Of(view).IsLocked, () => BlessRule(view, "set")),
        OfRestoreInPlace(view),
        Of(view, Credentials.FollowerUser, WriteState.Of(view).Next?.Follow is not null,
            () => BlessRule(view, "get") + Credentials.FollowingRules(WriteState.Of(view).Current)),
        Of(view, Credentials.ArchiverUser, view.Spec.IsArchived, () => ""),
    ];

    public static OptionalUser OfRestoreInPlace(ClusterView view)
    {
        var run = WriteState.Of(view).Current.Restore;
        return Of(view, RestoreGrant.User, run is { NeedsJob: true }, () =>
            BlessRule(view, "get") + (run!.Stage == RestoreStage.Writing ? BlessRule(view, "set") : "") + run.JobRules);
    }

    /// <summary>Allows a subcommand of BLESS if all servers have it. Older ones refuse a rule that names it.</summary>
    static string BlessRule(ClusterView view, string subcommand) =>
        view.Members.Count > 0 && view.Members.All(member => ServerVersion.Of(member.Server.Info)?.HasBless == true)
            ? $" +bless|{subcommand}"
            : "";

    static OptionalUser Of(ClusterView view, string name, bool isWanted, Func<string> moreRules)
    {
        var password = Credentials.CurrentPassword(view.Observation.CredentialsSecret, name);
        var users = Credentials.OptionalUser(name, password)
            .Select(user => user with { Rules = user.Rules + moreRules() });
        return isWanted ? new([.. users], [], name) : BeingRemoved(view, name, password);
    }

    /// <summary>
    /// Returns the state of an optional ACL user that is no longer wanted. Its password stays in the Secret until no
    /// server has the user, because the operator keeps listing the servers' users while that password exists. A
    /// starting pod may still load the user from its ACL file. For a minute, so may a restarting container; that copy
    /// is deleted only if the operator lists users for another reason.
    /// </summary>
    static OptionalUser BeingRemoved(ClusterView view, string name, string? password)
    {
        var mayRemain = password is not null && (view.Unreachable.Count > 0 || view.Observation.Pods.Any(MayHaveUser));
        return new([], mayRemain || view.Observation.Pods.Any(HasUser) ? [name] : [], mayRemain ? name : null);

        bool MayHaveUser(PodObservation pod) => pod.Server is null || HasUser(pod);

        bool HasUser(PodObservation pod) => pod.Server?.Users?.Any(user => user.Name == name) == true;
    }

    static bool HasCommandLog(Member member) =>
        ServerVersion.Of(member.Server.Info) is (true, > 8, _) or (true, 8, >= 1);

    static bool HasExporters(ClusterView view) =>
        view.Spec.Metrics is { Enabled: true }
        || view.Observation.Pods.Any(pod => ExporterSidecar.IsIn(pod.Pod.Metadata))
        || view.Observation.Objects.StatefulSets.Any(set =>
            view.IsOurs(set) && ExporterSidecar.IsIn(set.Spec?.Template.Metadata));
}
