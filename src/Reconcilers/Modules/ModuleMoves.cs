using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Modules;

/// <summary>What modules mean for slots that move.</summary>
public static class ModuleMoves
{
    /// <summary>
    /// Valkey refuses its own migration unless every module has opted in (valkey #2593). Even then it would replay the
    /// module's commands as the replication user, who may call only those that the module has put into @write.
    /// </summary>
    public static SlotMoveMethod MethodOf(Member member) =>
        member.Server.MoveMethod == SlotMoveMethod.ValkeyJob && PodModules.Of(member).Loaded.Count > 0
            ? SlotMoveMethod.SetSlot
            : member.Server.SafeMoveMethod;

    /// <summary>Kept volumes bring keys of a module before every server has that module.</summary>
    public static Wait? FindLack(ClusterView view, Member source, Member target) => (
        from file in PodModules.Of(source).Loaded
        where ModuleState.Of(view).Stages[file] != ModuleStage.Leaving
        from member in view.MembersOf(target.Shard)
        where !PodModules.Of(member).Loaded.Contains(file)
        let message = $"no slot moves to {target} before {member} has {file}: keep that module in spec.modules"
        select new Wait("AddingModule", message, view.GossipInterval)).FirstOrDefault();

    /// <summary>
    /// Keys that move one by one leave their indexes behind, and searches would miss them (RediSearch #5811). Only the
    /// migration of Redis 8.4 and later carries the definitions.
    /// </summary>
    public static Refusal? Refuse(Member source, Member target, SlotMoveMethod method) =>
        target.Server.Info.SearchIndexes < source.Server.Info.SearchIndexes
            ? ExplainMissingIndex(source, target, method)
            : null;

    /// <summary>Null where the target needs no index before the move.</summary>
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
