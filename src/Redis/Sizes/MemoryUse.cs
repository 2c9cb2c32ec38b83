namespace Slotwise.Redis.Sizes;

/// <summary>
/// The memory use of a server's container in bytes, excluding a fork's pages. <c>maxmemory</c> counts live allocations,
/// but the kernel counts pages and socket buffers.
/// </summary>
/// <param name="Info">The server's INFO, with the sections memory and clients.</param>
/// <param name="Sockets">The socket buffers that the kernel charges to the container.</param>
public sealed record MemoryUse(RedisInfo Info, long Sockets)
{
    /// <summary>The steady-state buffers of one connection on Redis 7.0. Later versions need less.</summary>
    const long PerConnection = 24 << 10;

    /// <summary>jemalloc's metadata takes up to 1/24 of the pages that it manages.</summary>
    public const int MetadataDivisor = 24;

    /// <summary>Free pages that the allocator keeps for 10 s. MEMORY PURGE returns them at once.</summary>
    public long Releasable =>
        Math.Max(0, Info.Number("allocator_rss_bytes") - (Info.Number("allocator_active") / MetadataDivisor));

    /// <summary>Free space within pages that are in use. Only values of the same size can reuse it.</summary>
    /// <remarks>From Redis 7.4 and Valkey 8 on, builds that cannot defragment may report 0 for it.</remarks>
    public long Fragmentation => Info.Number("allocator_frag_bytes") is > 0 and var reported
        ? reported
        : Math.Max(0, Info.Number("allocator_active") - Info.Number("allocator_allocated"));

    /// <summary>The scripts that EVAL and SCRIPT LOAD have cached. Most of that lies outside maxmemory.</summary>
    public long Scripts => Info.Number("used_memory_lua") + Info.Number("used_memory_scripts_eval");

    /// <summary>Writes buffered for replicas, for the append-only file, or until a full sync completes.</summary>
    public long WriteBuffers => Info.Number("mem_not_counted_for_evict")
        + Info.Number("mem_replica_full_sync_buffer")
        + Info.Number("mem_replicas_repl_buffer");

    /// <summary>The buffers of the cluster bus. They hold published messages until each peer has read them.</summary>
    public long BusBuffers => Info.Number("mem_cluster_links");

    /// <summary>The buffers that clients have just by being connected.</summary>
    public long FixedClientBuffers => Math.Min(Info.ClientMemory, Info.Number("connected_clients") * PerConnection);

    /// <summary>Bytes that the container holds beyond the server's live allocations.</summary>
    /// <remarks>
    /// A server samples its RSS only every 0.1 s, so the RSS is stale after a large buffer is freed. The difference
    /// between RSS and allocations in the same sample stays valid.
    /// </remarks>
    public long Overhead => Info.Number("mem_fragmentation_bytes") - Releasable + Sockets;

    /// <summary>The memory in use once all buffers have drained: keys, connections and overhead.</summary>
    public long SteadyState => Info.UsedMemory - WriteBuffers - (Info.ClientMemory - FixedClientBuffers) + Overhead;
}
