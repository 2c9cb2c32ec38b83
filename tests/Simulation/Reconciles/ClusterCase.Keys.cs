using System.Globalization;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles;

/// <summary>What clients wrote, and what must hold in the end.</summary>
sealed partial class ClusterCase
{
    readonly SortedDictionary<string, string> _written = new(StringComparer.Ordinal);

    /// <summary>A cluster that serves, with keys in it; what happened while it formed is forgotten.</summary>
    public static ClusterCase Formed(int shards = 3, int replicas = 1, Func<RedisClusterSpec, RedisClusterSpec>? change = null, int hosts = 3, int keys = 200, bool startsAlways = false,
        PodScripts? scripts = null)
    {
        var world = new ClusterCase(hosts, startsAlways) { Scripts = scripts ?? ConfigMaps.Scripts };
        world.Form(NewCluster(shards, replicas, change));
        world.Fill(keys);
        return world;
    }

    /// <summary>Has a cluster form quickly, as nothing is to happen meanwhile.</summary>
    public void Form(RedisCluster cluster)
    {
        Kubernetes.Pace = 0.05;
        Create(cluster);
        Settle();
        Kubernetes.Pace = 1;
    }

    /// <summary>Clients write as many new keys.</summary>
    public void Fill(int count)
    {
        var names = Enumerable.Range(_written.Count, count).Select(number => string.Create(CultureInfo.InvariantCulture, $"key:{number}")).ToList();
        foreach (var keys in names.GroupBy(key => OwnerOf(SlotHash.Of(key))))
        {
            Write(keys.Key, [.. keys]);
        }

        // Until replicas have them.
        Wait(0.1);
    }

    /// <summary>Every key says to be that large from now on.</summary>
    public void Enlarge(int size)
    {
        foreach (var keys in _written.Keys.GroupBy(key => OwnerOf(SlotHash.Of(key))))
        {
            Ask(keys.Key, [.. keys.Select(key => new RedisCommand("RESTORE", key, 0, string.Create(CultureInfo.InvariantCulture, $"{size}:{_written[key]}"), "REPLACE"))]);
        }

        Wait(0.1);
    }

    /// <summary>Clients write keys to a server that owns their slots or imports them.</summary>
    public void Write(ServerProcess server, params IReadOnlyList<string> keys)
    {
        foreach (var reply in Ask(server, [.. keys.SelectMany(key => (RedisCommand[])[new RedisCommand("ASKING"), new RedisCommand("SET", key, ValueOf(key))])]))
        {
            Assert.False(reply.IsError, reply.ToString());
        }

        Expect(keys);
    }

    /// <summary>Clients wrote keys before this world began.</summary>
    public void Expect(IEnumerable<string> keys)
    {
        foreach (var key in keys)
        {
            _written[key] = ValueOf(key);
        }
    }

    /// <summary>What clients write to a key.</summary>
    public static string ValueOf(string key) => $"value of {key}";

    /// <summary>Clients deleted all keys of these slots, or gave them up.</summary>
    public void Forget(SlotSet slots)
    {
        foreach (var key in _written.Keys.Where(key => slots.Contains(SlotHash.Of(key))).ToList())
        {
            _written.Remove(key);
        }
    }

    /// <summary>Clients deleted or changed this key.</summary>
    public void Forget(string key) => _written.Remove(key);

