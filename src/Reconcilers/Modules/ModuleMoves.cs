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
