using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Keeps one server's <c>maxmemory-clients</c> at what it can really afford (law 23). Only the server itself is fast
/// enough to stop a client that asks for large replies and reads none. But it also counts the fixed buffers of healthy
/// connections, and knows nothing of its container, so no fixed value suits both.
/// </summary>
public sealed class ClientLimit
{
    /// <summary>Redis 7.0 counts 37 kB for a new connection, most of which is never resident.</summary>
    const long PerNewConnection = 40 << 10;

    /// <summary>Clients keep this much, or a tenth of maxmemory, while a fork or a replica needs memory too.</summary>
    const long Reserved = 32 << 20;

    /// <summary>The clients of a former master reconnect within this time of a promotion.</summary>
    static readonly TimeSpan StormLasts = TimeSpan.FromSeconds(5);

    /// <summary>A replica counts as one that clients read from for this long after its last read.</summary>
    static readonly TimeSpan ReadsLast = TimeSpan.FromMinutes(1);

    /// <summary>Buffers that make a server refuse writes for this long are not those of a passing pipeline.</summary>
    static readonly TimeSpan LongestBlockade = TimeSpan.FromSeconds(5);

    static readonly string[] Subscriptions = ["pubsub_channels", "pubsub_patterns", "pubsubshard_channels"];

    (long Count, TimeSpan? At)? _reads;
    TimeSpan? _blockedSince;

    /// <summary>The master's connections when this server was last seen as a replica that nobody reads from.</summary>
    (long Connections, TimeSpan? PromotedAt)? _expected;

    /// <summary>The limit for the server, in bytes; null if its present one is close enough.</summary>
    public long? FindChange(ServerTrack server, ServerTrack master, MemoryLevels levels)
    {
        var (use, arriving) = (server.Use, CountArriving(server, master) * PerNewConnection);
        var present = DirectiveText.Amount(server.Settings.GetValueOrDefault(MemoryDefaults.Clients, ""));

        // Free pages that the allocator still holds may not suit the next buffer, or may be just what it needs. So they
        // neither raise nor lower the limit.
        var share = FindShare(server, levels);
        var most = Calculate(server, levels, use.Lasting, share) + arriving;
        var least = Calculate(server, levels, FindSurelyTaken(server), share) + arriving;
        var wanted = Math.Clamp(present ?? 0, least, most);
        var tolerance = Math.Max(1 << 20, Math.Min(wanted, levels.Headroom) / 16);
        return present is { } bytes && Math.Abs(bytes - wanted) <= tolerance ? null : wanted;
    }

    /// <summary>
    /// The memory that a higher limit must leave alone. Right after a large buffer has displaced keys, the server has
    /// not sampled their holes yet, and seems to have more headroom. So large buffers count as taken here.
    /// </summary>
    static long FindSurelyTaken(ServerTrack server)
    {
        var (info, use) = (server.Info, server.Use);
        var hasLargeBuffers = info.ClientMemory > ConnectionsOf(server) * PerNewConnection;
        var sampled = info.Number("used_memory_rss") + use.Sockets - use.WriteBuffers;
        return Math.Max(use.Lasting + use.Releasable, hasLargeBuffers ? sampled : 0);
    }

    /// <summary>What large buffers may take even if that displaces keys.</summary>
    long FindShare(ServerTrack server, MemoryLevels levels)
    {
        var (info, use, now) = (server.Info, server.Use, server.AnsweredAt!.Value);
        var (counted, large) = (info.UsedMemory - use.WriteBuffers, info.ClientMemory - use.FixedClientBuffers);
        var least = levels.MaxMemory / 10;
        var blocksWrites = info is { IsMaster: true, EvictablePart: 0 } && counted >= levels.MaxMemory && large > least;
        _blockedSince = blocksWrites ? _blockedSince ?? now : null;
        return now - _blockedSince >= LongestBlockade ? least : MemoryDefaults.ForClients(levels);
    }

    /// <param name="server">The server.</param>
    /// <param name="levels">Its levels.</param>
    /// <param name="taken">The bytes of its container that buffers cannot have.</param>
    /// <param name="share">See <see cref="FindShare"/>.</param>
    static long Calculate(ServerTrack server, MemoryLevels levels, long taken, long share)
    {
        var (info, use) = (server.Info, server.Use);
        var headroom = MemoryDefaults.LessClientMargin(new ContainerMemory(taken, levels.Limit).Ceiling - taken);
        var shared = headroom - use.WriteBuffers - (info.HasFork ? info.CopiedMemory : 0);
        var reserved = Math.Min(headroom, Math.Max(Reserved, levels.MaxMemory / 10));
        var fitsContainer = use.FixedClientBuffers + Math.Max(shared, reserved);

        // Beyond their share, clients get only memory that holds no key. A margin remains for the next writes.
        var unused = levels.MaxMemory - (levels.MaxMemory / 16) - (info.UsedMemory - use.WriteBuffers);
        var sparesKeys = Math.Max(share + (ConnectionsOf(server) * PerNewConnection), info.ClientMemory + unused);
        return Math.Max(MemoryDefaults.LeastForClients, Math.Min(fitsContainer, sparesKeys));
    }

    /// <summary>
    /// The connections that would arrive at once after a promotion. A stalled reader could use their allowance too, and
    /// the container may not have it. So a replica that serves reads or subscribers gets none.
    /// </summary>
    long CountArriving(ServerTrack server, ServerTrack master)
    {
        var (info, now) = (server.Info, server.AnsweredAt!.Value);
        var reads = info.Number("keyspace_hits") + info.Number("keyspace_misses");
        _reads = _reads is var (count, at) ? (reads, reads == count ? at : now) : (reads, null);
        var isRead = now - _reads.Value.At < ReadsLast || Subscriptions.Any(field => info.Number(field) > 0);
        if (info.IsReplica)
        {
            _expected = isRead ? null : (ConnectionsOf(master), null);
        }
        else if (_expected is { PromotedAt: null } expected)
        {
            _expected = expected with { PromotedAt = now };
        }

        var isOver = now - _expected?.PromotedAt > StormLasts;
        return isOver ? 0 : Math.Max(0, _expected?.Connections - ConnectionsOf(server) ?? 0);
    }

    static long ConnectionsOf(ServerTrack server) => server.Info.Number("connected_clients");
}
