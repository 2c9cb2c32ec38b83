using Microsoft.Extensions.Hosting;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Periodically returns the free memory of a small heap to the system. An idle operator would otherwise keep tens of
/// megabytes of garbage. A large heap is left to the collector, because compacting it could delay a failover.
/// </summary>
sealed class IdleHeapTrimmer(TimeProvider time) : BackgroundService
{
    /// <summary>A heap of this size is compacted in tens of milliseconds.</summary>
    const long MaxHeapBytes = 32 << 20;

    static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (GC.GetTotalMemory(forceFullCollection: false) < MaxHeapBytes)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                NativeHeap.Trim();
            }
        }
    }
}
