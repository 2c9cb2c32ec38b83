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
    /// <summary>The CLIENT LIST flags of exempt connections: replica, master and no-evict.</summary>
    const string ExemptFlags = "SMe";

    /// <summary>The bytes of socket buffers at the previous poll; null before the first.</summary>
    long? _sockets;

    /// <summary>Processes the server's latest poll, and returns the peers that must be disconnected.</summary>
    public List<IPEndPoint> Update(MemoryTracker server)
    {
        var (use, growth) = (server.Use, server.Use.Sockets - _sockets);
        _sockets = use.Sockets;

        // The pod's list of stalled peers is only current when its report of socket memory has just changed.
        return growth > 0 && server.Levels is { } levels && IsEndangered(use, levels)
            ? SocketReport.StalledPeersOf(server.Settings)
            : [];
    }

    /// <summary>The clients that are connected from these peers, unless they are exempt.</summary>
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
