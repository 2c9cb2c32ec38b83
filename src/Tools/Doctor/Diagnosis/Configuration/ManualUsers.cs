using System.Text;
using Slotwise.Reconcilers.Users;
using Slotwise.Tools.Traffic;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>
/// Finds the ACL users that were created or changed by hand. The operator leaves them alone, and servers start from an
/// ACL file without them.
/// </summary>
static class ManualUsers
{
    /// <param name="view">The cluster, with the spec whose users will exist after a restart.</param>
    /// <param name="facts">The servers' answers, by pod.</param>
    public static IEnumerable<ManualChange> Find(ClusterView view, IReadOnlyDictionary<string, ServerFacts> facts)
    {
        var known = KnownNames(view);
        var isDefaultManaged = UserState.Of(view).IsManaged;
        return
            from server in facts.OrderBy(server => server.Key, StringComparer.Ordinal)
            from user in server.Value.Users ?? []
            where user.Name == AclUser.Default ? !isDefaultManaged && IsRestricted(user) : !known.Contains(user.Name)
            group server.Key by user.Name into pods
            select Describe(pods.Key, [.. pods]);
    }

    /// <summary>The ACL users that the operator has created, is about to create, or is deleting.</summary>
    static List<string> KnownNames(ClusterView view)
    {
        var stored = ClientUsers.Read(view.Observation.CredentialsSecret) ?? ClientUsers.Unrestricted;
        return
        [
            .. SystemLogin.Users,
            .. view.Spec.Users.Select(user => user.Name),
            .. stored.Users.Select(user => user.Name),
            .. stored.OldLogins.Select(login => login.User),
        ];
    }

    /// <summary>
    /// Whether the ACL user needs a password, is disabled or lacks some permission. Additional rule tokens are ignored,
    /// as they differ between server versions.
    /// </summary>
    static bool IsRestricted(AclUser user) => user.Login != AclUser.NoPassword
        || user.DenyRules.Length > 0
        || user.RuleTokens.Contains("off")
        || AclUser.AllRules.Split(' ').Except(user.RuleTokens).Any();

    static ManualChange Describe(string user, List<string> pods) => user == AclUser.Default
        ? new(
            $"the user default was restricted by hand on {Names(pods)}, and a restart admits every client again",
            "set spec.auth for a password, and spec.deniedCommands to deny commands",
            pods)
        : new(
            $"user {KeyName.Of(Encoding.UTF8.GetBytes(user))} was created by hand on {Names(pods)}: "
            + "a restart deletes it, and new pods lack it",
            "add it to spec.users, or remove it with ACL DELUSER",
            pods);
}
