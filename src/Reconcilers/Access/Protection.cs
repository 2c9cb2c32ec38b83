using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Access;

/// <summary>What keeps strangers out of a cluster that they can reach.</summary>
public static class Protection
{
    /// <summary>Whether the spec asks clients for neither a password nor a certificate.</summary>
    public static bool IsMissing(RedisClusterSpec spec) => spec.Auth is not { Enabled: true }
        && spec.Tls is not { Mode: TlsMode.Required, ClientCertificates: ClientCertificates.Required };

    /// <summary>
    /// Why a cluster is not opened yet: a password or TLS that the spec demands is not in force. Null if all is, and
    /// for a cluster that is open already, whose clients change over like those inside.
    /// </summary>
    public static string? FindPending(ClusterView view)
    {
        if (view.Observation.Published is not null)
        {
            return null;
        }

        if (view.Spec.Tls is { Mode: TlsMode.Required } && TlsState.Of(view).NextConfig()?.Settings is null)
        {
            return "not every server encrypts yet: see the condition Encrypted";
        }

        var access = UserState.Of(view);
        var user = access.Users.FirstOrDefault(user => user.Name == AclUser.Default);
        return view.Spec.Auth is not { Enabled: true } ? null
            : user is { Login: AclUser.NoPassword } && access.OldLoginOf(AclUser.Default) is { } old
                ? $"clients are served without a password until {access.EndOf(old):yyyy-MM-dd HH:mm} UTC: "
                    + "set spec.auth.gracePeriod to 0s once those inside have it"
            : user is null or { Login: AclUser.NoPassword } || access.Lacking(user).Count > 0
                ? "not every server demands the password yet: see the condition PasswordRequired"
            : view.Observation.Pods.FirstOrDefault(MayRunUnseen) is { } silent
                ? $"{silent.Name} does not answer, and may not demand the password: if that lasts, mend it"
            : null;
    }

    /// <summary>A kubelet reports a start seconds late, so only a pod that cannot start has no server.</summary>
    static bool MayRunUnseen(PodObservation pod) =>
        pod is { Server: null } and not { NeverStarted: true, StartProblem: not null };
}
