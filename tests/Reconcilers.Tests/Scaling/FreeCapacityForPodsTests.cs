using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class FreeCapacityForPodsTests
{
    const string HasNoPlace = "0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules.";
    const string ShrinksShard0 = "StatefulSet orders-0 runs 2 pods instead of 3";

    static readonly RuleTable Table = new(FreeCapacityForPods.Plan)
    {
        { "all pods run", Surplus() },
        { "a pod that stays has no place beside the others", Surplus().Server("orders-0-1", Waits()), ShrinksShard0 },
        {
            "a pod that stays finds no host with enough memory",
            Surplus().Server("orders-0-1", Waits("0/2 nodes are available: 2 Insufficient memory.")),
            ShrinksShard0
        },
        {
            "pods of two shards have no place, and one shard has its turn",
            Surplus().Server("orders-0-1", Waits()).Server("orders-1-1", Waits()),
            ShrinksShard0
        },

        // It may find a place, or never will
        { "the pod has had no place for half a minute", Surplus().Server("orders-0-1", Waits(seconds: 30)) },
        {
            "the pod needs a volume that was lost with its host",
            Surplus().Server("orders-0-1", Waits(
                "0/3 nodes are available: 1 node(s) had volume node affinity conflict, "
                + "2 node(s) didn't match pod anti-affinity rules."))
        },
        {
            "no host tolerates the pod",
            Surplus().Server("orders-0-1", Waits("0/2 nodes are available: 2 node(s) had untolerated taint(s)."))
        },
        { "the pod does not exist yet", Surplus().Server("orders-0-1", pod => pod.Exists = false) },
        { "the pod runs and does not answer", Surplus().Silent("orders-0-1") },
        { "only a pod to be removed has no place", Surplus().Server("orders-0-2", Waits()) },

        // The cluster lacks something else
        { "the shard has no surplus pods", Given.Cluster(3).Server("orders-0-1", Waits()) },
        {
            "another shard had its turn, and its pod still has no place",
            Surplus()
                .Server("orders-0-1", Waits())
                .Server("orders-1-1", Waits())
                .StatefulSet(0, set => set with { Spec = set.Spec! with { Replicas = 2 } })
        },
        {
            "a replica of another shard is not in sync",
            Surplus()
                .Server("orders-0-1", Waits())
                .Server("orders-2-1", replica => replica.Info["master_link_status"] = "down")
        },
        {
            "a node has not heard of a moved slot",
            Surplus().Server("orders-0-1", Waits()).Server("orders-2-1", replica =>
                replica.Believes["orders-1-0"] = master => master with { Slots = SlotSet.Empty })
        },
        { "the StatefulSet is being deleted", Surplus().Server("orders-0-1", Waits()).StatefulSet(0, BeingDeleted) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>After the loss of a host the user asked for one replica instead of two.</summary>
    static Given Surplus() => Given.Cluster(3, replicas: 2).Wants(spec => spec with { ReplicasPerShard = 1 });

    static Action<GivenServer> Waits(string why = HasNoPlace, double seconds = 120) => pod =>
    {
        (pod.WhyNoAnswer, pod.Unschedulable, pod.CreatedSecondsAgo) = ("it has no host", why, seconds);
        pod.Container = new V1ContainerStatus { Name = "redis" };
    };
}
