using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forming;

public sealed class ForgetGoneServersTests
{
    static readonly string Gone = Given.NodeWithoutPod.Id.ToString();

    static readonly RuleTable Table = new(ForgetGoneServers.Plan)
    {
        { "every node has a pod", Given.Cluster(2) },
        {
            "a replaced pod has left its node",
            Knowing("orders-0-0", "orders-1-1"),
            $"have orders-0-0 forget {Gone}",
            $"have orders-1-1 forget {Gone}"
        },
        {
            "a node is being greeted",
            Given.Cluster(2).Server("orders-0-0", server =>
                server.AlsoKnows.Add(Given.NodeWithoutPod with { Flags = ClusterNodeFlags.Handshake }))
        },
        {
            "a node that is gone owns slots in the view of another server",
            Knowing("orders-0-0").Server("orders-1-1", server =>
                server.AlsoKnows.Add(Given.NodeWithoutPod with { Slots = SlotSet.FromRange(0, 0) }))
        },
        {
            "a replica follows a node that is gone",
            Knowing("orders-0-0").Server("orders-1-1", replica => replica.Follows = Gone)
        },
        {
            "a replica that does not answer follows a node that is gone",
            Knowing("orders-0-0").Server("orders-0-0", server =>
                server.AlsoKnows.Add(Given.NodeWithoutPod with
                {
                    Id = NodeId.Parse(new string('e', 40)),
                    Flags = ClusterNodeFlags.Replica,
                    MasterId = Given.NodeWithoutPod.Id,
                })),
            $"have orders-0-0 forget {new string('e', 40)}"
        },
        {
            "a slot is being moved to a node that is gone",
            Knowing("orders-0-0").Server("orders-1-0", master => master.Migrating = [(16000, Gone)])
        },
        {
            "a slot is being moved from a node that is gone",
            Knowing("orders-0-0").Server("orders-1-0", master => master.Importing = [(16000, Gone)])
        },

        // the pod of the node may come back
        { "a node without a name may be the pod that does not answer", Knowing("orders-0-0").Silent("orders-1-1") },
        { "a node has the name of the pod that does not answer", Named("orders-1-1").Silent("orders-1-1") },
        {
            "a node has the name of a pod that answers as another node",
            Named("orders-0-1").Silent("orders-1-1"),
            $"have orders-0-0 forget {Gone}"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Knowing(params string[] pods) => pods.Aggregate(
        Given.Cluster(2),
        (given, pod) => given.Server(pod, server => server.AlsoKnows.Add(Given.NodeWithoutPod)));

    static Given Named(string pod) => Given.Cluster(2).Server("orders-0-0", server => server.AlsoKnows.Add(
        Given.NodeWithoutPod with { Hostname = ClusterNames.StableHost(GivenObjects.Key, pod) }));
}
