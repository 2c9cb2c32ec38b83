using System.Net;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Finds the clients of one server whose sockets endanger it. A client that stops reading fills its socket before the
/// server counts any buffer for it, so <c>maxmemory-clients</c> does not stop that. A disconnection stops the growth,
/// but the kernel keeps the buffers for minutes.
/// </summary>
public sealed class StalledReaders
{
    /// <summary>The flags of replicas, of a master, and of connections that are exempt from eviction.</summary>
    const string ExemptFlags = "SMe";

    /// <summary>The socket buffers at the server's previous answer; null before the first.</summary>
    long? _sockets;

    /// <summary>Takes the server's newest answer in, and returns the peers that must be disconnected.</summary>
    public List<IPEndPoint> Follow(ServerTrack server)
    {
        var (use, growth) = (server.Use, server.Use.Sockets - _sockets);
        _sockets = use.Sockets;

        // Only a new report has current peers.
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

    /// <summary>This begins shortly before writes are refused, as that refusal would last for minutes.</summary>
    static bool IsEndangered(MemoryUse use, MemoryLevels levels) =>
        use.Sockets >= levels.Notable && use.Lasting > levels.Refuse - (levels.Headroom / 8);
}
