namespace Slotwise.Redis.Sizes;

/// <summary>
/// The thresholds of <see cref="MemoryUse.SteadyState"/> at which each mitigation starts. They divide the headroom of a
/// full, unfragmented server, and leave a quarter of it for buffers and for the fork that copies the keys.
/// </summary>
public readonly record struct MemoryLevels
{
    /// <summary>The server's binary and its startup allocations.</summary>
    const long ProgramBytes = 8 << 20;

    /// <summary>The smallest size worth reporting. Less than this is noise in any server.</summary>
    const long MinReportable = 8 << 20;

    /// <summary>With less headroom, normal growth could cross all thresholds between two samples.</summary>
    const long MinHeadroom = 24 << 20;

    /// <param name="limit">The memory limit of the container.</param>
    /// <param name="maxMemory">The configured maxmemory; 0 for none.</param>
    public MemoryLevels(long limit, long maxMemory)
    {
        Limit = limit;
        MaxMemory = maxMemory > 0 ? maxMemory : limit / 10 * 9;
        var highest = new ContainerMemory(0, limit).Ceiling - (limit / 32);
        FullUsage = Math.Min(MaxMemory + (MaxMemory / MemoryUse.MetadataDivisor) + ProgramBytes, highest);

        // A small pod can use a smaller reserve, as the binary's pages are not charged to its container.
        var least = Math.Min(MinHeadroom, limit - FullUsage + (ProgramBytes / 2));
        Headroom = Math.Max(new ContainerMemory(FullUsage, limit).Headroom, least);
    }

    public long Limit { get; }

    /// <summary>The configured maxmemory, or nine tenths of the limit if there is none.</summary>
    public long MaxMemory { get; }

    /// <summary>The resident memory of a server that is at its maxmemory, without fragmentation.</summary>
    public long FullUsage { get; }

    /// <summary>The free memory of a server that uses <see cref="FullUsage"/>.</summary>
    public long Headroom { get; }

    /// <summary>The fragmentation in bytes at which a server starts to defragment.</summary>
    public long DefragmentFrom => Math.Max(MinReportable / 2, Headroom / 8);

    /// <summary>The size at which a consumer of memory is reported.</summary>
    public long ReportFrom => Math.Max(MinReportable, Headroom / 4);

    /// <summary>Above this level, free pages and cached scripts are released, and a cache evicts more keys.</summary>
    public long EvictFrom => At(0.35);

    /// <summary>Above this level, a server that cannot evict refuses writes.</summary>
    public long RefuseWritesFrom => At(0.55);

    /// <summary>At this level, maxmemory has reached its minimum.</summary>
    public long Critical => At(0.75);

    /// <summary>Whether the server would need these bytes once it has filled up with values of another size.</summary>
    public bool WouldNeed(MemoryUse use, long bytes) => use.SteadyState + bytes >= FullUsage;

    /// <summary>Whether fragmentation is large, and takes memory that the server is about to need.</summary>
    public bool IsFragmented(MemoryUse use) => use.Fragmentation >= ReportFrom && WouldNeed(use, use.Fragmentation);

    long At(double part) => FullUsage + (long)(Headroom * part);
}
