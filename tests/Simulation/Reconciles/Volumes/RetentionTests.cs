using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>What becomes of volumes when their cluster is deleted. No pass takes part in it: an operator may not even run then.</summary>
public sealed class RetentionTests
{
    [Theory]
    [InlineData(VolumeRetention.Retain, 4)]
    [InlineData(VolumeRetention.Delete, 0)]
    public void A_deleted_cluster_takes_with_it_all_that_it_made_and_of_its_volumes_what_was_asked_for(VolumeRetention retention, int left)
    {
        var world = Stored(retention);

        Delete(world);

        Assert.Equal(left, world.Caches.Claims.List().Count);
        var objects = world.Caches.Read(ClusterCase.Key);
        Assert.Empty((IKubernetesObject[])[.. objects.Services, .. objects.ConfigMaps, .. objects.Secrets, .. objects.NetworkPolicies, .. objects.DisruptionBudgets, .. objects.StatefulSets]);
    }

    /// <summary>Argo CD takes whatever has its application's name in this label for its own, and deletes what nobody owns; the first release had it on claims.</summary>
    [Fact]
    public void Volumes_that_stay_have_no_label_by_which_others_delete_them()
    {
        var world = Stored(VolumeRetention.Retain);
        Assert.All(world.Caches.Claims.List(), claim => Assert.DoesNotContain(RedisClusterLabels.Instance, claim.Metadata.Labels!.Keys));

        world.Patch<V1PersistentVolumeClaim>("data-orders-0-0", $$$"""{"metadata":{"labels":{"{{{RedisClusterLabels.Instance}}}":"orders"} } }""");
        world.Settle();

        Assert.All(world.Caches.Claims.List(), claim => Assert.DoesNotContain(RedisClusterLabels.Instance, claim.Metadata.Labels!.Keys));
    }

    [Fact]
    public void Whoever_changes_his_mind_is_heard_as_long_as_there_is_a_cluster()
    {
        var world = Stored(VolumeRetention.Retain);
        Assert.All(world.Caches.Claims.List(), claim => Assert.Empty(claim.Metadata.OwnerReferences ?? []));

        Retain(world, VolumeRetention.Delete);
        Assert.All(world.Caches.Claims.List(), claim => Assert.Equal(world.Cluster.Metadata.Uid, Assert.Single(claim.Metadata.OwnerReferences!).Uid));
        Assert.All(world.Caches.Claims.List(), claim => Assert.Null(claim.Metadata.OwnerReferences![0].Controller));

        Retain(world, VolumeRetention.Retain);
        Assert.All(world.Caches.Claims.List(), claim => Assert.Empty(claim.Metadata.OwnerReferences ?? []));
    }

    /// <summary>They are those of an earlier cluster that was larger and kept them; nobody asked for their end.</summary>
    [Fact]
    public void Volumes_that_a_cluster_never_used_do_not_go_with_it()
    {
        var world = Stored(VolumeRetention.Retain);
        world.Change(spec => spec with { Shards = 1 });
        world.Settle();
        Delete(world);
        Assert.Equal(4, world.Caches.Claims.List().Count);

        world.Create(ClusterCase.NewCluster(1, 0, spec => spec with { Storage = new RedisClusterStorage { Size = "1Gi", WhenDeleted = VolumeRetention.Delete } }));
        world.Settle();
        Delete(world);

        Assert.Equal(["data-orders-0-1", "data-orders-1-0", "data-orders-1-1"], world.Caches.Claims.List().Select(claim => claim.Metadata.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Volumes_of_removed_pods_that_were_kept_go_with_their_cluster()
    {
        var world = Stored(VolumeRetention.Delete);
        world.Change(spec => spec with { ReplicasPerShard = 0 });
        world.Settle();
        Assert.Equal(4, world.Caches.Claims.List().Count);

        Delete(world);

        Assert.Empty(world.Caches.Claims.List());
    }

    /// <summary>Law 1: a server would begin on a volume that ends with it.</summary>
    [Fact]
    public void No_pod_begins_on_a_volume_that_is_to_go_with_an_earlier_cluster_of_the_name()
    {
        var world = Stored(VolumeRetention.Delete);
        var earlier = world.Caches.Claims.List().Select(claim => claim.Metadata.Uid).ToList();
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");

        world.Create(ClusterCase.NewCluster(2, 1, ClusterCase.WithVolumes));
        world.Settle();

        Assert.Equal(["data-orders-0-0", "data-orders-0-1", "data-orders-1-0", "data-orders-1-1"], world.Caches.Claims.List().Select(claim => claim.Metadata.Name).Order(StringComparer.Ordinal));
        Assert.All(world.Caches.Claims.List(), claim => Assert.DoesNotContain(claim.Metadata.Uid, earlier));
        world.Forget(SlotSet.Full);
        world.AssertWhole(2, 1);
    }

    static void Retain(ClusterCase world, VolumeRetention retention)
    {
        world.Change(spec => spec with { Storage = spec.Storage! with { WhenDeleted = retention } });
        world.Settle();
    }

    /// <summary>The user deletes the cluster, and its pods end.</summary>
    static void Delete(ClusterCase world)
    {
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        world.WaitUntil(() => world.Caches.Pods.List().Count == 0, within: 180);
        world.Wait(5);
    }

    static ClusterCase Stored(VolumeRetention retention) =>
        ClusterCase.Formed(shards: 2, change: spec => spec with { Storage = new RedisClusterStorage { Size = "1Gi", WhenDeleted = retention } });
}
