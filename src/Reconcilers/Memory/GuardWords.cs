using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>The memory guard's status messages about throttling, with advice on how to avoid it.</summary>
static class GuardWords
{
    public static SlowedShard OfSlowed(int shard, Budget budget) => budget.Kind switch
    {
        BudgetKind.Buffer => new(
            shard,
            SlowCause.Buffer,
            $"writes to shard {shard} are throttled, so that the replication buffer of {budget.Server.Pod} does not "
            + "overflow: raise spec.resources.limits.memory, or client-output-buffer-limit in spec.config"),
        BudgetKind.AofBuffer => new(
            shard,
            SlowCause.Buffer,
            $"writes to shard {shard} are throttled, so that {budget.Server.Pod} stays within its memory while writes "
            + "wait for its disk: use faster volumes, or raise spec.resources.limits.memory"),
        BudgetKind.Growth => new(
            shard,
            SlowCause.Growth,
            $"writes to shard {shard} are throttled, as fragmentation or socket buffers fill the memory of "
            + $"{budget.Server.Pod} faster than it can be freed: wait, or lower spec.maxMemoryPercent"),
        _ => new(
            shard,
            SlowCause.Fork,
            $"writes to shard {shard} are throttled, so that {budget.Server.Pod} stays within its memory while it "
            + $"forks: {Remedy(budget.Server)}"),
    };

    public static SlowedShard OfGivenUp(int shard, ServerTrack server) => new(
        shard,
        SlowCause.CopyGivenUp,
        $"{server.Pod} aborted a copy of its keys, as even throttled writes would have exhausted its memory: "
        + Remedy(server));

    public static SlowedShard OfStopped(int shard, ServerTrack server) => new(
        shard,
        SlowCause.Stopped,
        $"writes to shard {shard} waited longer than 0.5 s for a fork of {server.Pod} that could not be aborted, "
        + $"as shorter pauses would have exhausted its memory: {Remedy(server)}");

    public static SlowedShard OfDelayed(int shard, ServerTrack master, TimeSpan delay) => new(
        shard,
        SlowCause.CopiesDelayed,
        $"{master.Pod} waits {delay.TotalSeconds} s before it copies its keys to a replica again, as copies keep "
        + $"failing under writes. Unless the replica's log has another cause, {Remedy(master)}");

    /// <summary>Returns advice: the memory limit that avoids throttling when the current maxmemory is full.</summary>
    static string Remedy(ServerTrack server)
    {
        var info = server.Info;
        var full = info.ResidentMemory + Math.Max(0, info.MaxMemory - info.UsedMemory);
        if (server.Limit is not { } present || new ContainerMemory(full, present) is not { IsTight: true } memory)
        {
            return "raise client-output-buffer-limit for replicas in spec.config";
        }

        var limit = memory.LimitForFullSpeed;
        var percent = info.MaxMemory > 0 ? $" and spec.maxMemoryPercent to {(info.MaxMemory * 100 / limit) + 1}" : "";
        return $"for full speed, set spec.resources.limits.memory to {limit >> 20}Mi{percent}";
    }
}
