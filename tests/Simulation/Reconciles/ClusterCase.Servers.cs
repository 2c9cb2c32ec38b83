using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles;

/// <summary>The servers, what an administrator tells them, and what happens to them.</summary>
sealed partial class ClusterCase
{
    const string Administrator = "administrator";

    /// <summary>The host of servers that are none of ours.</summary>
    const string Elsewhere = "elsewhere";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The servers of the cluster that run, in the order of their pods.</summary>
    public IReadOnlyList<ServerProcess> Servers =>
        [.. Redis.Running.Where(server => server.Setup.ConfigFile.Contains(ServersUid, StringComparison.Ordinal)).OrderBy(server => server.Name, StringComparer.Ordinal)];

    string ServersUid => Reconcilers.State.PodOrigin.FindServersUid(Cluster, Caches.StatefulSets.OwnedBy(Key), Caches.Pods.OwnedBy(Key));

    /// <summary>The server that runs in a pod.</summary>
    public ServerProcess Server(string pod) => Servers.Single(server => server.Name == pod);

    /// <summary>The master of a shard: of several the one that the others believe.</summary>
    public ServerProcess Master(int shard) => Servers.Where(server => IsOf(server, shard) && server.View is { IsMaster: true, Slots.IsEmpty: false }).MaxBy(server => server.View.ConfigEpoch) ?? throw new InvalidOperationException($"shard {shard} has no master");

    /// <summary>A replica of a shard, the one of the lowest ordinal.</summary>
    public ServerProcess Replica(int shard) => Servers.First(server => IsOf(server, shard) && !server.View.IsMaster);

    /// <summary>An administrator's commands, as one batch.</summary>
    public IReadOnlyList<RespValue> Ask(ServerProcess server, params IReadOnlyList<RedisCommand> commands)
    {
        IReadOnlyList<RespValue> replies = [];
        Simulator.Run(async () =>
        {
            await using var session = await Redis.NodesFor(Administrator).OpenAsync(server.ClientEndpoint, null, Patience, CancellationToken.None);
            replies = await session.ExecuteAsync(commands, Patience, CancellationToken.None);
        });
        return replies;
    }

    /// <summary>An administrator's command, which is not refused.</summary>
    public void Tell(ServerProcess server, params RedisArgument[] command)
    {
        var reply = Ask(server, new RedisCommand(command))[0];
        Assert.False(reply.IsError, reply.ToString());
    }

    /// <summary>A server of another cluster, or of none, at an address of its own.</summary>
    /// <param name="address">Where.</param>
    /// <param name="configFile">Where its configuration is; that proves whose server it is.</param>
    /// <param name="busPort">Where it gossips; this cluster's port unless it is another one's.</param>
    /// <param name="password">What its users must know; null to let in everybody.</param>
    public ServerProcess StartStranger(string address = "10.7.7.7", string configFile = "/run/slotwise/another-cluster/another-pod/redis.conf", int? busPort = null, string? password = null)
    {
        Network.Place(address, Elsewhere);
        return Redis.Start(new ServerSetup
        {
            Name = $"stranger-{address}",
            Address = address,
            Port = ClusterPorts.Data,
            BusPort = busPort ?? ClusterPorts.Bus(Key),
            ConfigFile = configFile,
            Volume = new Volume("stranger"),
            Directives = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["cluster-node-timeout"] = "5000", ["cluster-require-full-coverage"] = "no" },
            ReadUsers = password is null ? null : () => ServerUsers.Read($"user default on nopass +@all\nuser {Credentials.ReplicationUser} on {ServerUsers.Hash(password)}"),
        });
    }

    /// <summary>A process ends for good, and nobody is at its address any more.</summary>
    public void Remove(ServerProcess server)
    {
        server.Kill();
        Redis.RemoveAddress(server.Address);
    }

    /// <summary>Its process ends, and its kubelet has told of that.</summary>
    public void End(ServerProcess server)
    {
        var before = Restarts(server.Name);
        server.Kill();
        WaitUntil(() => Restarts(server.Name) > before);
    }

    /// <summary>Its process stands still, or goes on.</summary>
    public void Hang(ServerProcess server, bool isHanging = true) => Containers.Find(server.Name)!.IsPaused = isHanging;

    /// <summary>Nobody reaches it any more, and it reaches nobody, wherever pods come to be meanwhile.</summary>
    public void CutOff(ServerProcess server)
    {
        Isolate(server);
        Hide(server);
    }

    /// <summary>Nobody reaches a host any more, and it reaches nobody.</summary>
    public void CutOff(Kubernetes.Hosts.Host host)
    {
        foreach (var other in Kubernetes.Hosts.Where(other => other != host).Select(other => other.Name).Concat([Operator, Network.ApiServer]))
        {
            Network.Cut(host.Name, other);
        }
    }

    /// <summary>A replica loses its master and does not get in touch with it again, as one with a wrong password, until it may.</summary>
    public void HoldSync(ServerProcess replica, bool isHeld = true)
    {
        Tell(replica, "CONFIG", "SET", "masteruser", isHeld ? "nobody" : Credentials.ReplicationUser);
        if (isHeld && replica.View.Master is { } master)
        {
            // That cuts the connections of all replicas.
            Tell(master, "ACL", "LOAD");
            Wait(0.1);
        }
    }

    /// <summary>Somebody moves slots with other tools.</summary>
    public void GiveAway(ServerProcess from, ServerProcess to, SlotSet slots)
    {
        foreach (var slot in slots)
        {
            Tell(to, "CLUSTER", "SETSLOT", slot, "IMPORTING", from.View.Id);
            Tell(from, "CLUSTER", "SETSLOT", slot, "MIGRATING", to.View.Id);
            foreach (var key in from.View.Keys.KeysIn(slot, int.MaxValue).ToList())
            {
                Write(to, key);
                Tell(from, "DEL", key);
            }

            Tell(to, "CLUSTER", "SETSLOT", slot, "NODE", to.View.Id);
            Tell(from, "CLUSTER", "SETSLOT", slot, "NODE", to.View.Id);
        }
    }

    /// <summary>The operator alone reaches it.</summary>
    public void Isolate(ServerProcess server)
    {
        foreach (var host in Kubernetes.Hosts.Select(host => host.Name).Append(Elsewhere))
        {
            Network.Cut(server.Address, host);
        }
    }

    /// <summary>The operator alone does not reach it.</summary>
    public void Hide(ServerProcess server) => Network.Cut(server.Address, Operator);

    /// <summary>No server hears another one any more; what was on its way has arrived.</summary>
    public void CutApart()
    {
        foreach (var server in Servers)
        {
            Isolate(server);
        }

        Wait(3);
    }

    /// <summary>The host of a pod.</summary>
    public Kubernetes.Hosts.Host HostOf(string pod) => Kubernetes.Hosts.Single(host => host.Name == Pod(pod).Spec!.NodeName);

    int Restarts(string pod) => Pod(pod).Status!.ContainerStatuses!.Single(container => container.Name == ClusterNames.RedisContainer).RestartCount;

    static bool IsOf(ServerProcess server, int shard) => ClusterNames.IsPodOf(Key.Name, shard, server.Name);
}
