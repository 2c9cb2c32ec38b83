using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Describes the observed servers of a move for <see cref="MoveMemory"/>.</summary>
public static class MoveParties
{
    /// <summary>The memory of a server without keys.</summary>
    const long EmptyServer = 16 << 20;

    /// <summary>Returns those of the source, the target and the target's replicas that have a memory limit.</summary>
    /// <param name="target">Null for a shard that has no master yet.</param>
    /// <param name="otherKeys">The bytes of the keys that the target receives first.</param>
    public static IEnumerable<MoveParty> Of(ClusterView view, Member source, Member? target, long otherKeys)
    {
        var receivers = target is null
            ? [NewReceiver(view.Spec, otherKeys)]
            : view.ReplicasOf(target.Id).Select(replica => Of(replica, MoveRole.TargetReplica, otherKeys))
                .Prepend(Of(target, MoveRole.Target, otherKeys));
        return receivers.Prepend(Of(source, MoveRole.Source, otherKeys: 0)).OfType<MoveParty>();
    }

    static MoveParty? NewReceiver(RedisClusterSpec spec, long otherKeys) =>
        RedisConfig.MemoryLimit(spec.Resources) is { } limit
            ? new MoveParty(
                "a new server",
                spec.ReplicasPerShard > 0 ? MoveRole.TargetReplica : MoveRole.Target,
                new(EmptyServer + otherKeys, (long)limit),
                RedisConfig.IsAppendOnly(spec))
            : null;

    static MoveParty? Of(Member member, MoveRole role, long otherKeys)
    {
        // Keys beyond maxmemory are evicted or refused.
        var info = member.Server.Info;
        var added = info.MaxMemory > 0 ? Math.Clamp(info.MaxMemory - info.UsedMemory, 0, otherKeys) : otherKeys;
        return ForkHeadroom.LimitOf(member.Pod) is { } limit
            ? new MoveParty($"{member}", role, new(member.Server.Memory.SteadyState + added, limit), info.IsAofEnabled)
            : null;
    }
}
