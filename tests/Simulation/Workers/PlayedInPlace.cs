using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>The Job of a RedisRestore. It writes for some seconds, once the operator lets it.</summary>
sealed class PlayedInPlace(RunWorld world, ContainerStart start, InPlaceTask task)
    : PlayedJob(world, start, RestoreGrant.User)
{
    const int Seconds = 8;

    int _written;

    InPlacePlay Play => field ??= new(task, () => End is null);

    protected override JobReport? Advance(List<ServerProcess> masters, int second)
    {
        var stage = Play.Listen(masters);
        var owner = masters.First(master => master.View.Slots.Contains(RestoredKeys.Slot));
        if (stage == RestoreStage.Checking && !World.HasDamagedKeys
            && MasterKeys.TakesWrites(owner) && owner.Users!.LetClientsWrite)
        {
            World.HasDamagedKeys = true;
            RestoredKeys.Damage(owner);
        }

        var mayWrite = stage == RestoreStage.Writing && masters.TrueForAll(MasterKeys.TakesWrites);
        _written = mayWrite && second > 0 ? _written + 1 : 0;
        if (!mayWrite)
        {
            return null;
        }

        World.OpenDuringRestore ??= masters.Find(master => task.IsExact && master.Users!.LetClientsRead)?.Name;
        World.RestoredOn = _written == Seconds ? owner : World.RestoredOn;
        return Play.Write(masters, isLast: _written == Seconds);
    }
}
