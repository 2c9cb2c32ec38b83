using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forming;

public sealed class IntroduceServersTests
{
    static readonly RuleTable Table = new(IntroduceServers.Plan)
    {
        { "all know each other", Given.Cluster(3) },
        {
            "a new server knows no other",
            Given.Cluster(2).Servers(server => Misses(server, "orders-1-1")).Server("orders-1-1", KnowsNone),
            "have orders-0-0 meet orders-1-1",
            "have orders-0-1 meet orders-1-1",
            "have orders-1-0 meet orders-1-1",
            "have orders-1-1 meet orders-0-0, orders-0-1, orders-1-0",
            "waits: Meeting"
        },
        {
            "a new server is still loading",
            Given.Cluster(2).Servers(server => Misses(server, "orders-1-1")).Server("orders-1-1", server =>
            {
                KnowsNone(server);
                server.Info["loading"] = "1";
            })
        },
        {
            "first masters wait for their slots",
            Given.NewServers(3),
            "have orders-0-1 meet orders-1-1, orders-2-1",
            "have orders-1-1 meet orders-0-1, orders-2-1",
            "have orders-2-1 meet orders-0-1, orders-1-1",
            "waits: Meeting"
        },
        {
            "a first master already knows another node",
            Given.NewServers(2).Server("orders-0-0", server => server.Believes.Remove("orders-1-0")),
            "have orders-0-0 meet orders-0-1, orders-1-1",
            "have orders-0-1 meet orders-0-0, orders-1-1",
            "have orders-1-1 meet orders-0-0, orders-0-1",
            "waits: Meeting"
        },
        {
            "a surplus shard gets no slots",
            Given.NewServers(2).Wants(spec => spec with { Shards = 1 }),
            "have orders-0-1 meet orders-1-0, orders-1-1",
            "have orders-1-0 meet orders-0-1, orders-1-1",
            "have orders-1-1 meet orders-0-1, orders-1-0",
            "waits: Meeting"
        },
        {
            "a first master has its slots",
            Given.NewServers(2).Server("orders-0-0", master => master.Slots = SlotSet.FromRange(0, 8191)),
            "have orders-0-0 meet orders-0-1, orders-1-1",
            "have orders-0-1 meet orders-0-0, orders-1-1",
            "have orders-1-1 meet orders-0-0, orders-0-1",
            "waits: Meeting"
        },
        {
            "a server has another address",
            Given.Cluster(2)
                .Server("orders-0-0", server => server.Believes["orders-1-1"] = node => node with { Ip = "10.9.9.9" }),
            "have orders-0-0 meet orders-1-1",
            "waits: Meeting"
        },
        {
            "an address is not known",
            Given.Cluster(2).Server("orders-0-0", server =>
                server.Believes["orders-1-1"] = node => node with { Flags = node.Flags | ClusterNodeFlags.NoAddress }),
            "have orders-0-0 meet orders-1-1",
            "waits: Meeting"
        },
        {
            "a greeting is under way",
            Given.Cluster(2).Server("orders-0-0", server =>
            {
                Misses(server, "orders-1-1");
                server.AlsoKnows.Add(Given.NodeWithoutPod with { Ip = "10.0.1.1", Flags = ClusterNodeFlags.Handshake });
            }),
            "waits: Meeting"
        },

        // news that a young cluster does not wait for
        {
            "a young master does not know whom a replica follows",
            Young().Server("orders-0-0", master => master.Believes["orders-1-1"] = FollowsNone),
            "have orders-1-1 meet orders-0-0"
        },
        {
            "a young master takes another for a replica",
            Young().Server("orders-0-0", master =>
                master.Believes["orders-1-0"] = node => node with { Flags = ClusterNodeFlags.Replica }),
            "have orders-1-0 meet orders-0-0"
        },
        {
            "a young master is still greeting a replica",
            Young().Server("orders-0-0", master => master.Believes["orders-1-1"] = node =>
                FollowsNone(node) with { Flags = ClusterNodeFlags.Handshake }),
            "waits: Meeting"
        },
        {
            "an old master does not know whom a replica follows",
            Given.Cluster(2).Server("orders-0-0", master => master.Believes["orders-1-1"] = FollowsNone)
        },
        {
            "a young replica does not know whom another follows",
            Young().Server("orders-0-1", replica => replica.Believes["orders-1-1"] = FollowsNone),
            "have orders-1-1 meet orders-0-1"
        },
        {
            "a young replica does not know whom another follows before all agree on slots",
            Young().Server("orders-0-1", replica =>
            {
                replica.Believes["orders-1-1"] = FollowsNone;
                replica.Believes["orders-1-0"] = OwnsNothing;
            }),
            "have orders-1-0 meet orders-0-1"
        },
        {
            "a young master does not know whom a replica follows before all agree on slots",
            Young()
                .Server("orders-0-0", master => master.Believes["orders-1-1"] = FollowsNone)
                .Server("orders-0-1", replica => replica.Believes["orders-1-0"] = OwnsNothing),
            "have orders-1-0 meet orders-0-1",
            "have orders-1-1 meet orders-0-0"
        },
        {
            "a young master imports the slots that it does not know of",
            Young().Server("orders-0-0", master =>
            {
                master.Believes["orders-1-0"] = node => node with { Slots = SlotSet.FromRange(8193, 16383) };
                master.Importing = [(8192, "orders-1-0")];
            })
        },
        {
            "a young master takes itself for the owner of the slots",
            Young().Server("orders-0-0", master =>
            {
                master.Believes["orders-1-0"] = OwnsNothing;
                master.Slots = SlotSet.Full;
            })
        },

        // more servers than greet each other in both directions
        {
            "two masters of a large cluster do not know each other",
            Given.Cluster(11)
                .Server("orders-2-0", server => Misses(server, "orders-5-0"))
                .Server("orders-5-0", server => Misses(server, "orders-2-0")),
            "have orders-2-0 meet orders-5-0",
            "waits: Meeting"
        },
        {
            "a master and a replica of a large cluster do not know each other",
            Given.Cluster(11)
                .Server("orders-2-0", server => Misses(server, "orders-5-1"))
                .Server("orders-5-1", server => Misses(server, "orders-2-0")),
            "have orders-5-1 meet orders-2-0",
            "waits: Meeting"
        },
        {
            "a master of a large cluster does not know one that knows it",
            Given.Cluster(11).Server("orders-5-0", server => Misses(server, "orders-2-0")),
            "have orders-5-0 meet orders-2-0",
            "waits: Meeting"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void A_server_greets_64_others_in_a_pass()
    {
        var view = Given.Cluster(33).Server("orders-0-0", server =>
        {
            for (var shard = 0; shard < 33; shard++)
            {
                Misses(server, $"orders-{shard}-0");
                Misses(server, $"orders-{shard}-1");
            }
        }).Build();

        var step = Assert.IsType<MeetServers>(Assert.Single(IntroduceServers.Plan(view).Steps));

        Assert.Equal(64, step.Peers.Count);
    }

    static Given Young() => Given.Cluster(2).Servers(server => server.Info["uptime_in_seconds"] = "59");

    static void KnowsNone(GivenServer server)
    {
        foreach (var other in (string[])["orders-0-0", "orders-0-1", "orders-1-0", "orders-1-1"])
        {
            Misses(server, other);
        }
    }

    static void Misses(GivenServer server, string other) => server.Believes[other] = _ => null;

    static ClusterNode FollowsNone(ClusterNode node) => node with { MasterId = null };

    static ClusterNode OwnsNothing(ClusterNode node) => node with { Slots = SlotSet.Empty };
}
