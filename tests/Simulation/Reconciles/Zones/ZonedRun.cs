using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Containers.Tests;
using Slotwise.Simulation.Kubernetes.Hosts;
using Slotwise.Simulation.Laws;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Zones;

/// <summary>A cluster on hosts that share zones, with the default cluster-node-timeout.</summary>
sealed class ZonedRun
{
    const double Step = 0.05;

    /// <param name="zones">The zone of each host, as a letter.</param>
    public ZonedRun(string zones = "aabbcc", ulong seed = 1, NodeLossPolicy? nodeLoss = null)
    {
        World = new ClusterRun(seed, zones.Length) { NodeTimeout = 15000, NodeLoss = nodeLoss };
        foreach (var host in World.Kubernetes.Hosts)
        {
            host.Zone = $"{zones[host.Index]}";
        }
    }

    public ClusterRun World { get; }

    public bool IsQuorumSafe => World.ConditionOf("QuorumSafe")!.Status == "True";

    public bool AreAllSlotsWritable => SlotSet.UnionOf(World.Redis.Running.Select(OneWriter.Writable)).IsFull;

    public List<ServerProcess> Masters => [.. World.Redis.Running.Where(server => !server.View.Slots.IsEmpty)];

    /// <summary>The hosts of the zone with most masters.</summary>
    public List<Host> FullestZone =>
    [
        .. World.Kubernetes.Hosts.GroupBy(host => host.Zone)
            .MaxBy(zone => Masters.Count(master => zone.Contains(HostOf(master))))!,
    ];

    public Host HostOf(ServerProcess server)
    {
        var pod = World.Kubernetes.User.GetAsync<V1Pod>("default", server.Name, CancellationToken.None).Result;
        return World.Kubernetes.Hosts.Single(host => host.Name == pod.Spec!.NodeName);
    }

    public void Run(int shards, int replicas, Func<Task> body) => World.Run(shards, replicas, false, async () =>
    {
        await World.UntilAsync(() => World.ConditionOf("Fenced") is null or { Status: "True" });
        await World.PassAsync(10 + (10 * World.Simulator.NewRandom("phase").NextDouble()));
        await body();
    });

    /// <summary>Cuts these hosts' servers from all others and from the operator. Returns both sides.</summary>
    public (List<ServerProcess> Lost, List<ServerProcess> Left) Cut(
        List<Host> hosts, bool inward = true, bool outward = true)
    {
        var lost = World.Redis.Running.Where(server => hosts.Contains(HostOf(server))).ToList();
        var left = World.Redis.Running.Except(lost).ToList();
        var others = left.Select(server => server.Address).Concat([World.Operator.Address, Network.ApiServer]);
        foreach (var (near, far) in lost.SelectMany(server => others.Select(far => (server.Address, far))))
        {
            World.Network.CutOneWay(inward ? far : near, inward ? near : far);
            World.Network.CutOneWay(outward ? near : far, outward ? far : near);
        }

        return (lost, left);
    }

    /// <summary>Lets time pass, in which no slot may have two writers. True as soon as the condition holds.</summary>
    public async Task<bool> WatchAsync(double seconds, Func<bool>? until = null)
    {
        for (var passed = 0.0; passed < seconds; passed += Step)
        {
            await World.PassAsync(Step);
            var writable = World.Redis.Running.Select(OneWriter.Writable).ToList();
            Expect(writable.Sum(slots => slots.Count) == SlotSet.UnionOf(writable).Count, "a slot has two writers");
            if (until?.Invoke() == true)
            {
                return true;
            }
        }

        return false;
    }

    public void Expect(bool holds, string otherwise)
    {
        if (!holds)
        {
            var trace = World.Simulator.Trace.Lines.TakeLast(30);
            Assert.Fail(string.Join('\n', [otherwise, $"{World.ConditionOf("Reconciling")}", .. trace]));
        }
    }
}
