namespace Slotwise.Reconcilers.State;

/// <summary>Computes how much memory headroom servers have for the keys of additional slots.</summary>
public static class MemoryHeadroom
{
    /// <summary>The percentage of a server's memory that slot moves leave free for buffers and writes.</summary>
    public const int ReservedPercent = 10;

    /// <summary>
    /// Returns how many more bytes of keys a shard can receive: the least among the master and its replicas; null
    /// without a memory limit.
    /// </summary>
    public static long? OfShard(ClusterView view, Member? master) =>
        FindTightest(view, master) is { } tightest && CapacityOf(view, tightest) is not null
            ? OfServer(view, tightest)
            : null;

    public static Member? FindTightest(ClusterView view, Member? master) => view.Members
        .Where(member => master is not null && (member.Id == master.Id || member.Server.Myself.MasterId == master.Id))
        .MinBy(member => OfServer(view, member));

    /// <summary>Returns how many more bytes of keys a server can receive.</summary>
    public static long OfServer(ClusterView view, Member member) => CapacityOf(view, member) is { } capacity
        ? Math.Max(0, (long)(capacity * (100.0 - ReservedPercent) / 100) - member.Server.Info.UsedMemory)
        : long.MaxValue;

    /// <summary>Returns how many bytes a server may use in total; null without a limit.</summary>
    public static long? CapacityOf(ClusterView view, Member member)
    {
        var limit = RedisConfig.MaxMemory(view.Spec, RedisConfig.MemoryLimit(view.Spec.Resources));
        return member.Server.Info.MaxMemory is > 0 and var maxMemory
            ? Math.Min(maxMemory, limit ?? long.MaxValue)
            : limit;
    }
}
