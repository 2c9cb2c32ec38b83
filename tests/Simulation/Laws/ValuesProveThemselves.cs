using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// A value that ends a server reaches one process, and that of a replica wherever one answers. It reaches another
/// process only if the first one's pod or host was taken away, so that nobody can tell what the value did. The pods of
/// a cluster that was never whole start with whatever the spec says.
/// </summary>
sealed class ValuesProveThemselves() : Law("14", "a change proves itself on one server")
{
    readonly SortedDictionary<string, (ServerProcess Server, string? PodUid)> _first = new(StringComparer.Ordinal);
    readonly SortedSet<string> _ofNewCluster = new(StringComparer.Ordinal);
    readonly HashSet<(ServerProcess Server, string Value)> _seen = [];
    bool _hasReplica;
    string _tls = "";

    public override void Planned(ClusterObservation observation, Plan plan)
    {
        var spec = observation.Cluster.Spec;
        _hasReplica = observation.Members.Any(pod => !pod.Server!.IsMaster && !pod.IsTerminating);
        if (!observation.WasFormed && spec.Config.TryGetValue(FatalValues.Directive, out var samples))
        {
            _ofNewCluster.Add($"{samples}");
        }

        if (!observation.WasFormed && World.Certificate == Certificates.Fatal)
        {
            _ofNewCluster.Add(Certificates.Fatal);
        }

        // Rules and directives are drawn anew each time. The certificate is new again after any change of TLS.
        var secret = observation.ReferencedSecrets.GetValueOrDefault(Certificates.SecretName);
        var tls = $"{spec.Tls} {secret?.Metadata.ResourceVersion}";
        if (tls != _tls)
        {
            _tls = tls;
            _first.Remove(Certificates.Fatal);
        }
    }

    public override void AfterCommand(CommandSeen command)
    {
        if (command.Command.Name is "CONFIG SET" or "ACL SETUSER")
        {
            Look(command.Process);
        }
    }

    public override void Tick()
    {
        foreach (var server in World.Servers)
        {
            Look(server);
        }
    }

    void Look(ServerProcess server)
    {
        foreach (var value in FatalValues.HeldBy(server).Except(_ofNewCluster))
        {
            if (!_seen.Add((server, value)))
            {
                continue;
            }

            if (!_first.TryGetValue(value, out var first) || WasTakenAway(first))
            {
                _first[value] = (server, World.PodOf(server.Name)?.Metadata.Uid);
                if (_hasReplica && server.View is { IsMaster: true, Slots.IsEmpty: false })
                {
                    Violated(server.Name, $"is a master, and gets {value} first", "a replica could have tried it");
                }
            }
            else
            {
                Violated(server.Name, $"gets {value} after {first.Server.Name}", "the value ends every server");
            }
        }
    }

    bool WasTakenAway((ServerProcess Server, string? PodUid) first) =>
        World.PodOf(first.Server.Name)?.Metadata is not { DeletionTimestamp: null } pod
        || pod.Uid != first.PodUid
        || World.Scenario.Incidents.Any(incident => incident.What is HostOff or HostCut or HostShutdown);
}
