using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>Chooses whether slots move in a server-side migration job, or key by key with MIGRATE.</summary>
public static class MoveMethods
{
    /// <summary>
    /// The consecutive job failures after which MIGRATE is faster than more retries. One may be transient.
    /// </summary>
    const int MaxFailures = 2;

    public static SlotMoveMethod Choose(ClusterView view, Member source, Member target)
    {
        var job = ModuleMoves.MethodOf(source);

        // Servers refuse a server-side migration job while any of their slots is MIGRATING or IMPORTING.
        var isImpossible = job != ModuleMoves.MethodOf(target)
            || MoveKills.FindKeyLimit(view, source, target) is not null
            || !source.Server.OpenSlots.IsEmpty
            || !target.Server.OpenSlots.IsEmpty;
        var isUnwise = KeyFit.HasJobSnapshotBug(source.Server)
            || BackOffFailedMoves.CountFailures(view, source) >= MaxFailures
            || LacksMemoryForJob(view, source, target, job);
        var isNeeded = ModuleMoves.Refuse(source, target, SlotMoveMethod.SetSlot) is not null
            || LargeKeyCheck.NeedsJob(view, source, target);
        return isImpossible || (isUnwise && !isNeeded) ? SlotMoveMethod.SetSlot : job;
    }

    /// <summary>
    /// Whether memory is too short for a server-side slot migration job, which forks the source. Redis also cancels
    /// such a job if either side's writes are paused for lack of memory.
    /// </summary>
    static bool LacksMemoryForJob(ClusterView view, Member source, Member target, SlotMoveMethod job)
    {
        var memory = view.Observation.Memory;
        return ForkHeadroom.Of(source) is { CanFork: false }
            || memory.Of(source.Shard)?.Cause >= ThrottleCause.CopyAborted
            || (job == SlotMoveMethod.RedisTask && (memory.Of(source.Shard) ?? memory.Of(target.Shard)) is not null);
    }
}
