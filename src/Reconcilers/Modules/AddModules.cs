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
                     where modules.IsWanted(file) && modules.Having(file).Count == view.Members.Count
                     where view.Members.Any(member => IsClosed(view, member, file))
                     select file;
        if (string.Join(", ", closed) is not { Length: > 0 } files)
        {
            return RuleResult.Of(FindComplaints(view));
        }

        // A container that restarted with the old ACL file would deny the commands again.
        var isOpening = modules.Files.All(file => modules.Stages[file] == ModuleStage.Open);
        var message = $"clients get the commands of {files} as soon as every pod has answered with the module";
        return new RuleResult(
            [.. CredentialFiles.Refresh(view, isOpening ? view.Observation.Pods : [])],
            [new Wait("AddingModule", message, TimeSpan.FromSeconds(1)) { IsLocal = true, HoldsReady = true }],
            FindComplaints(view));
    }

    static bool IsClosed(ClusterView view, Member member, string file) =>
        ClosedModules.On(view, member).Contains(file)
        || member.Server.Users?.Any(user => user.Name == AclUser.Default && ClosedModules.For(user).Contains(file))
            == true;

    static List<Refusal> FindComplaints(ClusterView view)
    {
        var complaints = from pod in view.Observation.Pods
                         where pod is { Server: null, IsTerminating: false, IsAtGate: false, IsLoading: false }
                         let complaint = ReleasedWords.ModuleComplaintOf(pod)
                         where complaint is not null
                         select $"spec.modules: {pod.Name} does not start: {complaint}";
        return [.. complaints.Take(1).Select(message => new Refusal("BadModule", message))];
    }
}
