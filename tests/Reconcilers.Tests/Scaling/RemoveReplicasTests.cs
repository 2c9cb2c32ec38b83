using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class RemoveReplicasTests
{
    const string ShrinksShard0 = "StatefulSet orders-0 runs 2 pods instead of 3";
    const string ShrinksShard1 = "StatefulSet orders-1 runs 2 pods instead of 3";
    const string HandsOver = "have orders-0-0 take over from orders-0-2";
    const string ForgetsClaims = "record that shard 0 has no more volumes to delete";

    static readonly RuleTable Table = new(RemoveReplicas.Plan)
    {
        { "every shard has the replicas that it should have", Given.Cluster(3) },

        // Some shards at a time
        { "every shard has a replica too many", Surplus(3), ShrinksShard0 },
        { "two shards may be changed at a time", Surplus(3).Wants(TwoAtATime), ShrinksShard0, ShrinksShard1 },
        { "a removed pod of another shard is ending", Surplus(3).StatefulSet(0, HasTwoPods), "waits: FewerReplicas" },
        { "all removed pods have ended", Surplus(1).StatefulSet(0, HasTwoPods).Server("orders-0-2", IsGone) },
        { "the StatefulSet is being deleted", Surplus(1).StatefulSet(0, BeingDeleted) },

        // Copies
        {
            "the replica that stays is not in sync",
            Surplus(1).Server("orders-0-1", replica => replica.Info["master_link_status"] = "down"),
            "waits: ReplicaNotInSync"
        },
        { "the replica that stays does not answer", Surplus(1).Silent("orders-0-1"), "waits: ReplicaNotInSync" },
        { "the replica to be removed does not answer", Surplus(1).Silent("orders-0-2"), ShrinksShard0 },
        {
            "a shard that waits for its replica does not hold up the next one",
            Surplus(2).Silent("orders-0-1"),
            ShrinksShard1, "waits: ReplicaNotInSync"
        },
        {
            "the replica that stays has not saved its data yet",
            Surplus(1).Server("orders-0-1", replica =>
            {
                replica.Info["aof_enabled"] = "1";
                replica.Info["aof_rewrite_in_progress"] = "1";
            }),
            "waits: FewerReplicas"
        },
        { "the shard has no master", Surplus(1).Silent("orders-0-0") },

        // Handovers
        { "the pod to be removed is the master", SurplusMaster(1), HandsOver },
        {
            "the handover has begun, and the next shard has to wait",
            SurplusMaster(2).Noted(0, FailoverHistory.Annotation.Name, Handover(secondsAgo: 1)),
            "waits: HandingOver"
        },
        {
            "the handover failed, and the next shard has its turn",
            SurplusMaster(2).Noted(0, FailoverHistory.Annotation.Name, Handover(secondsAgo: 10)),
            ShrinksShard1, "waits: HandingOver"
        },

        // Volumes
        {
            "the volume of a removed replica is to be deleted",
            Removed(VolumeRetention.Delete, "2"),
            "delete PersistentVolumeClaim data-orders-0-2"
        },
        { "the user now wants to keep volumes", Removed(VolumeRetention.Retain, "2"), ForgetsClaims },
        {
            "the volume is being deleted",
            Removed(VolumeRetention.Delete, "2").Claim("orders-0-2", claim => claim with
            {
                Metadata = claim.Metadata with { DeletionTimestamp = Given.Now },
            }),
            ForgetsClaims
        },
        {
            "a user made a volume claim with the labels of the shard",
            Removed(VolumeRetention.Delete, "2").Claim("orders-0-2", claim => claim with
            {
                Metadata = claim.Metadata with { Name = "backup" },
            }),
            ForgetsClaims
        },
        {
            "replicas were added again, and their volumes are in use",
            Removed(VolumeRetention.Delete, "1").Claim("orders-0-2", _ => null),
            ForgetsClaims
        },
        { "the record of volumes is malformed", Removed(VolumeRetention.Delete, "all"), ForgetsClaims },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>After a crash the next operator must know which volumes to delete.</summary>
    [Theory]
    [InlineData(VolumeRetention.Delete, "2")]
    [InlineData(VolumeRetention.Retain, null)]
    public void Records_volumes_to_delete(VolumeRetention retention, string? first)
    {
        var given = Given.Cluster(1, replicas: 2, storage: "1Gi").Wants(spec => spec with
        {
            ReplicasPerShard = 1,
            Storage = spec.Storage! with { WhenScaled = retention },
        });

        var step = Assert.IsType<RetirePods>(Assert.Single(RemoveReplicas.Plan(given.Build()).Steps));

        var retired = step.Change.Annotations.SingleOrDefault(note => note.Name == ShardAnnotations.RetiredClaims.Name);
        Assert.Equal(first, retired?.Text);
        Assert.Equal((2, false), (step.Change.Replicas, step.MustBeEmpty));
    }

    /// <summary>Every shard has two replicas, and should have one.</summary>
    static Given Surplus(int shards) =>
        Given.Cluster(shards, replicas: 2).Wants(spec => spec with { ReplicasPerShard = 1 });

    /// <summary>The same, and the master of shard 0 is the pod to be removed.</summary>
    static Given SurplusMaster(int shards)
    {
        var given = Surplus(shards);
        given.Server("orders-0-0", former => given.Server("orders-0-2", master =>
        {
            (master.Slots, master.Follows) = (former.Slots, null);
            (former.Slots, former.Follows) = (SlotSet.Empty, master.Pod);
        }));
        return given.Server("orders-0-1", replica => replica.Follows = "orders-0-2");
    }

    /// <summary>A replica was removed, and its volume is left.</summary>
    static Given Removed(VolumeRetention retention, string firstClaim) => Given.Cluster(1, replicas: 2, storage: "1Gi")
        .MadeFrom(spec => spec with { ReplicasPerShard = 1, Storage = spec.Storage! with { WhenScaled = retention } })
        .Noted(0, ShardAnnotations.RetiredClaims.Name, firstClaim)
        .Observed(observation => observation with { Pods = [.. observation.Pods.Where(pod => pod.Ordinal < 2)] });

    static string Handover(double secondsAgo) =>
        new FailoverEntry(IdOf("orders-0-0"), IdOf("orders-0-2"), Given.Now.AddSeconds(-secondsAgo)).ToString();

    static RedisClusterSpec TwoAtATime(RedisClusterSpec spec) =>
        spec with { Update = new RedisClusterUpdate { MaxParallelShards = 2 } };

    static V1StatefulSet HasTwoPods(V1StatefulSet set) => set with { Spec = set.Spec! with { Replicas = 2 } };

    static void IsGone(GivenServer server) => server.Exists = false;
}
