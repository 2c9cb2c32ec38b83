using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>A Job takes some seconds with the same masters. It begins again if they change, and may give up.</summary>
abstract class PlayedJob(RunWorld world, ContainerStart start, string user) : Worker(world, start, user)
{
    const int MostFailures = 20;

    List<ServerProcess> _masters = [];
    int _second;
    int _failures;

    protected sealed override void Work()
    {
        if (World.Simulator.Now < World.Backups.DownUntil)
        {
            Exit(1, new JobReport("StoreRefused", "the store refuses").ToJson());
        }
        else if (FindMasters() is { } masters && masters.TrueForAll(CanUse))
        {
            _second = masters.SequenceEqual(_masters) ? _second + 1 : 0;
            _masters = masters;
            if (Advance(masters, _second) is { } report)
            {
                Exit(0, report.ToJson());
            }
        }
        else if (++_failures < MostFailures)
        {
            _masters = [];
        }
        else
        {
            Exit(1, new JobReport("ClusterUnavailable", "a master is missing") { IsTransient = true }.ToJson());
        }
    }

    protected virtual bool CanUse(ServerProcess master) => true;

    /// <returns>Null while there is more to do.</returns>
    protected abstract JobReport? Advance(List<ServerProcess> masters, int second);
}
