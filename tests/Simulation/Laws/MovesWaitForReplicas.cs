using Slotwise.Simulation.Redis.Replication;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// A slot move does not run ahead of a lagging replica of its target. The replica may lack one pipeline of MIGRATE
/// commands from each source, and a job may complete only within half a second after the lag began.
/// </summary>
sealed class MovesWaitForReplicas() : Law("27", "no move runs ahead of the target's replicas")
{
    const int CommandsPerPipeline = 8;

    static readonly TimeSpan JobWindow = TimeSpan.FromSeconds(0.5);

    /// <summary>The MIGRATE commands that were sent during each lag.</summary>
    readonly List<(ServerProcess Source, ReplicationLink Link, TimeSpan LagsSince)> _sent = [];

    public override void BeforeCommand(CommandSeen command)
    {
        if (command.Command.Name != "MIGRATE" || World.Redis.Find(command.Command.ArgumentText(1)) is not { } target)
        {
            return;
        }

        foreach (var link in target.Replication.Replicas.Where(link => link.LagsSince is not null))
        {
            var entry = (command.Process, link, link.LagsSince!.Value);
            _sent.Add(entry);
            if (_sent.Count(other => other == entry) > CommandsPerPipeline)
            {
                Violated(target.Name, $"gets more keys while {link.Replica.Name} lags", "its loss would lose old keys");
            }
        }
    }

    public override void Tick()
    {
        if (World.Redis.LongestLagAtTakeover > JobWindow)
        {
            Violated("a migration job", "completed while a replica of its target lagged", "that may lose old keys");
        }
    }
}