    /// <summary>A key of that slot that nobody wrote yet.</summary>
    public string NewKey(int slot)
    {
        for (var number = 0; ; number++)
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"slot:{number}");
            if (SlotHash.Of(key) == slot && !_written.ContainsKey(key))
            {
                return key;
            }
        }
    }

    public ServerProcess OwnerOf(int slot) => Servers.First(server => server.View.IsMaster && server.View.Slots.Contains(slot));

    /// <summary>Every key is on some server, if only on a replica, with its value.</summary>
    public void AssertNoKeyLost() => Assert.Empty(_written.Where(entry => !Servers.Any(server => Holds(server, entry.Key, entry.Value))).Select(entry => entry.Key));

    /// <summary>Every key is where clients look for it, on the master that owns its slot, and on no other.</summary>
    public void AssertServed()
    {
        var masters = Servers.Where(server => server.View.IsMaster).ToList();
        foreach (var (key, value) in _written)
        {
            var holders = masters.Where(server => server.View.Keys.TryGet(key, out _)).ToList();
            Assert.True(
                holders is [var holder] && Holds(holder, key, value) && holder.View.Slots.Contains(SlotHash.Of(key)),
                $"{key} of slot {SlotHash.Of(key)} is on {string.Join(", ", holders.Select(server => server.Name))}");
        }
    }

    /// <summary>
    /// All slots have exactly one owner, on which all servers agree; no slot is open; nobody knows a node that is not there; replicas are copies; every key is served.
    /// </summary>
    public void AssertWhole(int shards, int replicas)
    {
        var servers = Servers;
        var masters = servers.Where(server => !server.View.Slots.IsEmpty).ToList();
        Assert.Equal(shards, masters.Count);
        Assert.Equal(shards * (1 + replicas), servers.Count);
        Assert.Equal(SlotSet.SlotCount, masters.Sum(master => master.View.Slots.Count));
        Assert.Equal(SlotSet.Full, masters.Aggregate(SlotSet.Empty, (all, master) => all.Union(master.View.Slots)));
        foreach (var server in servers)
        {
            Assert.All(servers, other => Assert.True(server.View.Knows(other.View.Id), $"{server.Name} does not know {other.Name}"));
            Assert.Equal(servers.Count, server.View.KnownNodes);
            Assert.All(masters, master => Assert.Equal(master.View.Slots, server.View.SlotsOf(master.View.Id)));
            Assert.True(!server.View.IsMaster || server.View.OpenSlots is { Importing.IsEmpty: true, Migrating.IsEmpty: true }, $"{server.Name} has open slots");
        }

        foreach (var master in masters)
        {
            var followers = servers.Where(server => server.View.MasterId == master.View.Id).ToList();
            Assert.Equal(replicas, followers.Count);
            Assert.All(followers, replica => Assert.Equal(master.View.Keys.Digest, replica.View.Keys.Digest));
        }

        AssertServed();
    }

    /// <summary>The same, and the objects and the status are those of a cluster of which nothing is left to be done.</summary>
    public void AssertShape(int shards, int replicas)
    {
        AssertWhole(shards, replicas);
        Assert.Equal(Enumerable.Range(0, shards).Select(shard => $"orders-{shard}"), Caches.StatefulSets.List().Select(set => set.Metadata.Name!));
        Assert.All(Caches.StatefulSets.List(), set => Assert.Equal(["slotwise.dev/applied", "slotwise.dev/formed"], NotesOf(set)));
        Assert.Equal(shards * (1 + replicas), Caches.Pods.List().Count);
        Assert.Equal(replicas == 0 ? 0 : shards, Caches.DisruptionBudgets.List().Count);
        Assert.Null(Status.Operation);
        Assert.Equal($"{shards * (1 + replicas)}/{shards * (1 + replicas)}", Status.Ready);
        Assert.Equal("True", Condition("Balanced").Status);
    }

    /// <summary>Without those that stay: what is remembered of failovers, of where nodes run, of templates and of the pace of moves, why pods were replaced, for people, and since when masters share a host.</summary>
    static IEnumerable<string> NotesOf(V1StatefulSet set) =>
        set.Metadata.Annotations!.Keys
            .Where(note => note.Split('/') is ["slotwise.dev", not ("common" or "failover" or "members" or "move-pace"
                or "moves" or "respread" or "seen-template" or "update")])
            .Order(StringComparer.Ordinal);

    static bool Holds(ServerProcess server, string key, string value) => server.View.Keys.TryGet(key, out var held) && held.Text == value;
}
