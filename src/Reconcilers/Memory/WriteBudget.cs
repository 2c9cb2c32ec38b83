namespace Slotwise.Reconcilers.Memory;

public enum BudgetKind
{
    /// <summary>The memory of a server that has a running fork.</summary>
    Fork,

    /// <summary>The memory of a replica that will fork to rewrite its AOF right after its full sync.</summary>
    UpcomingFork,

    /// <summary>The master's replication buffer, during a full sync or for a lagging replica.</summary>
    Buffer,

    /// <summary>The buffer in which a server holds back AOF writes while an fsync is running.</summary>
    AofBuffer,

    /// <summary>The headroom of a server whose fragmentation or socket buffers are growing.</summary>
    Growth,
}

/// <summary>An amount of memory that client writes consume until an operation, such as a fork, completes.</summary>
/// <param name="Size">The size of the budget, in bytes.</param>
/// <param name="Spent">The bytes already consumed.</param>
/// <param name="Rate">The bytes per second that writes currently consume.</param>
/// <param name="TimeLeft">The estimated time until the operation completes.</param>
public sealed record WriteBudget(
    BudgetKind Kind, MemoryTracker Server, long Size, long Spent, double Rate, TimeSpan TimeLeft)
{
    /// <summary>
    /// The fraction of a memory budget, such as a fork's headroom, that throttled writes are paced to consume. The rest
    /// covers estimation errors.
    /// </summary>
    const double TargetFraction = 0.8;

    /// <summary>
    /// The fraction of a memory budget, such as a fork's headroom, that writes may consume before they are throttled.
    /// Most forks need no more.
    /// </summary>
    const double UnthrottledFraction = 0.6;

    /// <summary>
    /// The last bytes of a memory budget, which do not count towards its unthrottled fraction: even fully throttled
    /// writes may need all of them.
    /// </summary>
    const long Reserve = 96 << 20;

    /// <summary>
    /// How long writes continue at their current rate before the memory guard can next throttle them.
    /// </summary>
    static readonly TimeSpan ReactionTime = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Whether writes have used up the memory available to a fork, so that the next ones may get the server OOM-killed.
    /// </summary>
    public bool IsExhausted { get; init; }

    /// <summary>
    /// For a fork that cannot be aborted: how many more writes fit into memory, in worst-case copy-on-write bytes.
    /// </summary>
    public double? WorkLeft { get; init; }

    /// <summary>
    /// Returns the factor by which the write rate may rise without using up this memory budget too early. Below 1,
    /// writes must be throttled.
    /// </summary>
    /// <param name="failures">The number of consecutive failed full syncs. Each one shrinks the usable budget.</param>
    public double AllowedSpeedup(int failures)
    {
        failures += Kind == BudgetKind.Fork && Server.Persistence.IsPostponed ? 1 : 0;
        var even = ((Size * TargetFraction / (1 + failures)) - Spent) / TimeLeft.TotalSeconds;
        var free = failures > 0 ? 0 : (((Size - Reserve) * UnthrottledFraction) - Spent) / ReactionTime.TotalSeconds;
        return Math.Max(0, Math.Max(even, free)) / Math.Max(1, Rate);
    }
}
