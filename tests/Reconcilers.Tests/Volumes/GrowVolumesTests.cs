using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Tests.Volumes;

public sealed class GrowVolumesTests
{
    const string Pod = "orders-0-1";

    static readonly RuleTable Table = new(GrowVolumes.Plan)
    {
        { "the cluster has no volumes", Given.Cluster(1) },
        { "all volumes have the wanted size", Stored },

        // Size
        { "the spec wants larger volumes", Larger, "grow 2 PVCs to 2Gi" },
        { "one claim has grown already", Larger.Claim(Pod, Has("2Gi", "2Gi")), "grow PVC data-orders-0-0 to 2Gi" },
        { "a volume is still growing", Stored.Claim(Pod, Has("1Gi", "500Mi")), "waits: GrowingVolumes" },
        { "a volume is larger than wanted", Stored.Claim(Pod, Has("3Gi", "3Gi")) },
        {
            "a claim is not bound yet",
            Larger.Claim(Pod, claim => claim with { Status = new() { Phase = "Pending" } }),
            "grow PVC data-orders-0-0 to 2Gi"
        },
        {
            "a claim is being deleted",
            Larger.Claim(Pod, claim => claim with { Metadata = claim.Metadata with { DeletionTimestamp = Given.Now } }),
            "grow PVC data-orders-0-0 to 2Gi"
        },
        { "a claim belongs to no pod", Larger.Claim(Pod, IsUnused), "grow PVC data-orders-0-0 to 2Gi" },
        {
            "a claim belongs to a pod that is to be removed",
            Larger.Wants(spec => spec with { ReplicasPerShard = 0 }),
            "grow PVC data-orders-0-0 to 2Gi"
        },
        {
            "claims belong to a shard that is to be removed",
            Given.Cluster(2, storage: "1Gi")
                .Wants(spec => spec with { Shards = 1, Storage = new() { Size = new("2Gi") } }),
            "grow 2 PVCs to 2Gi"
        },

        // What becomes of them when the cluster is deleted
        {
            "volumes are to be deleted with the cluster",
            Deleted,
            "delete PVC data-orders-0-0 with the cluster", "delete PVC data-orders-0-1 with the cluster"
        },
        {
            "a claim that the cluster never used is kept",
            Deleted.Claim(Pod, IsUnused),
            "delete PVC data-orders-0-0 with the cluster"
        },
        {
            "a claim is about to be deleted with an earlier cluster",
            Deleted.Claim(Pod, BelongsTo("earlier-uid")),
            "delete PVC data-orders-0-0 with the cluster"
        },
        {
            "a claim is deleted with the cluster already",
            Deleted.Claim(Pod, BelongsTo(GivenObjects.ClusterUid)),
            "delete PVC data-orders-0-0 with the cluster"
        },
        {
            "volumes are to be kept again",
            Stored.Claim(Pod, BelongsTo(GivenObjects.ClusterUid)),
            "keep PVC data-orders-0-1 when the cluster is deleted"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    static Given Stored => Given.Cluster(1, storage: "1Gi");

    static Given Larger => Stored.Wants(spec => spec with { Storage = new() { Size = new Quantity("2Gi") } });

    static Given Deleted => Stored.Wants(spec => spec with
    {
        Storage = new() { Size = new Quantity("1Gi"), WhenDeleted = VolumeRetention.Delete },
    });

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Func<V1PersistentVolumeClaim, V1PersistentVolumeClaim> Has(string request, string capacity) =>
        claim => claim with
        {
            Spec = claim.Spec! with { Resources = new() { Requests = VolumeClaims.StorageRequest(new Quantity(request)) } },
            Status = claim.Status! with { Capacity = VolumeClaims.StorageRequest(new Quantity(capacity)) },
        };

    static V1PersistentVolumeClaim IsUnused(V1PersistentVolumeClaim claim) =>
        claim with { Metadata = claim.Metadata with { Name = "data-orders-9-0" } };

    static Func<V1PersistentVolumeClaim, V1PersistentVolumeClaim> BelongsTo(string uid) => claim => claim with
    {
        Metadata = claim.Metadata with
        {
            OwnerReferences =
            [
                new() { ApiVersion = "redis.slotwise.dev/v1", Kind = "RedisCluster", Name = Given.Name, Uid = uid },
            ],
        },
    };
}
