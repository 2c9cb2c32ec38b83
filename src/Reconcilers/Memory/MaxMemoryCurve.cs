using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// The maxmemory that one server can afford. It falls as the server's memory rises through its
/// <see cref="MemoryLevels"/>, until evictions or refused writes stop the growth, and returns as memory is freed.
/// </summary>
public sealed class MaxMemoryCurve
{
    (string Process, MemoryLevels Levels, long Start) _subject;

    /// <summary>Set for a server that was already above the start when it was first seen.</summary>
    (long Lasting, long MaxMemory)? _found;

    /// <summary>At most the configured maxmemory.</summary>
    /// <param name="use">What the server holds.</param>
    /// <param name="levels">Its levels.</param>
    /// <param name="start">The level from which maxmemory falls.</param>
    /// <param name="present">The maxmemory that its master has now.</param>
    public long Follow(MemoryUse use, MemoryLevels levels, long start, long present)
    {
        var subject = (use.Info.RunId, levels, start);
        _found = use.Lasting <= start ? null : subject == _subject ? _found : (use.Lasting, present);
        _subject = subject;
        var allowed = Lower(levels.MaxMemory, use.Lasting, start, levels.Top);
        if (_found is not var (lasting, maxMemory))
        {
            return allowed;
        }

        // Such a server may have been stable for months, so only further growth costs it keys.
        var top = Math.Max(levels.Top, lasting + (new ContainerMemory(lasting, levels.Limit).Room / 2));
        return Math.Clamp(Lower(maxMemory, use.Lasting, lasting, top), allowed, levels.MaxMemory);
    }

    /// <summary>The fall is quadratic, so that a small excess costs few keys.</summary>
    static long Lower(long maxMemory, long lasting, long start, long top)
    {
        var excess = Math.Clamp((double)(lasting - start) / (top - start), 0, 1);
        return maxMemory - (long)(maxMemory * excess * excess);
    }
}
