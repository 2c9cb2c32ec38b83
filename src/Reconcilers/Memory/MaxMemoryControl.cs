using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>Decides when a master's maxmemory is lowered, and when it is raised again.</summary>
public sealed class MaxMemoryControl
{
    /// <summary>A server logs a warning for each lower value, so maxmemory changes in so many steps.</summary>
    const int Steps = 64;

    /// <summary>After evictions, the figures of a server seem too low until it has sampled them again.</summary>
    static readonly TimeSpan RaiseAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Evicted keys do not come back, so a short peak must not empty a cache. Without writes, maxmemory needs this time
    /// for its whole fall.
    /// </summary>
    static readonly TimeSpan SlowestFall = TimeSpan.FromSeconds(16);

    /// <summary>Writes are what takes new pages, so each written byte lets maxmemory fall by so many more.</summary>
    const int FallPerWrittenByte = 32;

    TimeSpan _neededAt;

    /// <summary>When maxmemory was last lowered, or did not need to be.</summary>
    TimeSpan? _fallFrom;

    /// <summary>Whether the master has less than its configured maxmemory on the guard's account.</summary>
    public bool IsLowered { get; private set; }

    /// <summary>The master's maxmemory, where 0 counts as the highest that the levels allow.</summary>
    public static long PresentOf(RedisInfo master, MemoryLevels levels) =>
        master.MaxMemory > 0 ? master.MaxMemory : levels.MaxMemory;

    /// <summary>The value for the master; null to leave it as it is.</summary>
    /// <param name="master">The master, which has just answered.</param>
    /// <param name="levels">Its levels.</param>
    /// <param name="allowed">The least that a server of the shard can afford.</param>
    /// <param name="isPressed">Whether one is above the level from which a reconcile leaves maxmemory alone.</param>
    public long? Advance(ServerTrack master, MemoryLevels levels, long allowed, bool isPressed)
    {
        var (info, now, step) = (master.Info, master.AnsweredAt!.Value, Math.Max(1, levels.MaxMemory / Steps));
        var present = PresentOf(info, levels);

        // A cache that is left no memory for keys would refuse writes, although it has evicted everything.
        var least = info.UsedMemory - info.KeyMemory - master.Use.WriteBuffers + (2 * step);
        var wanted = InSteps(Math.Max(allowed, least));
        _neededAt = wanted <= present ? now : _neededAt;

        // A lower value of other origin is a change of the spec on its way, and must not be undone.
        IsLowered = wanted < levels.MaxMemory || ((IsLowered || isPressed) && present < levels.MaxMemory);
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
