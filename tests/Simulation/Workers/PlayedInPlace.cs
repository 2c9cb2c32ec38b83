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
        var mayWrite = Play.Listen(masters) == RestoreStage.Writing && masters.TrueForAll(MasterKeys.TakesWrites);
        _written = mayWrite && second > 0 ? _written + 1 : 0;
        if (!mayWrite)
        {
            return null;
        }

        World.OpenDuringRestore ??= masters.Find(master => task.IsExact && master.Users!.LetClientsRead)?.Name;
        return Play.Write(masters, isLast: _written == Seconds);
    }
}
