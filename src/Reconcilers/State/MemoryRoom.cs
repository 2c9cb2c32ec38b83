namespace Slotwise.Reconcilers.State;

/// <summary>How much memory servers have for the keys of further slots.</summary>
public static class MemoryRoom
{
    /// <summary>Percent of its memory that moves leave free on a server, for buffers and the next writes.</summary>
    public const int KeptPercent = 10;

    /// <summary>Bytes that a master and each of its replicas can still take; null without a limit.</summary>
    public static long? RoomBehind(ClusterView view, Member? master) =>
        FindTightest(view, master) is { } tightest && CapacityOf(view, tightest) is not null
            ? RoomOf(view, tightest)
            : null;

    public static Member? FindTightest(ClusterView view, Member? master) => view.Members
        .Where(member => master is not null && (member.Id == master.Id || member.Server.Myself.MasterId == master.Id))
        .MinBy(server => RoomOf(view, server));

    /// <summary>Bytes that a server can still take.</summary>
    public static long RoomOf(ClusterView view, Member server) => CapacityOf(view, server) is { } capacity
        ? Math.Max(0, (long)(capacity * (100.0 - KeptPercent) / 100) - server.Server.Info.UsedMemory)
        : long.MaxValue;

    /// <summary>Bytes that a server may use; null without a limit.</summary>
    public static long? CapacityOf(ClusterView view, Member server)
    {
        var limit = RedisConfig.MaxMemory(view.Spec, RedisConfig.MemoryLimit(view.Spec.Resources));
        return server.Server.Info.MaxMemory is > 0 and var maxMemory
            ? Math.Min(maxMemory, limit ?? long.MaxValue)
            : limit;
    }
}
