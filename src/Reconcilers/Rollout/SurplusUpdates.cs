using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Finds the shards that are updated although a scale-in removes them, because they cannot be emptied as they are.
/// </summary>
static class SurplusUpdates
{
    public static IEnumerable<int> Find(ClusterView view) => view.SurplusShards.Where(shard =>
        MoveVersions.FindStuck(view).Any(move => move.Target.Shard == shard)
        || NeedsMoreMemory(view, shard)
        || NeedsOtherImage(view, shard));

    /// <summary>Whether the shard's servers keep crashing during moves, and the spec has another image.</summary>
    static bool NeedsOtherImage(ClusterView view, int shard) =>
        MoveKill.Annotation.Read(view.StatefulSet(shard)) is { Count: > 1 } kill && kill.Image != view.Spec.Image;

    /// <summary>Whether the spec has a higher memory limit, and the shard's own is too low to send its keys.</summary>
    static bool NeedsMoreMemory(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is not { } master
            || view.Observation.PodsOf(shard).Min(ForkHeadroom.LimitOf) is not { } limit
            || limit >= RedisConfig.MemoryLimit(view.Spec.Resources))
        {
            return false;
        }

        var server = master.Server;
        MoveParty[] source =
            [new($"{master}", MoveRole.Source, new(server.Memory.SteadyState, limit), server.Info.IsAofEnabled)];
        return MoveKill.Annotation.IsOn(view.StatefulSet(shard))
            || view.Observation.Usage.LargeKeys.In(server.Slots)
                .Any(key => MoveMemory.FindShortage(source, key, isJob: false) is not null);
    }
}
