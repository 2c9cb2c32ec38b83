using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Modules;

/// <summary>The restrictions that modules put on slot migration.</summary>
public static class ModuleMoves
{
    /// <summary>
    /// Chooses the migration method. Valkey refuses its native one unless all modules opt in (valkey #2593). Even then
    /// it would replay module commands as the replication user, who may only call those in @write.
    /// </summary>
    public static SlotMoveMethod MethodOf(Member member) =>
        member.Server.MoveMethod == SlotMoveMethod.ValkeyJob && PodModules.Of(member).Loaded.Count > 0
            ? SlotMoveMethod.SetSlot
            : member.Server.SafeMoveMethod;

    /// <summary>
    /// Waits while the target shard lacks a module of the source. Retained volumes can bring a module's keys before
    /// every server has the module.
    /// </summary>
    public static Wait? AwaitMissingModule(ClusterView view, Member source, Member target) => (
        from file in PodModules.Of(source).Loaded
        where ModuleState.Of(view).Stages[file] != ModuleStage.Leaving
        from member in view.MembersOf(target.Shard)
        where !PodModules.Of(member).Loaded.Contains(file)
        let message = $"no slot moves to {target} before {member} has {file}: keep that module in spec.modules"
        select new Wait("AddingModule", message, view.GossipInterval)).FirstOrDefault();

    /// <summary>
    /// Refuses a move if the target lacks search indexes. Key-by-key migration leaves indexes behind, so searches would
    /// miss the keys (RediSearch #5811). Only the migration of Redis 8.4 and later copies index definitions.
    /// </summary>
    public static Refusal? Refuse(Member source, Member target, SlotMoveMethod method) =>
        target.Server.Info.SearchIndexes < source.Server.Info.SearchIndexes
            ? ExplainMissingIndex(source, target, method)
            : null;

    /// <summary>
    /// Returns why slots cannot move to a target that lacks a search index; null if the source has no index, or the
    /// migration copies it.
    /// </summary>
    public static Refusal? ExplainMissingIndex(Member source, Member target, SlotMoveMethod method)
    {
        if (method == SlotMoveMethod.RedisTask || source.Server.Info.SearchIndexes == 0)
        {
            return null;
        }

        var remedy = source.Server.Info.IsValkey
            ? "give Search the argument --use-coordinator in spec.modules"
            : target.Server.SafeMoveMethod != target.Server.MoveMethod
                ? "remove recovery.nodeLoss and config.min-replicas-to-write until the slots have moved"
            : "set spec.image to Redis 8.4 or later, which moves indexes while no slot is open";
        return new Refusal(
            "WouldLoseIndexes",
            $"no slot moves to {target}: it lacks search indexes, so searches would miss the moved keys. "
            + $"Create the indexes there with FT.CREATE, or {remedy}");
    }
}
