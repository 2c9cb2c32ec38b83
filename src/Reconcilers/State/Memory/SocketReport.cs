using System.Net;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Reads a pod's report of socket memory, which cgroup v2 charges to the container and no Redis command shows. The
/// memory watch of start.sh puts the size into the server's process title, as <c>sockets-MEBIBYTES.</c>, and the peers
/// that have stopped reading into <see cref="PeersDirective"/>. It sets both in one command.
/// </summary>
public static class SocketReport
{
    /// <summary>
    /// The directive in which the pod lists the connections that have stopped reading, as they do not fit into the
    /// process title. It is free for this, as a server uses it only at startup.
    /// </summary>
    public const string PeersDirective = "ignore-warnings";

    const string Prefix = "sockets-";

    /// <summary>Whether the pod has reported socket memory, which overwrites <see cref="PeersDirective"/>.</summary>
    public static bool IsIn(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault(VolumeReport.Directive, "").Contains(Prefix, StringComparison.Ordinal);

    /// <summary>Returns a server's memory use, including the socket buffers that its pod has reported.</summary>
    /// <param name="settings">The server's settings, including <see cref="VolumeReport.Directive"/>.</param>
    public static MemoryUse UseOf(RedisInfo info, IReadOnlyDictionary<string, string> settings)
    {
        var reported = settings.GetValueOrDefault(VolumeReport.Directive, "").Split(Prefix) is [_, .., var rest]
            ? rest.Split('.')[0]
            : null;
        var mebibytes = int.TryParse(reported, NumberStyles.None, null, out var number) ? number : 0L;
        return new(info, mebibytes << 20);
    }

    /// <summary>
    /// Returns up to 1,000 remote addresses that had stopped reading at the pod's last check: 64 KiB or more were
    /// queued for them, with a closed TCP window or a retransmission.
    /// </summary>
    /// <param name="settings">A server's settings, with <see cref="PeersDirective"/>.</param>
    public static List<IPEndPoint> StalledPeersOf(IReadOnlyDictionary<string, string> settings) =>
        [.. settings.GetValueOrDefault(PeersDirective, "").Split(' ').Select(ParsePeer).OfType<IPEndPoint>()];

    /// <summary>
    /// Parses an address from /proc/net/tcp: 32-bit words, which are little-endian on amd64 and arm64.
    /// </summary>
    static IPEndPoint? ParsePeer(string text)
    {
        if (text.Split(':') is not [{ Length: 8 or 32 } address, { Length: 4 } port]
            || !(address + port).All(char.IsAsciiHexDigit))
        {
            return null;
        }

        byte[] bytes = [.. Convert.FromHexString(address).Chunk(4).SelectMany(Enumerable.Reverse)];
        return new(new IPAddress(bytes), Convert.ToInt32(port, 16));
    }
}
