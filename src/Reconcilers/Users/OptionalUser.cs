using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Writes;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// A user of the operator's own that only some clusters have. It does not depend on whether the operator looks after
/// the users of clients.
/// </summary>
/// <param name="Users">The user, where servers should have it and its password was generated.</param>
/// <param name="Surplus">Its name, where servers should not have it any more.</param>
/// <param name="Kept">Its name, where the Secret should have its password.</param>
public sealed record OptionalUser(IReadOnlyList<AclUser> Users, IReadOnlyList<string> Surplus, string? Kept)
{
    /// <summary>The exporters' user goes after the last exporter, which could not start again without it.</summary>
    public static OptionalUser[] AllOf(ClusterView view) =>
    [
        // Only on running servers: a server that does not know the command would not start with it in the ACL file.
        Of(view, Credentials.ExporterUser, HasExporters(view), () =>
            view.Members.All(HasCommandLog) ? " +commandlog|len" : ""),
        Of(view, GatewaySettings.User, view.Spec.IsExposed, () => ""),
        Of(view, Credentials.BackupUser, view.Spec.Backup is not null, () => ""),
        Of(view, Credentials.RestoreUser, RestoreState.Of(view).IsClosed, () => ""),
        OfRestoreInPlace(view),
        Of(view, Credentials.FollowerUser, WriteState.Of(view).Next?.Follow is not null,
            () => Credentials.FollowingRules(WriteState.Of(view).Now)),
        Of(view, Credentials.ArchiverUser, view.Spec.IsArchived, () => ""),
    ];

    public static OptionalUser OfRestoreInPlace(ClusterView view)
    {
        var run = WriteState.Of(view).Now.Restore;
        return Of(view, RestoreGrant.User, run is { NeedsJob: true }, () => run!.JobRules);
    }

    static OptionalUser Of(ClusterView view, string name, bool isWanted, Func<string> moreRules)
    {
        var password = Credentials.InUse(view.Observation.CredentialsSecret, name);
        var users = Credentials.Optional(name, password).Select(user => user with { Rules = user.Rules + moreRules() });
        return isWanted ? new([.. users], [], name) : Leaving(view, name, password);
    }

    /// <summary>
    /// Servers are asked for their users while the password is there, so it stays until all have lost the user. A pod
    /// that is still starting has a file with it. So has, for a minute, a container that restarts in place: it loses
    /// the user wherever servers are asked for their users anyway.
    /// </summary>
    static OptionalUser Leaving(ClusterView view, string name, string? password)
    {
        var isLeft = password is not null && (view.Unreachable.Count > 0 || view.Observation.Pods.Any(MayHaveUser));
        return new([], isLeft || view.Observation.Pods.Any(HasUser) ? [name] : [], isLeft ? name : null);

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
