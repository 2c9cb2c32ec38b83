using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>Decides when a master's maxmemory is lowered, and when it is raised again.</summary>
public sealed class MaxMemoryControl
{
    /// <summary>
    /// maxmemory is lowered in steps of 1/64 of its configured value, as the server logs a warning per decrease.
    /// </summary>
    const int Steps = 64;

    /// <summary>
    /// The delay before raising maxmemory: after evictions, INFO understates the memory use until the server's next
    /// sample.
    /// </summary>
    static readonly TimeSpan RaiseAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long maxmemory takes to fall through its full range when there are no writes. The fall is gradual because
    /// evicted keys do not come back, so a short peak must not empty a cache.
    /// </summary>
    static readonly TimeSpan SlowestFall = TimeSpan.FromSeconds(16);

    /// <summary>
    /// How much faster maxmemory may be lowered under write load, in bytes per byte written, as writes allocate new
    /// pages.
    /// </summary>
    const int FallPerWrittenByte = 32;

    TimeSpan _neededAt;

    /// <summary>
    /// When maxmemory was last lowered, or last found not to need lowering. The time since then limits the size of the
    /// next decrease.
    /// </summary>
    TimeSpan? _fallFrom;

    /// <summary>Whether the guard keeps the master's maxmemory below the configured value.</summary>
    public bool IsLowered { get; private set; }

    /// <summary>
    /// Returns the master's current maxmemory. If that is 0 (unlimited), returns the maxmemory on which the memory
    /// thresholds are based.
    /// </summary>
    public static long CurrentOf(RedisInfo master, MemoryLevels levels) =>
        master.MaxMemory > 0 ? master.MaxMemory : levels.MaxMemory;

    /// <summary>Returns the maxmemory to set on the master; null to leave it unchanged.</summary>
    /// <param name="allowed">The highest maxmemory that every server of the shard can afford.</param>
    /// <param name="isUnderPressure">Whether a server is above the threshold for lowering maxmemory.</param>
    public long? Advance(MemoryTracker master, MemoryLevels levels, long allowed, bool isUnderPressure)
    {
        var (info, now) = (master.Info, master.AnsweredAt!.Value);
        var step = Math.Max(1, levels.MaxMemory / Steps);
        var present = CurrentOf(info, levels);

        // Leave some memory for keys, or a cache would refuse writes even after evicting everything.
        var least = info.UsedMemory - info.KeyMemory - master.Use.WriteBuffers + (2 * step);
        var wanted = InSteps(Math.Max(allowed, least));
        _neededAt = wanted <= present ? now : _neededAt;

        // A lower maxmemory that the memory guard did not set is a spec change being rolled out, so do not undo it.
        IsLowered = wanted < levels.MaxMemory || ((IsLowered || isUnderPressure) && present < levels.MaxMemory);
        if (!IsLowered || wanted >= present)
        {
            _fallFrom = now;
            return IsLowered && now - _neededAt >= RaiseAfter ? wanted : null;
        }

        var fallRate = (levels.MaxMemory / SlowestFall.TotalSeconds) + (FallPerWrittenByte * master.ByteRate);
        var next = Math.Max(wanted, InSteps(present - (long)(fallRate * (now - (_fallFrom ??= now)).TotalSeconds)));
        _fallFrom = next < present ? now : _fallFrom;
        return next < present ? next : null;

        long InSteps(long bytes) => levels.MaxMemory - (Math.Max(0, levels.MaxMemory - bytes) / step * step);
    }
}
