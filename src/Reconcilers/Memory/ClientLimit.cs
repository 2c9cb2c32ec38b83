using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Adjusts one server's <c>maxmemory-clients</c> to the memory that is really available (law 23). Only the server is
/// fast enough to disconnect a client that requests large replies and never reads them. But the server also counts the
/// fixed buffers of healthy connections and does not know its container's limit, so no fixed value works.
/// </summary>
public sealed class ClientLimit
{
    /// <summary>
    /// The bytes added to <c>maxmemory-clients</c> for each connection. Redis 7.0 counts 37 kB for a new one, most of
    /// it never resident.
    /// </summary>
    const long PerNewConnection = 40 << 10;

    /// <summary>
    /// The bytes (or 10% of maxmemory, if more) that <c>maxmemory-clients</c> still allows for client buffers while a
    /// fork or replica buffers need the free memory.
    /// </summary>
    const long Reserved = 32 << 20;

    /// <summary>The time after a promotion within which the former master's clients reconnect.</summary>
    static readonly TimeSpan ReconnectWindow = TimeSpan.FromSeconds(5);

    /// <summary>How long after its last read a replica is still considered to serve reads.</summary>
    static readonly TimeSpan ReadWindow = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long large client buffers may cause OOM errors before <c>maxmemory-clients</c> is lowered. A short-lived
    /// pipeline finishes sooner.
    /// </summary>
    static readonly TimeSpan MaxBlockedTime = TimeSpan.FromSeconds(5);

    static readonly string[] Subscriptions = ["pubsub_channels", "pubsub_patterns", "pubsubshard_channels"];

    (long Count, TimeSpan? At)? _reads;
    TimeSpan? _blockedSince;

    /// <summary>The connections to expect after a promotion: the master's, if this replica served no reads.</summary>
    (long Connections, TimeSpan? PromotedAt)? _expected;

    /// <summary>Returns the new <c>maxmemory-clients</c> in bytes; null if the current value is close enough.</summary>
    public long? FindChange(MemoryTracker server, MemoryTracker master, MemoryLevels levels)
    {
        var use = server.Use;
        var arriving = CountArriving(server, master) * PerNewConnection;
        var present = DirectiveValues.ParseBytes(
            server.Settings.GetValueOrDefault(MemoryDefaults.ClientsDirective, ""));

        // Free pages that the allocator still holds may or may not be reusable for the next client buffer. So compute
        // maxmemory-clients both ways, and keep the current value if it is between the two results.
        var share = FindShare(server, levels);
        var most = Calculate(server, levels, use.SteadyState, share) + arriving;
        var least = Calculate(server, levels, EstimateUsedAtMost(server), share) + arriving;
        var wanted = Math.Clamp(present ?? 0, least, most);
        var tolerance = Math.Max(1 << 20, Math.Min(wanted, levels.Headroom) / 16);
        return present is { } bytes && Math.Abs(bytes - wanted) <= tolerance ? null : wanted;
    }

    /// <summary>
    /// Returns a high estimate of the server's memory use, so that <c>maxmemory-clients</c> is not raised too far.
    /// Large client buffers count as used: right after one has evicted keys, the server has not yet sampled the
    /// fragmentation and overstates its headroom.
    /// </summary>
    static long EstimateUsedAtMost(MemoryTracker server)
    {
        var (info, use) = (server.Info, server.Use);
        var hasLargeBuffers = info.ClientMemory > ConnectionsOf(server) * PerNewConnection;
        var sampled = info.Number("used_memory_rss") + use.Sockets - use.WriteBuffers;
        return Math.Max(use.SteadyState + use.Releasable, hasLargeBuffers ? sampled : 0);
    }

    /// <summary>Returns the bytes that large client buffers may use even if that evicts keys.</summary>
    long FindShare(MemoryTracker server, MemoryLevels levels)
    {
        var (info, use, now) = (server.Info, server.Use, server.AnsweredAt!.Value);
        var counted = info.UsedMemory - use.WriteBuffers;
        var large = info.ClientMemory - use.FixedClientBuffers;
        var least = levels.MaxMemory / 10;
        var blocksWrites =
            info is { IsMaster: true, EvictableFraction: 0 } && counted >= levels.MaxMemory && large > least;
        _blockedSince = blocksWrites ? _blockedSince ?? now : null;
        return now - _blockedSince >= MaxBlockedTime ? least : MemoryDefaults.ClientLimit(levels);
    }

    /// <summary>Returns the value of <c>maxmemory-clients</c> for one estimate of the memory in use.</summary>
    /// <param name="taken">The bytes of the container that are not available to client buffers.</param>
    /// <param name="share">The bytes that large client buffers may use even if that evicts keys.</param>
    static long Calculate(MemoryTracker server, MemoryLevels levels, long taken, long share)
    {
        var (info, use) = (server.Info, server.Use);
        var headroom = MemoryDefaults.SubtractClientMargin(new ContainerMemory(taken, levels.Limit).Ceiling - taken);
        var shared = headroom - use.WriteBuffers - (info.HasFork ? info.CopyOnWriteMemory : 0);
        var reserved = Math.Min(headroom, Math.Max(Reserved, levels.MaxMemory / 10));
        var fitsContainer = use.FixedClientBuffers + Math.Max(shared, reserved);

        // Beyond share, client buffers get only the maxmemory that no key uses, less 1/16 for the next writes.
        var unused = levels.MaxMemory - (levels.MaxMemory / 16) - (info.UsedMemory - use.WriteBuffers);
        var avoidsEviction = Math.Max(share + (ConnectionsOf(server) * PerNewConnection), info.ClientMemory + unused);
        return Math.Max(MemoryDefaults.MinClientLimit, Math.Min(fitsContainer, avoidsEviction));
    }

    /// <summary>
    /// Returns how many clients will reconnect to this replica when it is promoted, so that <c>maxmemory-clients</c>
    /// allows for them. Zero for a replica that serves reads or subscribers: a client that stops reading could use the
    /// extra allowance, and the container may not have that memory.
    /// </summary>
    long CountArriving(MemoryTracker server, MemoryTracker master)
    {
        var (info, now) = (server.Info, server.AnsweredAt!.Value);
        var reads = info.Number("keyspace_hits") + info.Number("keyspace_misses");
        _reads = _reads is var (count, at) ? (reads, reads == count ? at : now) : (reads, null);
        var isRead = now - _reads.Value.At < ReadWindow || Subscriptions.Any(field => info.Number(field) > 0);
        if (info.IsReplica)
        {
            _expected = isRead ? null : (ConnectionsOf(master), null);
        }
        else if (_expected is { PromotedAt: null } expected)
        {
            _expected = expected with { PromotedAt = now };
        }

        var isOver = now - _expected?.PromotedAt > ReconnectWindow;
        return isOver ? 0 : Math.Max(0, _expected?.Connections - ConnectionsOf(server) ?? 0);
    }

    static long ConnectionsOf(MemoryTracker server) => server.Info.Number("connected_clients");
}
