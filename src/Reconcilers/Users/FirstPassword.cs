using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Delays a cluster's first password until the ACL file in every pod requires it. Otherwise a container that restarts
/// in place would admit everybody again. All servers switch together, so that clients see a single change.
/// </summary>
public static class FirstPassword
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (DelayedPods(view) is not [_, ..] delayed)
        {
            return RuleResult.Nothing;
        }

        var late = delayed.FirstOrDefault(pod => !CredentialsSync.IsSynced(view, pod)) ?? delayed[0];
        var message = $"servers require the password once all pods have it in their files, and {late.Name} does not "
            + "yet: that takes seconds, or two minutes with an unresponsive server";
        var wait = new Wait("AwaitingFiles", message, PollInterval) { IsLocal = true };
        return new([.. IsInSecret(view) ? CredentialFiles.Refresh(view, delayed) : []], [wait], []);
    }

    /// <summary>
    /// Whether to withhold the first password of <c>default</c> from this server until the pods' ACL files have it.
    /// </summary>
    public static bool IsDelayed(ClusterView view, AclUser user, ServerReference server) =>
        user.Name == AclUser.Default && DelayedPods(view).Any(pod => pod.Uid == server.PodUid);

    static IReadOnlyList<PodObservation> DelayedPods(ClusterView view) =>
        view.GetOrCompute(nameof(FirstPassword), FindDelayedPods);

    static IReadOnlyList<PodObservation> FindDelayedPods(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0 || NeedsNoPassword(UserState.Of(view).Users) != false)
        {
            return [];
        }

        var open = view.Observation.Pods.Where(pod => NeedsNoPassword(pod.Server?.Users) == true).ToList();
        if (view.Members.Any(member => NeedsNoPassword(member.Server.Users) == false))
        {
            // Other servers require the password, so on these pods someone removed it by hand. Restore it at once if a
            // pod neither reports its file version nor was asked to refresh its files: that wait would never end.
            open.RemoveAll(pod =>
                CredentialsSync.ReportedStampOf(pod) is null && CredentialsSync.RequestedAt(view, pod) is null);
        }
        else if (open.Count > 0)
        {
            open.AddRange(view.Observation.Pods.Where(pod => MayStartWithoutPassword(view, pod)));
        }

        return IsInSecret(view) && open.TrueForAll(pod => CredentialsSync.IsSynced(view, pod)) ? [] : open;
    }

    /// <summary>
    /// Whether the pod's server is restarting or loading, and so may come up from an old ACL file that has no password.
    /// Pods on nodes that are not ready are ignored.
    /// </summary>
    static bool MayStartWithoutPassword(ClusterView view, PodObservation pod) =>
        pod is { Server: null, IsTerminating: false, NeverStarted: false }
        && view.Observation.FindNode(pod.NodeName) is { IsReady: true };

    static bool IsInSecret(ClusterView view) =>
        NeedsNoPassword(ClientUsers.Read(view.Observation.CredentialsSecret)?.Users) == false;

    /// <summary>Whether clients need no password; null if that is unknown.</summary>
    static bool? NeedsNoPassword(IReadOnlyList<AclUser>? users) =>
        users?.FirstOrDefault(user => user.Name == AclUser.Default) is { } user
            ? user.Login == AclUser.NoPassword
            : null;
}
