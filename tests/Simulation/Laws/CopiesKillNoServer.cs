namespace Slotwise.Simulation.Laws;

/// <summary>No server is killed for the memory of a fork, or of a key that moves to another shard.</summary>
sealed class CopiesKillNoServer() : Law("22", "no fork and no slot move kills a server")
{
    public override void Tick()
    {
        if (World.Redis.KilledForMemory is [var server, ..])
        {
            Violated(server.Name, "was killed for the memory of a copy", "it may have had the last whole copy");
        }
    }
}
