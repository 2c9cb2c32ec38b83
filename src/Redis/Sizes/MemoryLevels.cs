namespace Slotwise.Redis.Sizes;

/// <summary>
/// The levels of memory use (<c>MemoryUse.SteadyState</c>) at which the operator defragments, evicts keys or refuses
/// writes to prevent an OOM kill. They divide the container memory that is free when a server is at maxmemory without
/// fragmentation, and leave a quarter of it for buffers and for the fork that copies the keys.
/// </summary>
public readonly record struct MemoryLevels
{
    /// <summary>The server's binary and its startup allocations.</summary>
    const long ProgramBytes = 8 << 20;

    /// <summary>
    /// The least fragmentation or other memory overhead worth reporting. Less is noise in any server.
    /// </summary>
    const long MinReportable = 8 << 20;

    /// <summary>
    /// The least free container memory to assume above maxmemory, unless the pod is too small. With less, normal growth
    /// could cross all the thresholds that guard against an OOM kill between two polls.
    /// </summary>
    const long MinHeadroom = 24 << 20;

    /// <param name="limit">The memory limit of the container.</param>
    /// <param name="maxMemory">The configured maxmemory; 0 for none.</param>
    public MemoryLevels(long limit, long maxMemory)
    {
        Limit = limit;
        MaxMemory = maxMemory > 0 ? maxMemory : limit / 10 * 9;
        var highest = new ContainerMemory(0, limit).Ceiling - (limit / 32);
        FullUsage = Math.Min(MaxMemory + (MaxMemory / MemoryUse.MetadataDivisor) + ProgramBytes, highest);

        // A small pod may count half of the binary as free memory, as its pages are not charged to the container.
        var least = Math.Min(MinHeadroom, limit - FullUsage + (ProgramBytes / 2));
        Headroom = Math.Max(new ContainerMemory(FullUsage, limit).Headroom, least);
    }

    public long Limit { get; }

    /// <summary>The configured maxmemory, or nine tenths of the limit if there is none.</summary>
    public long MaxMemory { get; }

    /// <summary>The resident memory of a server that is at its maxmemory, without fragmentation.</summary>
    public long FullUsage { get; }

    /// <summary>The container memory that is still free when the server is at its maxmemory.</summary>
    public long Headroom { get; }

    /// <summary>
    /// The bytes of fragmentation from which the operator may turn on a server's active defragmentation.
    /// </summary>
    public long DefragmentFrom => Math.Max(MinReportable / 2, Headroom / 8);

    /// <summary>
    /// The bytes from which memory overhead, such as fragmentation, cached scripts or socket buffers, is large enough
    /// to report or act on.
    /// </summary>
    public long ReportFrom => Math.Max(MinReportable, Headroom / 4);

    /// <summary>Above this memory use, free pages and cached scripts are released, and a cache evicts more.</summary>
    public long EvictFrom => At(0.35);

    /// <summary>
    /// The memory use above which a server that cannot evict keys is made to refuse writes, to prevent an OOM kill.
    /// </summary>
    public long RefuseWritesFrom => At(0.55);

    /// <summary>The memory use at which the operator has lowered maxmemory as far as it can.</summary>
    public long Critical => At(0.75);

    /// <summary>
    /// Whether these wasted bytes, added to the present use, reach what a server at maxmemory uses. The server would
    /// then need them once it fills up with values of another size.
    /// </summary>
    public bool WouldNeed(MemoryUse use, long bytes) => use.SteadyState + bytes >= FullUsage;

    /// <summary>Whether fragmentation is large, and takes memory that the server is about to need.</summary>
    public bool IsFragmented(MemoryUse use) => use.Fragmentation >= ReportFrom && WouldNeed(use, use.Fragmentation);

    long At(double part) => FullUsage + (long)(Headroom * part);
}
