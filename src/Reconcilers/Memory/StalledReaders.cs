using System.Net;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Finds the clients whose kernel socket buffers endanger a server's memory. A client that stops reading fills its
/// socket before the server counts any buffer for it, so <c>maxmemory-clients</c> does not help. Disconnecting the
/// client stops the growth, but the kernel keeps the buffers for minutes.
/// </summary>
public sealed class StalledReaders
{
    /// <summary>
    /// The CLIENT LIST flags of connections that are not disconnected even if they stop reading: replica, master and
    /// no-evict.
    /// </summary>
    const string ExemptFlags = "SMe";

    /// <summary>The bytes of socket buffers at the previous poll; null before the first.</summary>
    long? _sockets;

    /// <summary>
    /// Returns the addresses of clients that have stopped reading and must be disconnected, if their socket buffers are
    /// growing and endanger the server's memory.
    /// </summary>
    public List<IPEndPoint> Update(MemoryTracker server)
    {
        var (use, growth) = (server.Use, server.Use.Sockets - _sockets);
        _sockets = use.Sockets;

        // The pod's list of clients that stopped reading is only current when its socket memory report has just
        // changed.
        return growth > 0 && server.Levels is { } levels && IsEndangered(use, levels)
            ? SocketReport.StalledPeersOf(server.Settings)
            : [];
    }

    /// <summary>
    /// Returns the clients that are connected from these addresses, except for replication and no-evict connections.
    /// </summary>
    public static IEnumerable<ListedClient> FindIn(IEnumerable<ListedClient> clients, IEnumerable<IPEndPoint> peers)
    {
        var stalled = peers.ToLookup(peer => peer);
        return clients.Where(client => !client.Flags.Any(ExemptFlags.Contains)
            && IPEndPoint.TryParse(client.Address, out var peer)
            && stalled.Contains(peer));
    }

    /// <summary>Whether socket buffers are about to cause a refusal of writes, which would last for minutes.</summary>
    static bool IsEndangered(MemoryUse use, MemoryLevels levels) =>
        use.Sockets >= levels.ReportFrom && use.SteadyState > levels.RefuseWritesFrom - (levels.Headroom / 8);
}
