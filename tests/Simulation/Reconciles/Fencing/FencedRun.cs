using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Containers.Tests;
using Slotwise.Simulation.Laws;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Fencing;

/// <summary>A cluster with nodeLoss: Fast. Every 5 ms of a wait, no shard may have two writers.</summary>
sealed class FencedRun(ulong seed = 1, ILogger? logger = null)
{
    const double Step = 0.005;

    public ClusterRun World { get; } =
        new(seed, logger: logger) { NodeTimeout = 15000, NodeLoss = NodeLossPolicy.Fast };

    public string Operator => World.Operator.Address;

    public bool IsFenced => World.IsReady && World.ConditionOf("Fenced")?.Status == "True";

    /// <summary>For how long some master has refused writes for want of a replica.</summary>
    public double RefusedFor { get; private set; }

    public static bool Writes(ServerProcess server) => server.IsRunning && !OneWriter.Writable(server).IsEmpty;

    public void Run(int shards, int replicas, Func<Task> body) => World.Run(shards, replicas, false, async () =>
    {
        await World.UntilAsync(() => IsFenced);
        foreach (var master in World.Redis.Running.Where(Writes))
        {
            var key = Enumerable.Range(0, 99).First(number => master.View.Slots.Contains(SlotHash.Of($"{number}")));
            master.Data.Write(new WriteOperation(WriteKind.Set, $"{key}", new StoredValue("x")));
        }

        await WatchAsync(1 + World.Simulator.NewRandom("phase").NextDouble());
        await body();
    });

    public (ServerProcess Master, ServerProcess Replica) Shard(int shard)
    {
        var master = World.Server(World.MasterOf(shard));
        return (master, World.Redis.Running.First(server => server.View.Master == master));
    }

    /// <summary>Cuts these addresses from all other servers, the operator and the API server.</summary>
    public void Cut(string[] side, bool inward = true, bool outward = true)
    {
        var all = World.Redis.Running.Select(server => server.Address).Concat([Operator, Network.ApiServer]);
        foreach (var (near, far) in side.SelectMany(near => all.Except(side).Select(far => (near, far))))
        {
            World.Network.CutOneWay(inward ? far : near, inward ? near : far);
            World.Network.CutOneWay(outward ? near : far, outward ? far : near);
        }
    }

    public async Task HealAsync()
    {
        World.Network.MendAll();
        await WatchAsync(20);
        await World.UntilAsync(() => IsFenced, within: 200);
    }

    public Task ChangeAsync(string patch) => World.Kubernetes.User.MergePatchAsync<RedisCluster>(
        "default", "orders", JsonNode.Parse(patch)!.AsObject(), subresource: null, CancellationToken.None);

    public Task DeleteAsync(ServerProcess server) =>
        World.Kubernetes.User.DeleteAsync<V1Pod>("default", server.Name, new DeleteOptions(), CancellationToken.None);

    public async Task WatchAsync(double seconds)
    {
        for (var passed = 0.0; passed < seconds; passed += Step)
        {
            await World.PassAsync(Step);
            RefusedFor += World.Redis.Running.Any(server => server.Replication.LacksReplicas) ? Step : 0;
            var shards = World.Redis.Running.Where(Writes).Select(server => server.Name[..^2]).ToList();
            Expect(shards.Distinct().Count() == shards.Count, "two servers of a shard take writes");
        }
    }

    public void Expect(bool holds, string otherwise)
    {
        if (!holds)
        {
            Assert.Fail(string.Join('\n', [otherwise, .. World.Simulator.Trace.Lines.TakeLast(40)]));
        }
    }
}
