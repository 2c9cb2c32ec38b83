using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Ways to damage a healthy cluster of which no key is lost by itself. Each acts on shards 0 and 1, on slots of its own.</summary>
static class Damage
{
    public static readonly IReadOnlyList<(string Name, Action<ClusterCase> Do)> All =
    [
        ("a node that is gone and that one server knows", LeaveGhost),
        ("a replaced replica", Replace),
        ("an intruder", Intrude),
        ("a slot that only its owner thinks is moving", world => Open(world, 100, isMarkedByTarget: false)),
        ("a slot whose keys are at the one that imports it", world => HalfMove(world, 101, isMarkedByOwner: false)),
        ("a slot in the middle of a move", world => HalfMove(world, 102, isMarkedByOwner: true)),
        ("a slot that goes to a node that is gone", OpenTowardsGhost),
        ("a master that lost slots", world => DeleteSlots(world, [world.Master(1)], 6000, 7000)),
        ("slots that nobody remembers", world => DeleteSlots(world, [.. world.Servers.OrderByDescending(server => server.View.Slots.Contains(200))], 200, 400)),
        ("a replica of the wrong master", Stray),
        ("a master whose process ended", world => Relieve(world, () => world.Master(1).Kill())),
        ("a failover", world => Relieve(world, () => Relay(world))),
    ];

    /// <summary>A replica that has not heard from its master for a moment refuses; it gives up after five seconds.</summary>
    static void Relay(ClusterCase world)
    {
        var replica = world.Replica(1);
        world.WaitUntil(() => !world.Ask(replica, new RedisCommand("CLUSTER", "FAILOVER"))[0].IsError);
        world.Wait(6);
    }

    static void Replace(ClusterCase world)
    {
        var replica = world.Replica(1);
        replica.Kill();
        world.Delete<V1Pod>(replica.Name, grace: 0);
    }

    /// <summary>With its copy of the wrong master: before that Redis itself may elect it in that one's place.</summary>
    static void Stray(ClusterCase world)
    {
        var (replica, master) = (world.Replica(0), world.Master(1));
        world.Tell(replica, "CLUSTER", "REPLICATE", master.View.Id);
        world.WaitUntil(() => replica.View.IsInSync);
    }

    static void Intrude(ClusterCase world)
    {
        var foreign = world.StartStranger();
        world.Tell(foreign, "CLUSTER", "MEET", world.Master(0).Address, foreign.Setup.Port, foreign.Setup.BusPort);
        world.WaitUntil(() => world.Servers.All(server => server.View.Knows(foreign.View.Id)));
    }

    /// <summary>All but one are told to forget it, and will hear of it again after a minute.</summary>
    static void LeaveGhost(ClusterCase world)
    {
        var ghost = Meet(world, "10.8.8.8");
        foreach (var server in world.Servers.Skip(1))
        {
            world.Tell(server, "CLUSTER", "FORGET", ghost.View.Id);
        }
    }

    static void Open(ClusterCase world, int slot, bool isMarkedByTarget)
    {
        if (isMarkedByTarget)
        {
            world.Tell(world.Master(1), "CLUSTER", "SETSLOT", slot, "IMPORTING", world.Master(0).View.Id);
        }

        world.Tell(world.Master(0), "CLUSTER", "SETSLOT", slot, "MIGRATING", world.Master(1).View.Id);
    }

    static void HalfMove(ClusterCase world, int slot, bool isMarkedByOwner)
    {
        // Of a slot without owner, because of another damage, clients write nothing.
        if (!world.Master(0).View.Slots.Contains(slot))
        {
            return;
        }

        world.Write(world.Master(0), world.NewKey(slot));
        world.Tell(world.Master(1), "CLUSTER", "SETSLOT", slot, "IMPORTING", world.Master(0).View.Id);
        world.Write(world.Master(1), world.NewKey(slot));
        if (isMarkedByOwner)
        {
            Open(world, slot, isMarkedByTarget: false);
        }

        world.Wait(0.1);
    }

    /// <summary>
    /// Another one becomes the master of the second shard. Not while it imports slots: replicas of Redis do not know of that, so after these two accidents nobody could tell
    /// where the keys are.
    /// </summary>
    static void Relieve(ClusterCase world, Action relieve)
    {
        if (world.Master(1).View.OpenSlots.Importing.IsEmpty)
        {
            relieve();
        }
    }

    static void OpenTowardsGhost(ClusterCase world)
    {
        var owner = world.Master(0);
        var ghost = Meet(world, "10.9.9.9", isAlive: true);
        world.Tell(owner, "CLUSTER", "SETSLOT", 103, "MIGRATING", ghost.View.Id);
        world.Remove(ghost);
    }

    static void DeleteSlots(ClusterCase world, IReadOnlyList<ServerProcess> servers, int first, int last)
    {
        foreach (var server in servers)
        {
            // One that knows of no owner refuses.
            world.Ask(server, new RedisCommand("CLUSTER", "DELSLOTSRANGE", first, last));
        }
    }

    /// <summary>A node that all servers come to know, and that ends for good.</summary>
    static ServerProcess Meet(ClusterCase world, string address, bool isAlive = false)
    {
        var ghost = world.StartStranger(address, $"/run/slotwise/{world.Cluster.Metadata.Uid}/gone/redis.conf");
        world.Tell(ghost, "CLUSTER", "MEET", world.Master(0).Address, ghost.Setup.Port, ghost.Setup.BusPort);
        world.WaitUntil(() => world.Servers.All(server => server.View.Knows(ghost.View.Id)));
        if (!isAlive)
        {
            world.Remove(ghost);
        }

        return ghost;
    }
}
