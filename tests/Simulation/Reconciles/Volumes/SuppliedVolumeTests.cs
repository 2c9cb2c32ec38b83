using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>PVCs that the user has created before the cluster.</summary>
public sealed class SuppliedVolumeTests
{
    static readonly V1TypedObjectReference Snapshot = new("snapshot.storage.k8s.io", "VolumeSnapshot", "last-night");

    readonly ClusterCase _world = new();

    List<string?> Uids => [.. _world.Caches.Claims.List().Select(claim => claim.Metadata.Uid)];

    [Theory]
    [InlineData("dataSource")]
    [InlineData("dataSourceRef")]
    [InlineData("selector")]
    [InlineData("nothing")]
    public void Claims_that_are_smaller_than_the_spec_are_used_and_grown(string field)
    {
        var supplied = Supply(new()
        {
            DataSource = field == "dataSource" ? Snapshot : null,
            DataSourceRef = field == "dataSourceRef" ? Snapshot : null,
            Selector = field == "selector" ? new() : null,
        });
        _world.Wait(field == "nothing" ? 2 : 0);

        Create("2Gi zonal");

        Assert.Equal(supplied, Uids);
        Assert.All(_world.Caches.Claims.List(), claim => Assert.Equal("2Gi", $"{VolumeClaims.CapacityOf(claim)}"));
    }

    [Fact]
    public void A_change_of_class_begins_only_with_the_consent_for_each_claim()
    {
        var supplied = Supply(new() { DataSource = Snapshot });
        Create("1Gi zonal");
        var set = _world.Set("orders-0").Metadata.Uid;

        _world.Change(spec => spec with { Storage = VolumeCase.Parse("1Gi standard") });
        Allow("data-orders-0-1");
        _world.Run(60);

        Assert.Equal("VolumeKept", _world.Condition("Stalled").Reason);
        Assert.Contains("annotate pvc data-orders-0-0", _world.Condition("Stalled").Message);
        Assert.Equal(supplied, Uids);
        Assert.Equal(set, _world.Set("orders-0").Metadata.Uid);

        Allow("data-orders-0-0");
        _world.Settle();

        _world.AssertShape(1, 1);
        Assert.Empty(supplied.Intersect(Uids));
    }

    [Fact]
    public void A_claim_whose_node_is_gone_stays_until_the_user_asks_for_its_replacement()
    {
        var supplied = Supply(new() { DataSource = Snapshot, StorageClassName = "local" });
        Create("1Gi local");
        var lost = _world.Replica(0).Name;

        _world.HostOf(lost).Remove();
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "VolumeKept", 200);
        Assert.Equal(supplied, Uids);

        _world.Patch<V1Pod>(lost, """{"metadata":{"annotations":{"slotwise.dev/replace":"true"}}}""");
        _world.Settle();

        Assert.Single(supplied.Intersect(Uids));
    }

    List<string?> Supply(V1PersistentVolumeClaimSpec spec)
    {
        foreach (var name in new[] { "data-orders-0-0", "data-orders-0-1" })
        {
            _world.Add(new V1PersistentVolumeClaim
            {
                Metadata = new()
                {
                    Name = name,
                    NamespaceProperty = ClusterCase.Key.Namespace,
                    Labels = new Dictionary<string, string>
                    {
                        [RedisClusterLabels.Cluster] = "orders",
                        ["slotwise.dev/shard"] = "0",
                        ["app.kubernetes.io/managed-by"] = "slotwise",
                    },
                },
                Spec = spec with
                {
                    AccessModes = ["ReadWriteOnce"],
                    StorageClassName = spec.StorageClassName ?? "zonal",
                    Resources = new() { Requests = VolumeClaims.StorageRequest("1Gi") },
                },
            });
        }

        return Uids;
    }

    void Create(string storage)
    {
        _world.Create(ClusterCase.NewCluster(1, 1, spec => spec with { Storage = VolumeCase.Parse(storage) }));
        _world.Settle();
    }

    void Allow(string claim) => _world.Patch<V1PersistentVolumeClaim>(
        claim, """{"metadata":{"annotations":{"slotwise.dev/allow-deletion":"true"}}}""");
}
