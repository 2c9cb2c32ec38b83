using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The directives that keep forks short, and buffers within a server's memory limit.</summary>
public static class MemoryDefaults
{
    public const string Clients = "maxmemory-clients";

    /// <summary>
    /// For shard.sh, which reaches the next server process of released pods too. jemalloc does not split a large freed
    /// extent for a small request, and keeps its pages for 10 s. So a replica that flushes its keys for a full copy
    /// would hold both, and be killed. The first variable is for a bundled jemalloc, the second for that of the system.
    /// </summary>
    public const string AllocatorScript = """
        export JE_MALLOC_CONF="${JE_MALLOC_CONF:-lg_extent_max_active_fit:32}"
        export MALLOC_CONF="${MALLOC_CONF:-lg_extent_max_active_fit:32}"
        """;

    const string Compression = "rdbcompression";
    const string DisklessLoad = "repl-diskless-load";

    public static readonly IReadOnlyList<string> Names =
        [Clients, OutputBufferLimits.Directive, Compression, DisklessLoad];

    /// <summary>What the clients of any server may take together.</summary>
    public const long LeastForClients = 16 << 20;

    /// <summary>The allocator does not reuse all pages of a disconnected client for the next one's buffers.</summary>
    const long ClientMargin = 32 << 20;

    /// <summary>The servers' own hard limit.</summary>
    const long BufferWithoutLimit = 256 << 20;

    /// <summary>A volume holds a received dump, a base, the writes since that base, and the next base.</summary>
    const int CopiesOnVolume = 4;

    /// <param name="spec">The spec.</param>
    /// <param name="memory">What each server may use, in bytes; null for no limit.</param>
    public static IEnumerable<(string Name, string Value)> Of(RedisClusterSpec spec, decimal? memory)
    {
        var maxMemory = RedisConfig.MaxMemory(spec, memory);
        var given = RedisConfig.GivenMaxMemory(spec);
        yield return (Clients, memory is { } limit
            ? $"{ForClientsAtStart(new MemoryLevels((long)limit, given ?? maxMemory!.Value)) >> 20}mb"
            : "50%");

        var limits = OutputBufferLimits.Complete($"replica {ReplicaLimits(spec, memory)}");
        yield return (OutputBufferLimits.Directive, limits);

        // Packing takes two thirds of a fork's time. But a volume may have been sized for packed files.
        if (spec.Storage is null || spec.Storage.Size.Amount >= maxMemory * CopiesOnVolume)
        {
            yield return (Compression, "no");
        }

        // An empty replica loads its copy as that arrives. Without an append-only file, a volume needs the copy itself.
        if (spec.Storage is null || RedisConfig.IsAppendOnly(spec))
        {
            yield return (DisklessLoad, "on-empty-db");
        }
    }

    /// <summary>
    /// What clients may take of a full server. Their buffers need new pages, so they must fit its headroom. They also
    /// count towards maxmemory, and must not displace more than half of the keys.
    /// </summary>
    public static long ForClients(MemoryLevels levels) =>
        Math.Max(LeastForClients, Math.Min(new ContainerMemory(levels.Full, levels.Limit).Room, levels.MaxMemory / 2));

    /// <summary>The part of a container's free bytes that the buffers of clients may take.</summary>
    public static long LessClientMargin(long free) => free - Math.Min(ClientMargin, free * 2 / 5);

    /// <summary>
    /// The servers' own value of a directive that <see cref="Of"/> may leave out. That value stays out of redis.conf:
    /// after a rollback, an earlier operator would find no default recorded for the line, and replace every pod.
    /// </summary>
    public static string? ServerDefaultOf(string name) => name switch
    {
        Compression => "yes",
        DisklessLoad => "disabled",
        _ => null,
    };

    /// <summary>
    /// The writes that a master keeps for a replica lie outside maxmemory. They get two thirds of what the memory limit
    /// leaves there, so that a frozen replica cannot kill its master. A soft limit would end every long copy.
    /// </summary>
    public static string ReplicaLimits(RedisClusterSpec spec, decimal? memory)
    {
        var bytes = (long?)(memory - RedisConfig.MaxMemory(spec, memory)) * 2 / 3 ?? BufferWithoutLimit;
        return $"{Math.Max(bytes, 2 * RedisConfig.Backlog(spec, memory)) >> 20}mb 0 0";
    }

    /// <summary>The limit that holds until the guard adjusts it. It must be safe once the server has filled.</summary>
    static long ForClientsAtStart(MemoryLevels levels)
    {
        var safe = LessClientMargin(new ContainerMemory(levels.Full, levels.Limit).Room);
        return Math.Clamp(safe, LeastForClients, ForClients(levels));
    }
}
