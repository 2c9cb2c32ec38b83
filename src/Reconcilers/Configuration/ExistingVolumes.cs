using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Checks that the keys fit into <c>maxmemory</c> when a cluster is created on existing volumes. The size of the keys
/// is unknown until they are loaded, so the servers start with <c>maxmemory 0</c>, which evicts nothing.
/// </summary>
public static class ExistingVolumes
{
    /// <summary>
    /// Before version 7.4, a server has one hash table for all keys and one for their TTLs. A full server does not grow
    /// them, but loading does. That adds up to one pointer for each key in each table.
    /// </summary>
    const int TableGrowthPerKey = 16;

    /// <summary>
    /// How far loaded keys may exceed <c>maxmemory</c>, as clients write between the end of loading and the check.
    /// </summary>
    const int TolerancePercent = 2;

    /// <summary>Whether any PVC is older than the cluster.</summary>
    public static bool Exist(ClusterView view) => view.GetOrCompute(nameof(ExistingVolumes), view =>
        view.Observation.Objects.Claims.Any(claim =>
            claim.Metadata.CreationTimestamp < view.Observation.Cluster.Metadata.CreationTimestamp));

    /// <summary>
    /// Whether a server that started on an existing volume still has <c>maxmemory 0</c>, which evicts nothing.
    /// </summary>
    public static bool IsUnlimited(ClusterView view, Member member) => member.Server.Info.MaxMemory == 0 && Exist(view);

    /// <summary>
    /// Whether the keys that a master loaded from an existing volume need more than this <c>maxmemory</c>. A small
    /// excess is tolerated: the former <c>maxmemory</c> is unknown, and a full cache can be slightly above it after
    /// loading.
    /// </summary>
    public static bool KeysExceed(Member master, long maxMemory)
    {
        var info = master.Server.Info;
        var tableGrowth = master.Version is { Major: 7, Minor: < 4 } ? info.KeyCount * TableGrowthPerKey : 0;
        return info.KeyMemory - tableGrowth > maxMemory + (maxMemory / 100 * TolerancePercent);
    }

    /// <summary>
    /// Whether a server of a cluster on existing volumes is up before its shard's master has loaded its keys. It must
    /// not get a <c>maxmemory</c> yet, because it may sync more keys than that and evict them after a failover.
    /// </summary>
    public static bool AwaitMaster(ClusterView view) =>
        view is { Observation.WasFormed: false, AllowsEviction: false }
        && view.Members.Any(member => IsUnlimited(view, member) && view.MasterOf(member.Shard) is null);

    /// <summary>
    /// Whether redis.conf must keep the <c>maxmemory 0</c> with which servers load existing volumes, because a master
    /// is not responding yet, and its keys may exceed the desired limit.
    /// </summary>
    public static bool KeepFileUnlimited(ClusterView view) =>
        Exist(view)
        && view is { AllowsEviction: false, ServedSlots.IsFull: false }
        && ConfigState.Of(view).StartupValue(MemoryLimit.Directive) == "0";

    /// <summary>Reports a server that was OOM-killed while loading its existing volume; null if none was.</summary>
    public static Refusal? RefuseOutOfMemory(ClusterView view) =>
        !view.Observation.WasFormed
        && Exist(view)
        && view.Observation.Pods.FirstOrDefault(pod => pod is { Server: null, RanOutOfMemory: true }) is { } killed
            ? new Refusal(
                "InsufficientMemory",
                $"{killed.Name} {OomKill.Message} while it loaded the keys on its existing volume. "
                + "Raise spec.resources.limits.memory to the limit of the cluster that wrote them. "
                + "The keys stay on the volume, and a server cannot evict any before it has loaded them all")
            : null;
}
