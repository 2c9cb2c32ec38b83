using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// Reports why clients cannot use a requested module yet. The rolling update loads it, <see cref="ModuleState"/> marks
/// it as open, and <see cref="ManageUsers"/> grants its commands to clients.
/// </summary>
public static class AddModules
{
    public static RuleResult Plan(ClusterView view)
    {
        var modules = ModuleState.Of(view);
        var closed = from file in modules.Files
                     where modules.IsWanted(file) && modules.MembersWith(file).Count == view.Members.Count
                     where view.Members.Any(member => IsDenied(view, member, file))
                     select file;
        if (string.Join(", ", closed) is not { Length: > 0 } files)
        {
            return RuleResult.Of(FindLoadErrors(view));
        }

        // Once all modules are enabled, refresh the mounted ACL files: a container that restarted with the old file
        // would deny the modules' commands again.
        var isOpening = modules.Files.All(file => modules.Stages[file] == ModuleStage.Open);
        var message = $"clients get the commands of {files} as soon as every pod has answered with the module";
        return new RuleResult(
            [.. CredentialFiles.Refresh(view, isOpening ? view.Observation.Pods : [])],
            [new Wait("AddingModule", message, TimeSpan.FromSeconds(1)) { IsLocal = true, BlocksReady = true }],
            FindLoadErrors(view));
    }

    static bool IsDenied(ClusterView view, Member member, string file) =>
        DeniedModules.OnServer(view, member).Contains(file)
        || member.Server.Users?.Any(user => user.Name == AclUser.Default && DeniedModules.ForUser(user).Contains(file))
            == true;

    static List<Refusal> FindLoadErrors(ClusterView view)
    {
        var errors = from pod in view.Observation.Pods
                     where pod is { Server: null, IsTerminating: false, IsAtGate: false, IsLoading: false }
                     let error = StablePhrases.ModuleErrorOf(pod)
                     where error is not null
                     select $"spec.modules: {pod.Name} does not start: {error}";
        return [.. errors.Take(1).Select(message => new Refusal("BadModule", message))];
    }
}
