using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>Whether slots move in a job of the servers, or key by key with MIGRATE.</summary>
public static class MoveMethods
{
    /// <summary>One failure may be bad luck. After two in a row, MIGRATE is quicker than more pauses.</summary>
    const int MostFailures = 2;

    public static SlotMoveMethod Choose(ClusterView view, Member source, Member target)
    {
        var job = ModuleMoves.MethodOf(source);

        // Servers refuse every job while any of their slots is open.
        var isImpossible = job != ModuleMoves.MethodOf(target)
            || !source.Server.MarkedSlots.IsEmpty
            || !target.Server.MarkedSlots.IsEmpty;
        var isUnwise = BreaksJobs(source.Server)
            || BackOffFailedMoves.CountFailures(view, source) >= MostFailures
            || LacksRoomForJob(view, source, target, job);
        var isNeeded = ModuleMoves.Refuse(source, target, SlotMoveMethod.SetSlot) is not null;
        return isImpossible || (isUnwise && !isNeeded) ? SlotMoveMethod.SetSlot : job;
    }

    /// <summary>A job forks its source, and MIGRATE does not. Redis cancels its job when either side pauses.</summary>
    static bool LacksRoomForJob(ClusterView view, Member source, Member target, SlotMoveMethod job)
    {
        var forks = view.Observation.Memory;
        return ForkRoom.Of(source) is { CanFork: false }
            || forks.Of(source.Shard)?.Cause >= SlowCause.CopyGivenUp
            || (job == SlotMoveMethod.RedisTask && (forks.Of(source.Shard) ?? forks.Of(target.Shard)) is not null);
    }

    /// <summary>Such a source mixes its clients' writes into the copy of the slots (valkey #4104).</summary>
    static bool BreaksJobs(ServerObservation source) =>
        source.HasIoThreads && source.Info.ValkeyVersion is "9.0.5" or "9.1.0" or "9.1.1";
}
