using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Laws;

/// <summary>While clients outside use a cluster, no slot moves to a pod that has never had an address for them.</summary>
sealed class NewShardsAreReachable() : Law("access", "slots move only to servers that clients outside can reach")
{
    /// <summary>A move that was planned before the cluster opened may go on.</summary>
    static readonly TimeSpan Lag = TimeSpan.FromSeconds(20);

    readonly SortedSet<string> _reachable = new(StringComparer.Ordinal);
    TimeSpan? _openSince;

    public override void Tick()
    {
        var routes = World.Cluster is { Spec.IsExposed: true } ? World.Published?.Routes.Where(route => route.Host is not null).ToList() : null;
        _openSince = routes is [_, ..] ? _openSince ?? World.Simulator.Now : null;
        _reachable.UnionWith(routes?.Select(route => route.Pod ?? "") ?? []);
    }

    public override void BeforeCommand(CommandSeen command)
    {
        if (command.Command.Name == "CLUSTER SETSLOT" && command.Command.ArgumentText(3).Equals("IMPORTING", StringComparison.OrdinalIgnoreCase) && _openSince is not null)
        {
            Tick();
            if (_openSince + Lag < command.Process.StartedAt && World.Servers.Contains(command.Process) && !_reachable.Contains(command.Process.Name))
            {
                Violated(command.Process.Name, $"is to import slot {command.Command.ArgumentText(2)} before it has an address", "clients outside lose that slot");
            }
        }
    }
}
