using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Gives every running server the ACL users of the spec, with their passwords and rules, and deletes those that were
/// removed from the spec. No connection is closed, except those of a deleted user.
/// </summary>
public static class ManageUsers
{
    public static RuleResult Plan(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        // Setting a user may record on the credentials Secret how servers report its rules, so nothing is planned
        // without that Secret. If it is missing, this reconcile creates it.
        var access = UserState.Of(view);
        if (view.Observation.CredentialsSecret is not { } secret)
        {
            return RuleResult.Of(access.Problems);
        }

        var steps = new List<IStep>();
        List<UserChange> changes =
        [
            .. from wanted in access.Users
               let user = access.ApplicableNow(wanted)
               where user is not null && access.IsRecorded(user)
               let lacking = access.ServersLacking(user, wanted)
                   .Where(server => !FirstPassword.IsDelayed(view, user, server))
                   .ToList()
               where lacking.Count > 0
               select new UserChange(user, lacking),
        ];
        IReadOnlyList<ServerReference> surplus =
        [
            .. from member in view.Members
               where member.Server.Users?.Any(user => access.Surplus.Contains(user.Name)) == true
               select member.Reference,
        ];
        if (changes.Count > 0 || surplus.Count > 0)
        {
            steps.Add(new SetUsers(changes, access.Surplus, surplus, ObjectReference.Of(secret), access.Reported)
            {
                Denied = DeniedModules.Of(view),
            });
        }

        return new RuleResult(steps, [], access.Problems);
    }
}
