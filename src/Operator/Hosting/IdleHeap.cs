namespace Slotwise.Operator.Hosting;

/// <summary>
/// Gives the memory of a small heap back to the system. The collector would otherwise let an idle operator fill tens of megabytes with garbage, and keep them.
/// A large heap is left to the collector: to compact it takes long enough to delay a failover.
/// </summary>
static class IdleHeap
{
    /// <summary>Compacted in some ten milliseconds.</summary>
    const long Small = 32 << 20;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    /// <summary>Trims until disposed.</summary>
    public static ITimer StartTrimming(TimeProvider time) => time.CreateTimer(_ => Trim(), null, Interval, Interval);

    static void Trim()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) < Small)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            NativeHeap.Trim();
        }
    }
}
