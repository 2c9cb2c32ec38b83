using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;
using Slotwise.Testing;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>
/// Law 25: a refused or failed change leaves the cluster as it was. The seed draws the cluster's shape, whether the
/// operator crashes, and the order in which pods and nodes are lost.
/// </summary>
public sealed class BadChangeProperties
{
    static readonly int Seed = Sample.Seed;

    public static TheoryData<string> Changes => [.. BadChanges.All.Select(change => $"{change}")];

    [Fact]
    public void Every_field_has_a_bad_change()
    {
        var fields = typeof(RedisClusterSpec).GetProperties()
            .Where(property => property.CanWrite)
            .Select(property => JsonNamingPolicy.CamelCase.ConvertName(property.Name));

        Assert.Equal(fields.Order(), BadChanges.All.Select(change => change.Field).Distinct().Order());
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void Every_pod_returns_as_it_was_after_a_bad_change(string name)
    {
        var (index, change) = BadChanges.All.Index().Single(one => $"{one.Item}" == name);
        var random = new Random(HashOf(Seed, index));
        var roll = Start(change, random);
        var (world, spec) = (roll.World, roll.World.Cluster.Spec);
        var before = Describe(world);
        if (TryApply(world, change) is { } refusal)
        {
            Assert.Contains(change.Cause, refusal);
            Assert.Same(spec, world.Cluster.Spec);
            return;
        }

        world.RunUntil(() => world.Condition("Stalled").Message?.Contains(change.Cause) == true, within: 900);
        AwaitReturn();
        foreach (var pod in before.Keys.OrderBy(_ => random.Next()))
        {
            var uid = roll.Uids[pod];
            world.Delete<V1Pod>(pod);
            world.RunUntil(() => roll.Uids.GetValueOrDefault(pod, uid) != uid, within: 400);
            AwaitReturn();
        }

        var node = world.HostOf(before.Keys.ElementAt(random.Next(before.Count)));
        node.TurnOff();
        world.Run(random.Next(20, 400));
        node.TurnOn();
        AwaitReturn();

        world.AssertNoKeyLost();
        Assert.False(world.Condition("Ready") is { Status: "True" } ready
            && ready.ObservedGeneration == world.Cluster.Metadata.Generation);
        var revert = new JsonObject { ["spec"] = Undo(JsonOf(world.Cluster.Spec), JsonOf(spec)) };
        world.Patch<RedisCluster>(ClusterCase.Key.Name, revert.ToJsonString());
        world.Settle();
        Assert.Equal(before, Describe(world));

        void AwaitReturn()
        {
            var end = world.Simulator.Now + TimeSpan.FromMinutes(25);
            world.RunUntil(() => Describe(world).SequenceEqual(before) || world.Simulator.Now > end, within: 1600);
            var (now, status) = (Describe(world), world.Condition("Ready").Message);
            Assert.True(now.SequenceEqual(before), string.Join('\n', ["before:", .. before, "now:", .. now, status]));
        }
    }

    static int HashOf(int seed, int index) => unchecked((seed * 7919) + (index * 104729));

    static JsonNode? JsonOf(RedisClusterSpec spec) =>
        JsonSerializer.SerializeToNode(new RedisCluster { Spec = spec }, RedisCluster.JsonTypeInfo)!["spec"];

    /// <summary>Returns the merge patch that turns the present value into the former one.</summary>
    static JsonNode? Undo(JsonNode? present, JsonNode? former) => (present, former) is (JsonObject now, JsonObject then)
        ? new JsonObject(now.Concat(then).Select(field => field.Key).Distinct()
            .Select(key => KeyValuePair.Create(key, Undo(now[key], then[key]))))
        : former?.DeepClone();

    static Roll Start(BadChange change, Random random)
    {
        var replicas = random.Next(change.NeedsReplicas ? 1 : 0, 3);
        var hasVolumes = change.NeedsVolumes || replicas == 0 || random.Next(2) == 0;
        var shards = replicas == 1 && random.Next(2) == 0 ? 3 : 1;
        var roll = new Roll(shards, replicas, hasVolumes, spec => spec with
        {
            Image = BadChanges.WorkingImage,
            Resources = Capacity.Tenants.Limit("1Gi"),
        });
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"SLOTWISE_SEED={Seed}: {shards} shards, {replicas} replicas, volumes: {hasVolumes}");
        roll.World.LongestPause = 3;
        roll.World.Create(Certificates.Secret(ClusterCase.Key.Namespace, Certificates.Fatal));
        roll.World.Create(new V1Secret
        {
            Metadata = new() { Name = BadChanges.PasswordSecret, NamespaceProperty = ClusterCase.Key.Namespace },
            Data = new Dictionary<string, byte[]> { [Credentials.ClientPasswordKey] = "secret"u8.ToArray() },
        });
        if (random.Next(3) == 0)
        {
            roll.World.CrashAtEveryWrite();
        }

        return roll;
    }

    /// <summary>Returns the API server's refusal; null if it has accepted the change.</summary>
    static string? TryApply(ClusterCase world, BadChange change)
    {
        try
        {
            world.Patch<RedisCluster>(ClusterCase.Key.Name, change.Patch);
            return null;
        }
        catch (KubernetesApiException e)
        {
            return e.Message;
        }
    }

    /// <summary>The template, volume and settings of each pod that serves. The stamp covers the scripts.</summary>
    static SortedDictionary<string, string> Describe(ClusterCase world) => new((
        from server in world.Servers
        where !server.IsPaused
        where server.View is { IsServing: true } and ({ IsInSync: true } or { Slots.IsEmpty: false })
        let pod = world.Caches.Pods.Get(ClusterCase.Key with { Name = server.Name })
        where pod is { Metadata.DeletionTimestamp: null } && Conditions.IsReady(pod)
        let claim = VolumeClaims.UsesEmptyDir(pod.Spec)
            ? null
            : world.Caches.Claims.Get(ClusterCase.Key with { Name = $"data-{server.Name}" })
        let volume = $"{VolumeClaims.CapacityOf(claim)} {claim?.Spec?.StorageClassName}"
        let settings = $"{server.Config.Find(FatalValues.Directive)} {server.Config.Find("appendonly")} "
            + $"{server.Config.Find("maxmemory")} "
            + $"{server.Setup.Modules.Count} {server.Tls.Own is null} {FatalValues.HeldBy(server).Count()}"
        select (server.Name, $"{PodTemplates.StampOf(pod.Metadata)} {Roll.ImageOf(pod)} {volume} {settings}"))
        .ToDictionary(),
        StringComparer.Ordinal);
}
