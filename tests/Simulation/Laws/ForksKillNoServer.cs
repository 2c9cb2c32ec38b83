namespace Slotwise.Simulation.Laws;

/// <summary>No master is killed for the memory of the fork in which it copies its keys.</summary>
sealed class ForksKillNoServer() : Law("22", "no fork kills its server")
{
    public override void Tick()
    {
        if (World.Redis.KilledForMemory is [var server, ..])
        {
            Violated(server.Name, "was killed for the memory of its fork", "it may have had the last whole copy");
        }
    }
}
