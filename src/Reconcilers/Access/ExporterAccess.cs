using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// The user of the exporters. It comes with <c>spec.metrics</c> and goes after the last exporter, which could not start
/// again without its password. It does not depend on whether the operator looks after the users of clients.
/// </summary>
/// <param name="Users">The user, where servers should have it and its password was generated.</param>
/// <param name="Surplus">Its name, where servers should not have it any more.</param>
/// <param name="NeedsPassword">Whether the Secret should have its password.</param>
public sealed record ExporterAccess(IReadOnlyList<AclUser> Users, IReadOnlyList<string> Surplus, bool NeedsPassword)
{
    public static ExporterAccess Of(ClusterView view)
    {
        var password = Credentials.Read(view.Observation.CredentialsSecret, Credentials.ExporterPasswordKey);
        if (HasExporters(view))
        {
            return new(Credentials.ExporterUsers(password), [], NeedsPassword: true);
        }

        // Servers are asked for their users while the password is there, so it stays until all have lost the user. The
        // last pod of the update is still starting by then, from a file that has it.
        var isLeft = password is not null && (view.Unreachable.Count > 0 || view.Observation.Pods.Any(MayHaveUser));
        return new([], isLeft ? [Credentials.ExporterUser] : [], isLeft);
    }

    static bool MayHaveUser(PodObservation pod) =>
        pod.Server is null || pod.Server.Users?.Any(user => user.Name == Credentials.ExporterUser) == true;

    static bool HasExporters(ClusterView view) =>
        view.Spec.Metrics is { Enabled: true }
        || view.Observation.Pods.Any(pod => ExporterSidecar.IsIn(pod.Pod.Metadata))
        || view.Observation.Objects.StatefulSets.Any(set =>
            view.IsOurs(set) && ExporterSidecar.IsIn(set.Spec?.Template.Metadata));
}
