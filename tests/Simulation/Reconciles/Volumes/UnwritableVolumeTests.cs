using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Control;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>The volumes of the default class ignore fsGroup, so no server starts on them.</summary>
public sealed class UnwritableVolumeTests
{
    readonly ClusterCase _world = new() { LongestPause = 2 };

    List<string?> ClaimUids => [.. _world.Caches.Claims.List().Select(claim => claim.Metadata.Uid)];

    [Theory]
    [InlineData(1, 1, "orders", false)]
    [InlineData(3, 1, "orders", true)]
    [InlineData(2, 0, "orders", false)]
    [InlineData(2, 1, "orders-1-1", false)]
    public void A_new_cluster_starts_on_another_class(int shards, int replicas, string pods, bool dies)
    {
        ForbidWriting(pods);
        Create(shards, replicas);
        Assert.Contains("Choose another class", _world.Condition("Stalled").Message);
        if (dies)
        {
            _world.CrashAtEveryWrite();
        }

        ChangeClass();

        AssertSettles(shards, replicas);
    }

    [Fact]
    public void A_new_shard_starts_on_another_class()
    {
        _world.Form(ClusterCase.NewCluster(1, change: ClusterCase.WithVolumes));
        _world.Fill(200);
        ForbidWriting("orders-1");
        _world.Change(spec => spec with { Shards = 2 });
        _world.Run(60);

        ChangeClass();

        AssertSettles(2, 1);
    }

    [Fact]
    public void A_request_replaces_such_a_volume()
    {
        ForbidWriting();
        Create(1, 0);
        var old = ClaimUids;
        _world.Containers.MayWrite = _ => !ClaimUids.SequenceEqual(old);

        _world.Patch<V1Pod>("orders-0-0", """{"metadata":{"annotations":{"slotwise.dev/replace":"true"}}}""");
        _world.Settle();

        _world.AssertShape(1, 0);
    }

    [Theory]
    [InlineData("Retain")]
    [InlineData("Delete")]
    public void A_volume_that_existed_before_its_claim_is_not_erased_without_consent(string policy)
    {
        ForbidWriting();
        Create(1, 0);
        var (store, old) = (_world.Kubernetes.Store, ClaimUids);
        var claim = _world.Caches.Claims.List().Single();
        store.Add(new V1PersistentVolume { Metadata = new() { Name = "disk" }, Spec = new(null, policy) });
        store.Write(claim with { Spec = claim.Spec! with { VolumeName = "disk" } });

        ChangeClass();
        if (policy == "Delete")
        {
            _world.RunUntil(() => _world.Condition("Stalled").Reason == "VolumeKept");
            _world.Run(60);
            Assert.Equal(old, ClaimUids);
            _world.Patch<V1PersistentVolumeClaim>(
                claim.Metadata.Name!, """{"metadata":{"annotations":{"slotwise.dev/allow-deletion":"true"}}}""");
        }

        AssertSettles(1, 0);
    }

    [Theory]
    [InlineData("pods")]
    [InlineData("StatefulSet")]
    [InlineData("cluster")]
    public void Volumes_with_keys_stay_when_they_become_unwritable(string recreated)
    {
        _world.Form(ClusterCase.NewCluster(1, change: ClusterCase.WithVolumes));
        _world.Fill(200);
        _world.Wait(5);
        var old = ClaimUids;
        ForbidWriting();
        if (recreated == "cluster")
        {
            _world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
            _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 180);
            Create(1, 1);
            Assert.Contains("may hold keys, so it is not replaced", _world.Condition("Stalled").Message);
        }
        else if (recreated == "StatefulSet")
        {
            _world.Delete<V1StatefulSet>("orders-0", "Background");
            _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 180);
        }
        else
        {
            _world.Servers.ToList().ForEach(server => server.Kill());
        }

        _world.Run(60);
        ChangeClass();
        _world.Run(120);
        _world.Patch<V1Pod>("orders-0-0", """{"metadata":{"annotations":{"slotwise.dev/replace":"true"}}}""");
        _world.Run(120);

        Assert.Equal(old, ClaimUids);
        Assert.All(_world.Caches.Claims.List(), claim => Assert.Null(claim.Metadata.DeletionTimestamp));

        _world.Containers.MayWrite = _ => true;
        AssertSettles(1, 1);
    }

    void ForbidWriting(string pods = "orders") => _world.Containers.MayWrite = start =>
        !start.Pod.Metadata.Name!.StartsWith(pods, StringComparison.Ordinal)
        || _world.Caches.Claims.Get(new("default", $"data-{start.Pod.Metadata.Name}"))!.Spec!.StorageClassName
            != ClaimBinder.StandardClass;

    void Create(int shards, int replicas)
    {
        _world.Create(ClusterCase.NewCluster(shards, replicas, ClusterCase.WithVolumes));
        _world.Run(40);
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "VolumeNotWritable");
    }

    void ChangeClass() => _world.Change(spec => spec with { Storage = VolumeCase.Parse("1Gi zonal") });

    void AssertSettles(int shards, int replicas)
    {
        _world.Settle();
        _world.AssertShape(shards, replicas);
        _world.AssertNoKeyLost();
        Assert.All(_world.Caches.Claims.List(), claim => Assert.Equal("zonal", claim.Spec!.StorageClassName));
    }
}
