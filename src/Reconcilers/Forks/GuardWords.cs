using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Forks;

/// <summary>What the guard of forks tells people: what it does, and how they can spare themselves that.</summary>
static class GuardWords
{
    public const string CopyGivenUp = "CopyGivenUp";

    public static SlowedShard OfSlowed(int shard, Budget budget) => budget.Kind == BudgetKind.Buffer
        ? new(
            shard,
            "BufferNearlyFull",
            $"writes to shard {shard} are slowed, so that the replication buffer of {budget.Server.Pod} does not "
            + "overflow: raise spec.resources.limits.memory, or client-output-buffer-limit in spec.config",
            DelaysCopies: false)
        : new(
            shard,
            "ForkNeedsRoom",
            $"writes to shard {shard} are slowed, so that {budget.Server.Pod} stays within its memory while it forks: "
            + Remedy(budget.Server),
            DelaysCopies: false);

    public static string OfGivenUp(Budget budget) =>
        $"{budget.Server.Pod} gave up a copy of its keys, as even slowed writes would have exhausted its memory: "
        + Remedy(budget.Server);

    public static SlowedShard OfDelayed(int shard, ServerTrack master, long? bufferLimit, TimeSpan delay)
    {
        var buffer = bufferLimit is { } bytes ? $", or its replication buffer of {ByteText.Of(bytes)} overflows" : "";
        return new(
            shard,
            CopyGivenUp,
            $"{master.Pod} waits {delay.TotalSeconds} s before it copies its keys to a replica again, as copies keep "
            + $"failing under writes. Its memory runs out{buffer}, or the replica's log has the cause: {Remedy(master)}",
            DelaysCopies: true);
    }

    static string Remedy(ServerTrack server)
    {
        var resident = Math.Max(server.Info.ResidentMemory, server.Info.MaxMemory);
        return server.Limit is { } limit
            ? $"give the same keys a memory limit of {ByteText.Of(new ForkMemory(resident, limit).LimitForFullSpeed)} "
                + $"instead of {ByteText.Of(limit)}, by spec.resources.limits.memory and a lower spec.maxMemoryPercent"
            : "raise client-output-buffer-limit for replicas in spec.config";
    }
}
