using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The directives that keep forks short, and buffers within a server's memory limit.</summary>
public static class MemoryDefaults
{
    public const string ClientsDirective = "maxmemory-clients";

    /// <summary>
    /// Configures jemalloc in shard.sh, which also reaches existing pods at their next server start. By default
    /// jemalloc does not split a large freed extent for a small request, and keeps its pages for 10 s, so a replica
    /// that flushes for a full sync would hold old and new pages and be OOM-killed. The variables are for bundled and
    /// system jemalloc.
    /// </summary>
    public const string AllocatorScript = """
        export JE_MALLOC_CONF="${JE_MALLOC_CONF:-lg_extent_max_active_fit:32}"
        export MALLOC_CONF="${MALLOC_CONF:-lg_extent_max_active_fit:32}"
        """;

    const string Compression = "rdbcompression";
    const string DisklessLoad = "repl-diskless-load";

    public static readonly IReadOnlyList<string> Names =
        [ClientsDirective, OutputBufferLimits.Directive, BusBuffers.Directive, Compression, DisklessLoad];

    /// <summary>The lowest <c>maxmemory-clients</c> that the operator sets, in bytes.</summary>
    public const long MinClientLimit = 16 << 20;

    /// <summary>
    /// The free memory that <c>maxmemory-clients</c> leaves unused as a safety margin, as the allocator does not reuse
    /// all pages of a disconnected client.
    /// </summary>
    const long ClientMargin = 32 << 20;

    /// <summary>The replica output buffer limit without a memory limit: Redis' default hard limit.</summary>
    const long BufferWithoutLimit = 256 << 20;

    /// <summary>
    /// The dataset copies on a volume: a received RDB, an AOF base, its increments, and the next base.
    /// </summary>
    const int CopiesOnVolume = 4;

    /// <param name="memory">Each server's memory limit in bytes; null for no limit.</param>
    public static IEnumerable<(string Name, string Value)> Of(RedisClusterSpec spec, decimal? memory)
    {
        var maxMemory = RedisConfig.MaxMemory(spec, memory);
        var given = RedisConfig.SpecMaxMemory(spec);
        yield return (ClientsDirective, memory is { } limit
            ? $"{InitialClientLimit(new MemoryLevels((long)limit, given ?? maxMemory!.Value)) >> 20}mb"
            : "50%");

        var limits = OutputBufferLimits.WithDefaults($"replica {ReplicaLimits(spec, memory)}");
        yield return (OutputBufferLimits.Directive, limits);
        yield return (BusBuffers.Directive, $"{BusBuffers.InitialLimit(spec, memory) >> 20}mb");

        // Compression takes two thirds of a fork's time, but a small volume may be sized for compressed files.
        if (spec.Storage is null || spec.Storage.Size.Amount >= maxMemory * CopiesOnVolume)
        {
            yield return (Compression, "no");
        }

        // An empty replica loads a full sync from the socket. But without an AOF, the volume needs the RDB file.
        if (spec.Storage is null || RedisConfig.IsAppendOnly(spec))
        {
            yield return (DisklessLoad, "on-empty-db");
        }
    }

    /// <summary>
    /// Returns the bytes that client buffers may use on a full server. They need new pages, so they must fit the
    /// headroom. They also count towards maxmemory, and must not evict more than half of the keys.
    /// </summary>
    public static long ClientLimit(MemoryLevels levels) =>
        Math.Max(
            MinClientLimit,
            Math.Min(new ContainerMemory(levels.FullUsage, levels.Limit).Headroom, levels.MaxMemory / 2));

    /// <summary>Returns the part of a container's free bytes that client buffers may use.</summary>
    public static long SubtractClientMargin(long free) => free - Math.Min(ClientMargin, free * 2 / 5);

    /// <summary>
    /// Returns Redis' default for a directive that the operator sets only in some cases, so that it can be reset
    /// without replacing the pods.
    /// </summary>
    public static string? ServerDefaultOf(string name) => name switch
    {
        Compression => "yes",
        DisklessLoad => "disabled",
        RedisConfig.StopWritesOnSaveError => "yes",

        // A default that was read from a server could be the memory guard's value.
        "activedefrag" => "no",
        _ => null,
    };

    /// <summary>
    /// Returns the replica output buffer limits. These buffers are outside maxmemory, and get two thirds of the memory
    /// above it, so that a frozen replica cannot kill its master. A soft limit would abort every long full sync.
    /// </summary>
    public static string ReplicaLimits(RedisClusterSpec spec, decimal? memory)
    {
        var bytes = (long?)(memory - RedisConfig.MaxMemory(spec, memory)) * 2 / 3 ?? BufferWithoutLimit;
        return $"{Math.Max(bytes, 2 * RedisConfig.Backlog(spec, memory)) >> 20}mb 0 0";
    }

    /// <summary>
    /// Returns the <c>maxmemory-clients</c> for redis.conf, which applies until the operator's memory guard adjusts it.
    /// It must be safe on a server that has reached maxmemory.
    /// </summary>
    static long InitialClientLimit(MemoryLevels levels)
    {
        var safe = SubtractClientMargin(new ContainerMemory(levels.FullUsage, levels.Limit).Headroom);
        return Math.Clamp(safe, MinClientLimit, ClientLimit(levels));
    }
}
