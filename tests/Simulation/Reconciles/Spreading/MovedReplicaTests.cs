using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Reconciles.Volumes;

namespace Slotwise.Simulation.Reconciles.Spreading;

/// <summary>Replicas move where handovers cannot make a cluster survive the loss of a host or a zone.</summary>
public sealed class MovedReplicaTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("1Gi")]
    public void After_all_hosts_were_drained_in_turn_the_cluster_is_safe_again(string? storage)
    {
        var world = ClusterCase.Formed(change: spec => spec with { Storage = VolumeCase.Parse(storage) });
        var claims = Uids(world.Caches.Claims.List());
        foreach (var host in world.Kubernetes.Hosts)
        {
            world.Patch<V1Node>(host.Name, """{"spec":{"unschedulable":true}}""");
            host.Pods.Values.ToList().ForEach(pod => world.Delete<V1Pod>(pod.Name));
            world.Run(25);
            world.Settle();
            world.Cordon(false);
        }

        AssertBecomesSafe(world, shards: 3);
        Assert.Equal(claims, Uids(world.Caches.Claims.List()));
    }

    [Theory]
    [InlineData(3, "aabbc", 1)]
    [InlineData(4, "aabc", 2)]
    public void A_zone_that_comes_late_gets_replicas_with_new_volumes(int shards, string zones, int late)
    {
        var world = FormWithout(zones, late, shards, spec => spec with { Storage = VolumeCase.Parse("1Gi zonal") });

        AssertBecomesSafe(world, shards);
    }

    [Theory]
    [InlineData("respread is off")]
    [InlineData("the host has a taint")]
    public void No_replica_moves(string why)
    {
        var world = FormWithout("abc", 1, 3, spec => spec with { Scheduling = new() { Respread = why[0] != 'r' } });
        var pods = Uids(world.Caches.Pods.List());
        if (why[0] == 't')
        {
            world.Patch<V1Node>("host-2", """{"spec":{"taints":[{"key":"gpu","effect":"NoSchedule"}]}}""");
        }

        world.Run(200);

        Assert.Equal(pods, Uids(world.Caches.Pods.List()));
        Assert.Equal("False", world.Condition("QuorumSafe").Status);
    }

    [Fact]
    public void No_volume_is_given_up_for_a_class_that_is_gone()
    {
        var world = FormWithout("abc", 1, 3, spec => spec with { Storage = VolumeCase.Parse("1Gi zonal") });
        var claims = Uids(world.Caches.Claims.List());
        world.Kubernetes.Store.Delete<V1StorageClass>(null, "zonal", new());

        world.Run(200);

        Assert.Equal(claims, Uids(world.Caches.Claims.List()));
    }

    [Fact]
    public void Moves_get_rare_where_the_scheduler_puts_the_replica_back()
    {
        var world = FormWithout("abc", 1, 3, spec => spec);
        var places = world.Caches.Pods.List().ToDictionary(pod => pod.Metadata.Name!, pod => pod.Spec!.NodeName!);
        world.Schedule(pod => places[pod]);

        world.Run(900);

        Assert.Equal(2, world.Events.Count(line => line.Contains("PodReplaced", StringComparison.Ordinal)));
        world.AssertShape(3, 1);
    }

    /// <summary>The last hosts arrive when the cluster has formed.</summary>
    static ClusterCase FormWithout(string zones, int late, int shards, Func<RedisClusterSpec, RedisClusterSpec> change)
    {
        var world = new ClusterCase(zones.Length);
        world.Kubernetes.Hosts.ToList().ForEach(host => host.Zone = $"{zones[host.Index]}");
        world.Kubernetes.Hosts.TakeLast(late).ToList().ForEach(host => host.Remove());
        world.Form(ClusterCase.NewCluster(shards, change: change));
        world.Fill(200);
        world.Kubernetes.Hosts.ToList().ForEach(host => host.TurnOn(atOnce: true));
        world.Wait(1);
        world.LongestPause = 10;
        return world;
    }

    static void AssertBecomesSafe(ClusterCase world, int shards)
    {
        world.LongestPause = 10;
        world.Pass();
        Assert.Equal("False", world.Condition("QuorumSafe").Status);

        world.RunUntil(() => world.Condition("QuorumSafe").Status == "True", within: 1200);

        world.Settle();
        world.AssertShape(shards, 1);
        Assert.Null(world.Note("orders-0", "slotwise.dev/moves"));
    }

    static List<string?> Uids(IEnumerable<IKubernetesObject> objects) => [.. objects.Select(one => one.Metadata.Uid)];
}
