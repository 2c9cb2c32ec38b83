using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Computes the maxmemory that one server can afford. The value falls as memory use rises through the
/// <see cref="MemoryLevels"/>, until evictions or refused writes stop the growth, and recovers as memory is freed.
/// </summary>
public sealed class MaxMemoryCurve
{
    (string Process, MemoryLevels Levels, long Start) _subject;

    /// <summary>The memory use and maxmemory when first seen, if the use already called for lowering it.</summary>
    (long Usage, long MaxMemory)? _found;

    /// <summary>Returns the maxmemory that the server can afford, at most the configured value.</summary>
    /// <param name="start">The memory use above which maxmemory is lowered.</param>
    /// <param name="present">The current maxmemory of the shard's master.</param>
    public long Update(MemoryUse use, MemoryLevels levels, long start, long present)
    {
        var subject = (use.Info.RunId, levels, start);
        _found = use.SteadyState <= start ? null : subject == _subject ? _found : (use.SteadyState, present);
        _subject = subject;
        var allowed = Lower(levels.MaxMemory, use.SteadyState, start, levels.Critical);
        if (_found is not var (usage, maxMemory))
        {
            return allowed;
        }

        // A server first seen above the threshold may have been stable for months, so only further growth evicts keys.
        var top = Math.Max(levels.Critical, usage + (new ContainerMemory(usage, levels.Limit).Headroom / 2));
        return Math.Clamp(Lower(maxMemory, use.SteadyState, usage, top), allowed, levels.MaxMemory);
    }

    /// <summary>
    /// Returns maxmemory reduced quadratically, to 0, as the memory usage rises from <c>start</c> to <c>top</c>. So a
    /// small excess evicts few keys.
    /// </summary>
    static long Lower(long maxMemory, long usage, long start, long top)
    {
        var excess = Math.Clamp((double)(usage - start) / (top - start), 0, 1);
        return maxMemory - (long)(maxMemory * excess * excess);
    }
}
