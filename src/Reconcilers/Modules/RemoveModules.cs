using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// Verifies that modules removed from the spec are unused. Until then <see cref="ModuleState"/> keeps them in the pod
/// template. No pod is replaced and no slot moves during the search, unless it has found a use.
/// </summary>
public static class RemoveModules
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static RuleResult Plan(ClusterView view)
    {
        var modules = ModuleState.Of(view);
        if (InvalidSpec.Of(view).Count > 0 || view.Observation.CredentialsSecret is null)
        {
            return RuleResult.Nothing;
        }

        if (view.Spec.ReplicasPerShard == 0 && modules.ToSearch.Count + modules.PodsWithLeftovers.Count > 0)
        {
            return RuleResult.Refuse(
                "ModuleNeedsReplica",
                $"spec.modules: servers keep {string.Join(", ", modules.Files.Where(f => !modules.IsWanted(f)))}, "
                + "because only a replica can show that the data loads without a module. "
                + "Set spec.replicasPerShard to 1, which can be undone afterwards, or revert the change");
        }

        if (modules.Search is not { IsDone: false } search)
        {
            var awaited =
                modules.AreRulesChanging ? "new rules of users come first" : "the next stage is being recorded";
            return modules.StillLoaded.Count == 0 ? RuleResult.Nothing : RuleResult.Of(WaitFor(view, awaited));
        }

        if (FindBlocker(view) is { } reason)
        {
            var refresh = CredentialFiles.Refresh(view, modules.IsFinalSearch ? view.Observation.Pods : []);
            return new RuleResult([.. refresh], [WaitFor(view, reason) with { IsLocal = search.HasFound }], []);
        }

        var progress =
            $"{search.Master} of {Plural.Of(view.Masters.Count, "master has", "masters have")} been searched for keys";
        return new RuleResult([NewSearch(view, search)], search.HasFound ? [] : [WaitFor(view, progress)], []);
    }

    static string? FindBlocker(ClusterView view) =>
        !view.MastersAgree ? "the search for keys needs a master for every slot"
        : view.Masters.FirstOrDefault(master => master.Server.IsMovingSlots) is { } moving ? $"{moving} moves slots"
        : ModuleState.Of(view).IsFinalSearch
            ? view.Observation.Pods.Select(pod => WhyStillAllowed(view, pod)).FirstOrDefault(why => why is not null)
        : null;

    /// <summary>Returns why a client could still create a module key on this pod, now or after a restart.</summary>
    static string? WhyStillAllowed(ClusterView view, PodObservation pod)
    {
        if (!CredentialsSync.IsSynced(view, pod))
        {
            return $"{pod.Name} has not got the file that disables the commands";
        }

        if (view.Members.FirstOrDefault(member => member.Pod == pod) is not { Server.Users: { } users } member)
        {
            return pod.IsRunning ? $"{pod.Name} does not list its users" : null;
        }

        return users.FirstOrDefault(user => !DeniedModules.Match(user, DeniedModules.OnServer(view, member)))
            is { } open
            ? $"user {open} of {member} may still call the commands; delete that user if the spec does not have it"
            : null;
    }

    /// <summary>
    /// Creates the step that searches for uses of the removed modules. The first search, before their commands are
    /// denied, skips the users in the ACL file, which will match the spec shortly.
    /// </summary>
    static SearchModuleUsage NewSearch(ClusterView view, SearchProgress from)
    {
        var (modules, secret) = (ModuleState.Of(view), view.Observation.CredentialsSecret!);
        var isFileStuck = NewRules.Of(view).Any(rules => !rules.IsDue || rules.Refuse(view) is not null);
        var inFile = modules.IsFinalSearch || isFileStuck ? ClientUsers.Read(secret)?.Users : null;
        var masters = view.Masters.Select(master => (master.Reference, master.Server.Info.RunId));
        return new SearchModuleUsage(modules.ToSearch, [.. masters], from, ObjectReference.Of(secret))
        {
            Users = [.. view.Spec.Users.Select(user => new AclUser(user.Name, "", user.Rules)), .. inFile ?? []],
            Directives = [.. view.Spec.Config.Keys],
            RemainingTypes = [.. view.Spec.Modules?.Load.SelectMany(module => module.DataTypes) ?? []],
        };
    }

    static Wait WaitFor(ClusterView view, string reason) =>
        new(
            "RemovingModule",
            $"servers still keep {string.Join(", ", ModuleState.Of(view).StillLoaded)}: {reason}",
            PollInterval)
        {
            BlocksReady = true,
        };
}
