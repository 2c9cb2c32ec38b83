using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Commands;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Tools.Plan;

namespace Slotwise.Simulation.Reconciles.Capacity;

/// <summary>A cluster whose keys lie under hash tags. The law of room is checked before every write.</summary>
sealed class Tenants
{
    public const long Mega = 1 << 20;

    /// <summary>Of a pod with 256 MiB.</summary>
    const long MaxMemory = 192 * Mega;

    const int KeysEach = 8;

    public Tenants(Func<RedisClusterSpec, RedisClusterSpec> change, string image = "redis:7.0", int shards = 3)
    {
        World = ClusterCase.Formed(shards, 0, spec => change(spec with { Image = image, Resources = Limit("256Mi") }));
        World.LongestPause = 5;
        World.Writing = AssertRoom;
    }

    public ClusterCase World { get; }

    public List<SlotSet> Layout => [.. Masters.Select(server => server.View.Slots)];

    public List<double> Bytes => [.. Masters.Select(server => (double)server.View.Keys.Bytes)];

    public List<double> Loads => Layout.ConvertAll(slots => slots.Sum(World.Redis.Traffic.GetValueOrDefault));

    public bool IsMoving => World.Status.Operation is not null
        && World.Commands[^1].Command.Name is "MIGRATE" or "CLUSTER SETSLOT" or "CLUSTER MIGRATESLOTS";

    IEnumerable<ServerProcess> Masters => World.Servers.Where(server => server.View.IsMaster);

    public static V1ResourceRequirements Limit(string memory) =>
        new() { Limits = new Dictionary<string, Quantity> { ["memory"] = memory } };

    public static void AssertEven(List<double> weights) =>
        Assert.All(weights, weight => Assert.InRange(weight / weights.Average(), 0.9, 1.1));

    /// <summary>Twenty tenants of unequal size for each shard, which hold these MiB together.</summary>
    public List<int> Draw(int seed, params int[] shards)
    {
        var (random, all) = (new Random(seed), new List<int>());
        foreach (var (slots, total) in Layout.Zip(shards))
        {
            var parts = random.GetItems<int>([.. slots], 20).Distinct().ToDictionary(at => at, _ => random.Next(1, 9));
            parts.ToList().ForEach(part => Set(part.Key, total * Mega * part.Value / parts.Values.Sum()));
            all.AddRange(parts.Keys);
        }

        return all;
    }

    public void Set(int slot, long bytes, int keys = KeysEach)
    {
        foreach (var key in Enumerable.Range(0, keys).Select(number => $"{SlotTags.Of(slot)}{number}"))
        {
            var holder = Masters.FirstOrDefault(one => one.View.Keys.TryGet(key, out _)) ?? World.OwnerOf(slot);
            holder.Data.Write(new(WriteKind.Set, key, new(ClusterCase.ValueOf(key), bytes / keys)));
            World.Expect([key]);
        }

        AssertRoom();
    }

    /// <summary>The law of rest: nothing is written, whatever happens between the passes.</summary>
    public void AssertRests(Action? meanwhile = null)
    {
        var (writes, events) = (World.Writes, World.Events.Count);
        for (var turn = 0; turn < 12; turn++)
        {
            meanwhile?.Invoke();
            World.Run(20);
        }

        Assert.Empty(World.Events.Skip(events));
        Assert.Equal(writes, World.Writes);
        World.AssertServed();
    }

    /// <summary>What a command sees.</summary>
    public ClusterObservation Glance(int? shards = null)
    {
        var nodes = World.Redis.NodesFor(ClusterCase.Operator);
        var observer = new ClusterObserver(World.Caches, nodes, World.Simulator.Time) { Usage = null };
        var spec = World.Cluster.Spec with { Shards = shards ?? World.Cluster.Spec.Shards };
        ClusterObservation? seen = null;
        World.Simulator.Run(async () =>
            seen = await observer.ObserveAsync(World.Cluster with { Spec = spec }, default));
        return seen!;
    }

    public Forecast Foresee(int? shards = null)
    {
        var passes = 300;
        return PlanSimulation.Run(Glance(shards), World.Cluster, refuse: _ => null, mayContinue: () => --passes > 0);
    }

    void AssertRoom() =>
        Assert.All(World.Redis.Running, server => Assert.InRange(ServerMemory.Used(server), 0, MaxMemory));
}
