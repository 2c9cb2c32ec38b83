using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces an empty server that cannot become a replica because it lacks a module, once the spec lists that module
/// again. The rolling update would otherwise wait for this replica forever.
/// </summary>
public static class ReplacePodsWithoutModules
{
    public static RuleResult Plan(ClusterView view)
    {
        var modules = ModuleState.Of(view);
        var due =
            from member in modules.Files.Count == 0 ? [] : view.Members
            where member is { Pod.IsTerminating: false, Server: { Slots.IsEmpty: true, HoldsKeys: false } }
            where view.LeaderOf(member.Shard) is { } master
                && PodModules.FindMissing(view, master, member) is { } file
                && modules.IsWanted(file)
            let rollout = RolloutState.Of(view).Find(member.Shard)
            where rollout?.Outdated.Contains(member.Pod) == true
            select (Shard: rollout, member.Pod);
        return due.FirstOrDefault() is ({ } shard, var pod)
            ? RolloutSteps.UpdateBroken(view, shard, [pod])
            : RuleResult.Nothing;
    }
}
