using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// A master that lives when it is replaced without votes takes no write then, and none later while its successor does.
/// Unlike <see cref="OneWriter"/>, this law allows no overlap at all.
/// </summary>
sealed class FenceHolds() : Law("4", "a fenced master and its successor never both take writes")
{
    readonly List<(ServerProcess Master, ServerProcess Successor)> _replaced = [];

    public override void BeforeCommand(CommandSeen command)
    {
        var candidate = command.Process;
        var master = World.Servers.FirstOrDefault(server =>
            server.View.Id == candidate.View.MasterId && server.View.History == candidate.View.History);
        if ((command.Command.Name, command.Command.ArgumentText(2)) != ("CLUSTER FAILOVER", "TAKEOVER")
            || master is null)
        {
            return;
        }

        _replaced.Add((master, candidate));
        if (!OneWriter.Writable(master).IsEmpty)
        {
            Violated(candidate.Name, $"replaces {master.Name}, which still takes writes", "those writes are lost");
        }
    }

    public override void Tick()
    {
        _replaced.RemoveAll(pair => !pair.Master.IsRunning || !pair.Master.View.IsMaster || !pair.Successor.IsRunning);
        foreach (var (master, successor) in _replaced)
        {
            if (OneWriter.Writable(master).Overlaps(OneWriter.Writable(successor)))
            {
                Violated(master.Name, $"takes writes again beside {successor.Name}", "those writes are lost");
            }
        }
    }
}
