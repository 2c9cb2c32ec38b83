using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Reconciles;

namespace Slotwise.Simulation.Takeover;

/// <summary>
/// Clusters of the first release are taken over whole and without a restart, whatever that release was in the middle
/// of. Each begins as its operator left it: see the file of that name.
/// </summary>
public sealed class TakeoverTests
{
    [Fact]
    public void A_settled_cluster_is_left_alone_after_the_first_round_of_writes()
    {
        var world = RecordedCluster.Restore("settled");
        var before = Containers(world);

        world.Settle();
        var writes = world.Writes;
        world.Run(60);

        Assert.Equal(writes, world.Writes);
        Assert.Equal(before, Containers(world));
        world.AssertShape(3, 1);
    }

    /// <summary>The first release had noted the failover, and ended before it asked the replica.</summary>
    [Theory]
    [InlineData("failover", 3)]
    [InlineData("failover-without-majority", 2)]
    public void A_lost_master_is_replaced_although_its_failover_is_noted_already(string recording, int shards)
    {
        var world = RecordedCluster.Restore(recording);
        var before = Containers(world);
        Assert.Equal((shards * 2) - 1, before.Count);

        world.RunUntil(() => ServedSlots(world) == SlotSet.SlotCount, within: 15);
        world.Settle();

        Assert.Empty(Changed(world, before));
        world.AssertShape(shards, 1);
    }

    [Theory]
    [InlineData("scale-out", 5)]
    [InlineData("scale-in", 3)]
    public void Slots_that_were_half_way_arrive_and_the_others_follow(string recording, int shards)
    {
        var world = RecordedCluster.Restore(recording);
        var before = Containers(world);
        Assert.Contains(world.Servers, server => server.View is { IsMaster: true, OpenSlots.Importing.IsEmpty: false });

        world.Settle();

        Assert.Empty(Changed(world, before));
        world.AssertShape(shards, 1);
    }

    [Fact]
    public void A_roll_leaves_the_pod_alone_that_has_the_new_image_already()
    {
        var world = RecordedCluster.Restore("roll");
        var before = Containers(world);
        var done = Assert.Single(world.Caches.Pods.List(), pod => ImageOf(pod) == "redis:7.0.9").Metadata.Name!;

        world.Settle();

        Assert.Equal(before.Keys.Where(pod => pod != done), Changed(world, before));
        Assert.All(world.Caches.Pods.List(), pod => Assert.Equal("redis:7.0.9", ImageOf(pod)));
        world.AssertShape(3, 1);
    }

    static int ServedSlots(ClusterCase world) =>
        world.Servers.Where(server => server.View.AcceptsWrites).Sum(server => server.View.Slots.Count);

    static string? ImageOf(V1Pod pod) => pod.Spec!.Containers.Single().Image;

    /// <summary>The container of each running server. A restart makes another one, even in the same pod.</summary>
    static SortedDictionary<string, string> Containers(ClusterCase world)
    {
        var pods = world.Servers.Select(server => world.Pod(server.Name));
        return new(pods.ToDictionary(pod => pod.Metadata.Name!, ContainerOf), StringComparer.Ordinal);
    }

    static string ContainerOf(V1Pod pod) => $"{pod.Metadata.Uid} {pod.Status!.ContainerStatuses!.Single().ContainerID}";

    /// <summary>The pods that are still wanted and had to start again.</summary>
    static IEnumerable<string> Changed(ClusterCase world, SortedDictionary<string, string> before) =>
        from pod in Containers(world)
        where before.ContainsKey(pod.Key) && before[pod.Key] != pod.Value
        select pod.Key;
}
