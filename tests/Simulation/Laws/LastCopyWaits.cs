using Slotwise.Simulation.Containers;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// The preStop hooks never let the last server with a shard's keys end while its grace period would let it wait for the
/// next pod. The ledger does not see that, as it excuses what only deleted pods had.
/// </summary>
sealed class LastCopyWaits() : Law("1", "the last copy waits for the next pod")
{
    /// <summary>For so long after a server was lost, a hook may still have counted on it.</summary>
    static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(20);

    readonly SortedDictionary<string, TimeSpan> _lostAt = new(StringComparer.Ordinal);
    List<(ServerProcess Server, RedisContainer Container)> _holders = [];

    public override void Tick()
    {
        if (World.Scenario.Shape.HasVolumes || World.Cluster?.Status?.VolumeSize is not null || World.IsDeleted)
        {
            _holders = [];
            return;
        }

        var ended = _holders.Where(holder => holder.Container.End is not null).ToList();
        foreach (var (server, _) in ended.Where(holder => !holder.Container.HasHookEndedEarly))
        {
            _lostAt[ShardOf(server)] = World.Simulator.Now;
        }

        _holders =
        [
            .. from server in World.Servers
               let container = World.Containers.Find(server.Name)
               where container?.Server == server && World.Ledger.Entries.Any(entry => Holds(server, entry))
               select (server, container),
        ];
        foreach (var (server, _) in ended.Where(holder => WasLastCopy(holder.Server)))
        {
            Violated(
                server.Name,
                "its hook let it end, and no other server has its keys",
                "its grace period had time left to wait for the next pod");
        }
    }

    /// <summary>No hook can save the keys of a server that hangs.</summary>
    bool WasLastCopy(ServerProcess server) =>
        !FatalValues.HangsForGood(server)
        && !(_lostAt.TryGetValue(ShardOf(server), out var at) && World.Simulator.Now - at < Aftermath)
        && !_holders.Exists(holder => ShardOf(holder.Server) == ShardOf(server))
        && World.Ledger.Entries.Any(entry => Holds(server, entry) && !World.HasCopy(entry, version: 0));

    static bool Holds(ServerProcess server, LedgerEntry entry) =>
        VersionedValue.Read(server.Data.Keys, entry) is not null;

    static string ShardOf(ServerProcess server) => server.Name[..server.Name.LastIndexOf('-')];
}
