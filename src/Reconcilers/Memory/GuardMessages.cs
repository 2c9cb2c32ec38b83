using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>The memory guard's status messages about throttling, with advice on how to avoid it.</summary>
static class GuardMessages
{
    public static ThrottledShard ForThrottled(int shard, WriteBudget budget) => budget.Kind switch
    {
        BudgetKind.Buffer => new(
            shard,
            ThrottleCause.Buffer,
            $"writes to shard {shard} are throttled, so that the replication buffer of {budget.Server.Pod} does not "
            + "overflow: raise spec.resources.limits.memory, or client-output-buffer-limit in spec.config"),
        BudgetKind.AofBuffer => new(
            shard,
            ThrottleCause.Buffer,
            $"writes to shard {shard} are throttled, so that {budget.Server.Pod} stays within its memory while writes "
            + "wait for its disk: use faster volumes, or raise spec.resources.limits.memory"),
        BudgetKind.Growth => new(
            shard,
            ThrottleCause.Growth,
            $"writes to shard {shard} are throttled, as fragmentation or socket buffers fill the memory of "
            + $"{budget.Server.Pod} faster than it can be freed: wait, or lower spec.maxMemoryPercent"),
        _ => new(
            shard,
            ThrottleCause.Fork,
            $"writes to shard {shard} are throttled, so that {budget.Server.Pod} stays within its memory while it "
            + $"forks: {Advice(budget.Server)}"),
    };

    public static ThrottledShard ForAborted(int shard, MemoryTracker server) => new(
        shard,
        ThrottleCause.CopyAborted,
        $"{server.Pod} aborted a copy of its keys, as even throttled writes would have exhausted its memory: "
        + Advice(server));

    public static ThrottledShard ForStopped(int shard, MemoryTracker server) => new(
        shard,
        ThrottleCause.Stopped,
        $"writes to shard {shard} waited longer than 0.5 s for a fork of {server.Pod} that could not be aborted, "
        + $"as shorter pauses would have exhausted its memory: {Advice(server)}");

    public static ThrottledShard ForDelayed(int shard, MemoryTracker master, TimeSpan delay) => new(
        shard,
        ThrottleCause.CopiesDelayed,
        $"{master.Pod} waits {delay.TotalSeconds} s before it copies its keys to a replica again, as copies keep "
        + $"failing under writes. Unless the replica's log has another cause, {Advice(master)}");

    /// <summary>Returns advice: the memory limit that avoids throttling when the current maxmemory is full.</summary>
    static string Advice(MemoryTracker server)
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
