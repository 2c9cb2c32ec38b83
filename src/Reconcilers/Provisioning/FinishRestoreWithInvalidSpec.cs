using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Lets a RedisRestore finish while the cluster's spec is invalid, so that a typo does not keep clients locked out. The
/// rules that normally update the credentials Secret and the ACL users do not run then, so this one does their work,
/// with the users and certificates already in the Secret.
/// </summary>
public static class FinishRestoreWithInvalidSpec
{
    public static RuleResult Plan(ClusterView view)
    {
        if (view.Observation.CredentialsSecret is not { } secret
            || ClientUsers.Read(secret) is not { Writes: { } record } stored
            || (record is { Restore: null, StartsUnreadable: false }
                && FindServers(view, ReadOnlyAcl.DeniesReads) is []))
        {
            return RuleResult.Nothing;
        }

        var next = WriteState.Of(view).AdvanceRestoreOnly();
        List<IStep> steps = next == record ? [] : [Store(view, secret, stored with { Writes = next })];
        steps.AddRange(CorrectUsers(view, secret, stored));
        steps.AddRange(CredentialFiles.Refresh(view, view.Members.Select(member => member.Pod)));
        return RuleResult.Of(steps);
    }

    static ApplyCredentials Store(ClusterView view, V1Secret secret, ClientUsers clients)
    {
        // The invalid spec may omit storage that the servers use. Assume storage: the ACL file built for that case lets
        // servers load an AOF, and also works for servers without one.
        var spec = view.Spec with { Storage = new() { Size = "1Gi" } };
        var cluster = view.Observation.Cluster with { Spec = spec };
        return new(cluster, HasServers: true, clients, NeedsClientPassword: false, TlsFiles.Of(secret))
        {
            Users = [.. SystemLogin.ReadAll(secret).Select(login => login.User)],
            ObservedVersion = secret.Metadata.ResourceVersion,
        };
    }

    static IStep[] CorrectUsers(ClusterView view, V1Secret secret, ClientUsers stored)
    {
        var access = UserState.Of(view);
        var job = OptionalUser.OfRestoreInPlace(view);
        List<UserChange> changes =
        [
            .. from user in stored.Users
               let unfit = FindServers(
                   view, one => one.Name == user.Name && !ReadOnlyAcl.Matches(one, stored.Writes!, stored.Modules))
               where unfit.Count > 0
               select new UserChange(user, unfit),
            .. from user in job.Users
               let lacking = access.ServersLacking(user)
               where lacking.Count > 0
               select new UserChange(user, lacking),
        ];
        var surplus = FindServers(view, user => job.Surplus.Contains(user.Name));
        var step = new SetUsers(changes, job.Surplus, surplus, ObjectReference.Of(secret), access.Reported)
        {
            Denied = DeniedModules.Of(view),
        };
        return changes is [] && surplus is [] ? [] : [step];
    }

    static List<ServerReference> FindServers(ClusterView view, Func<AclUser, bool> hasUser) =>
        [.. view.Members.Where(one => one.Server.Users?.Any(hasUser) == true).Select(one => one.Reference)];
}
