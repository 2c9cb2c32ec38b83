using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class RemoveShardsTests
{
    const string RecordsEmpty = "record that shard 2 is empty";
    const string EndsPods = "terminate the pods of the emptied shard 2";

    static readonly RuleTable Table = new(RemoveShards.Plan)
    {
        { "no shard is to be removed", Given.Cluster(3) },

        // Is it empty?
        { "the shard still owns slots", ScalingIn() },
        { "the shard is empty", Emptied(), RecordsEmpty },
        { "the shard is empty, and a node has not heard of it", Emptied().Server("orders-0-1", TakesShard2ForOwner) },
        { "the servers are moving a slot to it", Emptied().Server("orders-0-0", Exports(SlotSet.Of(0), "orders-2-0")) },
        {
            "its master has an open slot",
            Emptied().Server("orders-2-0", master => master.Importing = [(0, "orders-0-0")]),
            "waits: ScalingIn"
        },
        { "its master holds keys", Emptied().Server("orders-2-0", HoldsKey), "refuses: UnexpectedKeys" },
        {
            "its second pod is the master now, and holds keys that the first one copies",
            Emptied()
                .Server("orders-2-1", master => (master.Follows, master.Keys) = (null, 1))
                .Server("orders-2-0", replica => (replica.Follows, replica.Keys) = ("orders-2-1", 1)),
            "refuses: UnexpectedKeys"
        },
        { "its replica holds keys", Emptied().Server("orders-2-1", HoldsKey), "waits: ScalingIn" },
        { "its replica does not answer", Emptied().Silent("orders-2-1"), "waits: ScalingIn" },
        { "its replica ended", Emptied().Silent("orders-2-1").Server("orders-2-1", HasEnded), RecordsEmpty },
        {
            "its replica never started",
            Emptied().Silent("orders-2-1").Server("orders-2-1", NeverStarted),
            RecordsEmpty
        },

        // Its pods end
        { "it was emptied a moment ago", Recorded(secondsAgo: 6), "waits: ScalingIn" },
        { "it was emptied seven seconds ago", Recorded(secondsAgo: 7), EndsPods },
        {
            "it was emptied two seconds ago, and holds keys by now",
            Recorded(secondsAgo: 7).Server("orders-2-0", HoldsKey),
            "refuses: UnexpectedKeys"
        },

        // Its objects are deleted
        { "its pods are ending", Emptied().StatefulSet(2, HasNoPods), "waits: ScalingIn" },
        {
            "its pods have ended, and a node still knows one",
            Ended().Server("orders-0-1", server => server.Believes.Remove("orders-2-1")),
            "waits: ScalingIn"
        },
        {
            "its pods have ended, and all nodes have forgotten them",
            Ended(),
            "delete PodDisruptionBudget orders-2",
            "delete StatefulSet orders-2"
        },
        {
            "its volumes are to be deleted first",
            Ended(VolumeRetention.Delete),
            "delete PersistentVolumeClaim data-orders-2-0",
            "delete PersistentVolumeClaim data-orders-2-1"
        },
        { "its StatefulSet is being deleted", Ended().StatefulSet(2, BeingDeleted) },

        // Several
        {
            "two shards are empty",
            Given.Cluster(3).Wants(spec => spec with { Shards = 1 }).Owning(16384, 0, 0)
                .Server("orders-1-0", IsEmpty).Server("orders-1-1", IsEmpty)
                .Server("orders-2-0", IsEmpty).Server("orders-2-1", IsEmpty),
            RecordsEmpty,
            "record that shard 1 is empty"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>One write ends the pods and records whom the other nodes have to forget.</summary>
    [Fact]
    public void Records_the_nodes_of_the_pods_that_it_ends()
    {
        var step = Assert.IsType<RetirePods>(Assert.Single(RemoveShards.Plan(Recorded(secondsAgo: 7).Build()).Steps));

        Assert.Equal(
            Shard2, step.Change.Annotations.Single(note => note.Name == ShardAnnotations.RetiredNodeIds.Name).Text);
        Assert.Equal((0, true), (step.Change.Replicas, step.MustBeEmpty));
    }

    static string Shard2 => $"{IdOf("orders-2-0")},{IdOf("orders-2-1")}";

    /// <summary>All slots have left shard 2, which is to be removed.</summary>
    static Given Emptied(string? storage = null) => Given.Cluster(3, storage: storage)
        .Wants(spec => spec with { Shards = 2 })
        .Owning(8192, 8192, 0)
        .Server("orders-2-0", IsEmpty)
        .Server("orders-2-1", IsEmpty);

    /// <summary>The operator has recorded that.</summary>
    static Given Recorded(int secondsAgo) =>
        Emptied().Noted(2, ShardAnnotations.EmptySince.Name, $"{Given.Now.AddSeconds(-secondsAgo):O}");

    /// <summary>The pods of shard 2 have ended, and all nodes have forgotten them.</summary>
    static Given Ended(VolumeRetention retention = VolumeRetention.Retain) => Emptied(storage: "1Gi")
        .Wants(spec => spec with { Storage = spec.Storage! with { WhenScaled = retention } })
        .Noted(2, ShardAnnotations.RetiredNodeIds.Name, Shard2)
        .StatefulSet(2, HasNoPods)
        .Observed(observation => observation with { Pods = [.. observation.Pods.Where(pod => pod.Shard < 2)] })
        .Servers(server => server.Believes["orders-2-0"] = server.Believes["orders-2-1"] = _ => null);

    static void TakesShard2ForOwner(GivenServer server)
    {
        server.Believes["orders-0-0"] = master => master with { Slots = master.Slots.Except(SlotSet.Of(0)) };
        server.Believes["orders-2-0"] = master => master with { Slots = SlotSet.Of(0) };
    }

    static void IsEmpty(GivenServer server) => server.Keys = 0;

    static void HoldsKey(GivenServer server) => server.Keys = 1;

    static void HasEnded(GivenServer server) => server.Container = new V1ContainerStatus
    {
        Name = ClusterNames.RedisContainer,
        RestartCount = 1,
        State = new V1ContainerState { Terminated = new V1ContainerStateTerminated() },
    };

    static void NeverStarted(GivenServer server) => server.Container = new V1ContainerStatus
    {
        Name = ClusterNames.RedisContainer,
        State = new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = "ImagePullBackOff" } },
    };

    static V1StatefulSet HasNoPods(V1StatefulSet set) => set with { Spec = set.Spec! with { Replicas = 0 } };
}
