using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// A RedisRestore that is completed has brought its keys, and none leaves clients with a part of them.
/// </summary>
sealed class RestoredKeysAreRight() : Law("16", "a restore brings the right keys")
{
    bool _hasSeenEnd;

    public override void Tick()
    {
        if (_hasSeenEnd || !World.HasDamagedKeys
            || World.Restore is not { Status.State: JobReport.Completed, Spec: { DryRun: not true } spec })
        {
            return;
        }

        // A master that has failed since may have taken the keys with it.
        _hasSeenEnd = true;
        if (World.RestoredOn is not { } master || (World.Servers.Contains(master)
            && World.SlotsOf(master).Contains(RestoredKeys.Slot)
            && !RestoredKeys.AreRestored(master, spec.Mode == RestoreMode.Exact)))
        {
            Violated("the RedisRestore", "is completed, and the keys are not those of its source", "users rely on it");
        }
    }

    public override void AtEnd()
    {
        if (World.Cluster is { } cluster && !RedisClusterAnnotations.AcceptHalfRestore.IsOn(cluster)
            && World.Servers.FirstOrDefault(server => World.SlotsOf(server).Contains(RestoredKeys.Slot)
                && server.Users!.LetClientsRead && RestoredKeys.AreMixed(server)) is { } open)
        {
            Violated(open.Name, "serves a part of the restored keys", "nobody has accepted half a restore");
        }
    }
}
