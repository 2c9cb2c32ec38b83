using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forming;

public sealed class ForgetForeignServersTests
{
    static readonly string Foreign = Given.NodeWithoutPod.Id.ToString();

    static readonly RuleTable Table = new(ForgetForeignServers.Plan)
    {
        { "every node has a pod", Given.Cluster(2) },
        {
            "a node of another cluster is known",
            WithNodeOf("another-uid"),
            $"have orders-0-0 forget {Foreign}",
            $"have orders-1-1 forget {Foreign}",
            "refuses: Intruder"
        },
        { "an unknown node proves no cluster", WithNodeOf(null) },
        { "an unknown node proves this cluster", WithNodeOf(GivenObjects.ClusterUid) },

        // the node has taken all slots of a shard, whose servers follow it now
        {
            "a shard follows a node of another cluster",
            Following("orders-1-0", "orders-1-1")
                .Server("orders-1-1", server => server.Info["master_repl_offset"] = "2000"),
            $"have orders-0-0 forget {Foreign}",
            $"have orders-1-1 take its slots back from server {Foreign} of another cluster",
            "refuses: Intruder"
        },
        {
            "a shard follows a node of another cluster and one of its servers does not answer",
            Following("orders-1-0").Silent("orders-1-1"),
            $"have orders-0-0 forget {Foreign}",
            "refuses: Intruder"
        },
        {
            "a replica follows a node of another cluster while its shard has its master",
            Following("orders-1-1"),
            $"have orders-0-0 forget {Foreign}",
            "refuses: Intruder"
        },
        {
            "a replica has copied a node of another cluster",
            Following("orders-1-1").Server("orders-1-1", server => server.Info["master_link_status"] = "up"),
            $"have orders-0-0 forget {Foreign}",
            "refuses: Intruder",
            "refuses: Intruder"
        },
        {
            "a whole shard has copied a node of another cluster",
            Following("orders-1-0", "orders-1-1").Servers(server => server.Info["master_link_status"] = "up"),
            $"have orders-0-0 forget {Foreign}",
            "refuses: Intruder",
            "refuses: Intruder",
            "refuses: Intruder"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given WithNodeOf(string? cluster) => Given.Cluster(2)
        .Answered(new UnknownServer(Given.NodeWithoutPod.Id, new RedisEndpoint("10.9.9.9", 6379), cluster))
        .Server("orders-0-0", server => server.AlsoKnows.Add(Given.NodeWithoutPod))
        .Server("orders-1-1", server => server.AlsoKnows.Add(Given.NodeWithoutPod));

    static Given Following(params string[] pods) => pods.Aggregate(WithNodeOf("another-uid"), (given, pod) =>
        given.Server(pod, server => (server.Follows, server.Slots) = (Foreign, SlotSet.Empty)));
}
