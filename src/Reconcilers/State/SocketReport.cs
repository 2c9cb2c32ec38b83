using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// cgroup v2 charges socket buffers to the container, and INFO does not show them. The memory watch of start.sh puts
/// them into the server's title, as <c>sockets-MEBIBYTES.</c>
/// </summary>
public static class SocketReport
{
    const string Prefix = "sockets-";

    /// <param name="info">A server's INFO.</param>
    /// <param name="settings">Its settings, with <see cref="VolumeReport.Directive"/>.</param>
    public static MemoryUse UseOf(RedisInfo info, IReadOnlyDictionary<string, string> settings)
    {
        var reported = settings.GetValueOrDefault(VolumeReport.Directive, "").Split(Prefix) is [_, .., var rest]
            ? rest.Split('.')[0]
            : null;
        var mebibytes = int.TryParse(reported, NumberStyles.None, null, out var number) ? number : 0L;
        return new(info, mebibytes << 20);
    }
}
