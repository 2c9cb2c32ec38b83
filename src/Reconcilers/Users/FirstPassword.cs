using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Delays a cluster's first password until the ACL file in every pod requires it. Otherwise a container that restarts
/// in place would admit everybody again. All servers switch together, so that clients see a single change.
/// </summary>
public static class FirstPassword
{
    static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (Held(view) is not [_, ..] held)
        {
            return RuleResult.Nothing;
        }

        var late = held.FirstOrDefault(pod => !FileArrival.HaveArrived(view, pod)) ?? held[0];
        var message = $"servers require the password once all pods have it in their files, and {late.Name} does not "
            + "yet: that takes seconds, or two minutes with an unresponsive server or the scripts of earlier releases";
        var wait = new Wait("AwaitingFiles", message, Soon) { IsLocal = true };
        return new([.. IsInSecret(view) ? CredentialFiles.Refresh(view, held) : []], [wait], []);
    }

    /// <summary>Whether the user is <c>default</c>, and must not be given its password on this server yet.</summary>
    public static bool Holds(ClusterView view, AclUser user, ServerReference server) =>
        user.Name == AclUser.Default && Held(view).Any(pod => pod.Uid == server.PodUid);

    static IReadOnlyList<PodObservation> Held(ClusterView view) => view.GetOrDerive(nameof(FirstPassword), FindHeld);

    static IReadOnlyList<PodObservation> FindHeld(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0 || IsOpen(UserState.Of(view).Users) != false)
        {
            return [];
        }

        var open = view.Observation.Pods.Where(pod => IsOpen(pod.Server?.Users) == true).ToList();
        if (view.Members.Any(member => IsOpen(member.Server.Users) == false))
        {
            // Other servers require the password, so this one was opened manually. Its files would never be confirmed.
            open.RemoveAll(pod => FileArrival.ReportOf(pod) is null && FileArrival.AskedAt(view, pod) is null);
        }
        else if (open.Count > 0)
        {
            open.AddRange(view.Observation.Pods.Where(pod => MayStartOpen(view, pod)));
        }

        return IsInSecret(view) && open.TrueForAll(pod => FileArrival.HaveArrived(view, pod)) ? [] : open;
    }

    /// <summary>
    /// Whether a restarting or loading server may come up without a password. Lost nodes are ignored.
    /// </summary>
    static bool MayStartOpen(ClusterView view, PodObservation pod) =>
        pod is { Server: null, IsTerminating: false, NeverStarted: false }
        && view.Observation.FindNode(pod.NodeName) is { IsReady: true };

    static bool IsInSecret(ClusterView view) =>
        IsOpen(ClientUsers.Read(view.Observation.CredentialsSecret)?.Users) == false;

    /// <summary>Whether clients need no password; null if that is unknown.</summary>
    static bool? IsOpen(IReadOnlyList<AclUser>? users) =>
        users?.FirstOrDefault(user => user.Name == AclUser.Default) is { } user
            ? user.Login == AclUser.NoPassword
            : null;
}
