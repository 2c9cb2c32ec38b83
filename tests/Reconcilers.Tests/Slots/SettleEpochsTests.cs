using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Slots;

public sealed class SettleEpochsTests
{
    static readonly RuleTable Table = new(SettleEpochs.Plan)
    {
        { "all agree and every master has its own epoch", Given.Cluster(3) },

        // Slot 5 belongs to orders-0-0, whose epoch is 1.
        {
            "a replica takes a master with a higher epoch for the owner of a slot",
            Given.Cluster(3).Server("orders-2-1", BelievesSlot5IsOf("orders-1-0")),
            "raise the epoch of orders-0-0"
        },
        {
            "the wrongly believed owner has a lower epoch: gossip corrects that",
            Given.Cluster(3)
                .Server("orders-0-0", owner => owner.Epoch = 9)
                .Server("orders-2-1", BelievesSlot5IsOf("orders-1-0"))
        },
        {
            "the server that is wrong imports the slot: it believes nothing about it until that ends",
            Given.Cluster(3)
                .Server("orders-2-0", BelievesSlot5IsOf("orders-1-0"))
                .Server("orders-2-0", target => target.Importing = [(5, "orders-0-0")])
        },
        {
            "the owner has a contested slot: the other claimant would delete its keys",
            Given.Cluster(3)
                .Server("orders-2-0", other => other.Slots = other.Slots.Union(SlotSet.Of(6)))
                .Server("orders-2-1", BelievesSlot5IsOf("orders-1-0"))
        },
        {
            "the owner's replica takes it for failed: a witness that answered later has seen the election",
            Given.Cluster(3)
                .Server("orders-0-1", replica => replica.Believes["orders-0-0"] =
                    node => node with { Flags = node.Flags | ClusterNodeFlags.Failed })
                .Server("orders-2-1", BelievesSlot5IsOf("orders-1-0"))
        },
        {
            "the owner is loading its data",
            Given.Cluster(3)
                .Server("orders-0-0", owner => owner.Info["loading"] = "1")
                .Server("orders-2-1", BelievesSlot5IsOf("orders-1-0"))
        },
        {
            "a node that is none of the pods is taken for the owner",
            Given.Cluster(3).Server("orders-2-1", witness => witness.AlsoKnows.Add(Stranger)),
            "raise the epoch of orders-0-0"
        },
        {
            "a node that is none of the pods is taken for the owner, and may be the pod that does not answer",
            Given.Cluster(3).Silent("orders-1-1").Server("orders-2-1", witness => witness.AlsoKnows.Add(Stranger))
        },

        {
            "Valkey takes a replica for an empty master with a higher epoch, and ignores its messages",
            WithReplicaTakenForMaster(epoch: 4),
            "raise the epoch of orders-0-0"
        },
        { "the supposed master's epoch is not higher: gossip corrects that", WithReplicaTakenForMaster(epoch: 1) },
        {
            "the supposed master has just started: its news may be on the way",
            WithReplicaTakenForMaster(epoch: 4).Server("orders-0-1", replica => replica.Info["uptime_in_seconds"] = "9")
        },
        {
            "the ignored replica's master gives a slot away: a higher epoch could take the slot back",
            WithReplicaTakenForMaster(epoch: 4).Server("orders-0-0", source => source.Migrating = [(5, "orders-1-0")])
        },

        { "a voter knows a master by a higher epoch than it has", WithFallenEpoch(), "raise the epoch of orders-0-0" },
        {
            "the master has not heard of that epoch, so a new one would not exceed it",
            WithFallenEpoch().Server("orders-0-0", master => master.CurrentEpoch = 3)
        },
        {
            "the master with the fallen epoch gives a slot away: a higher epoch could take the slot back",
            WithFallenEpoch().Server("orders-0-0", source => source.Migrating = [(5, "orders-1-0")])
        },

        {
            "two masters have the same epoch: the lower node ID gets another one",
            WithSharedEpoch(),
            "raise the epoch of orders-0-0"
        },
        {
            "two masters have the same epoch, one has just started: Redis settles that itself",
            WithSharedEpoch().Server("orders-1-0", master => master.Info["uptime_in_seconds"] = "10")
        },
        {
            "two masters have the same epoch, the one to be raised has just started",
            WithSharedEpoch().Server("orders-0-0", master => master.Info["uptime_in_seconds"] = "10")
        },
        {
            "a master without slots has the epoch of another",
            Given.Cluster(3).Server("orders-1-0", master => (master.Epoch, master.Slots) = (1, SlotSet.Empty))
        },
        {
            "a master without slots has the epoch of another, and the lower node ID",
            Given.Cluster(3).Server("orders-0-0", master => (master.Epoch, master.Slots) = (2, SlotSet.Empty))
        },
        {
            "two masters have the same epoch, and a silent node may own a slot of the one to be raised",
            WithSharedEpoch().Silent("orders-2-0").Server("orders-2-1", BelievesSlot5IsOf("orders-2-0"))
        },
        {
            "two masters have the same epoch, and the one to be raised has replaced the silent node",
            ReplacedMaster(epoch: 1).Server("orders-0-1", successor => successor.Epoch = 2),
            "raise the epoch of orders-0-1"
        },

        {
            "a new master has the epoch of the one that it replaced",
            ReplacedMaster(epoch: 1),
            "raise the epoch of orders-0-1"
        },
        {
            "a new master has the epoch of the one that it replaced, which is only fenced or cut off",
            ReplacedMaster(epoch: 1).Server("orders-0-0", old => old.Container = null),
            "raise the epoch of orders-0-1"
        },
        {
            "a new master has a higher epoch than the one that it replaced: gossip tells the others",
            ReplacedMaster(epoch: 1).Server("orders-0-1", successor => successor.Epoch = 4)
        },
        {
            "a new master has the epoch of the one that it replaced, and all believe it already",
            ReplacedMaster(epoch: 1)
                .Server("orders-1-0", witness => witness.Believes.Clear())
                .Server("orders-2-1", witness => witness.Believes["orders-2-0"] = _ => null)
        },
        {
            "the last failover of the shard was to another node",
            ReplacedMaster(epoch: 1).Noted(0, FailoverHistory.Annotation.Name, NoteOf(new GivenServer(0, 2)))
        },
        {
            "that epoch is the highest: a replica gets a higher one first",
            ReplacedMaster(epoch: 9),
            "raise the epoch of orders-2-1"
        },
        {
            "that epoch is the highest and no replica can be raised: another master is",
            ReplacedMaster(epoch: 9)
                .Server("orders-1-1", replica => replica.Info["loading"] = "1")
                .Server("orders-2-1", replica => replica.Info["loading"] = "1"),
            "raise the epoch of orders-2-0"
        },
        {
            "that epoch is the highest and no other node can be raised",
            ReplacedMaster(epoch: 9)
                .Servers(server => server.Info["loading"] = server.Shard == 0 ? "0" : "1"),
            "raise the epoch of orders-0-1"
        },
    };

    static readonly RuleTable Unsettled = new(view =>
        SettleEpochs.FindUnsettled(view, view.MasterOf(0)!) is { } wait ? RuleResult.Of(wait) : RuleResult.Nothing)
    {
        { "every master has its own epoch and has heard of the source's", Given.Cluster(3) },
        { "another master has the source's epoch", WithSharedEpoch(), "waits: SettlingEpochs" },
        {
            "another master has not heard of the source's epoch",
            Given.Cluster(3)
                .Server("orders-0-0", source => source.Epoch = 9)
                .Server("orders-2-0", other => other.CurrentEpoch = 8),
            "waits: SettlingEpochs"
        },
        {
            "a replica has not heard of the source's epoch",
            Given.Cluster(3)
                .Server("orders-0-0", source => source.Epoch = 9)
                .Server("orders-2-1", replica => replica.CurrentEpoch = 8)
        },
    };

    static ClusterNode Stranger => new()
    {
        Id = NodeId.Parse(new string('f', 40)),
        Flags = ClusterNodeFlags.Master,
        ConfigEpoch = 9,
        Slots = SlotSet.Of(5),
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    public static IEnumerable<TheoryDataRow<string>> UnsettledRows => Unsettled.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Theory]
    [MemberData(nameof(UnsettledRows))]
    public void Says_when_slots_may_leave_a_master(string situation) => Unsettled.Check(situation);

    [Fact]
    public void The_replicas_and_the_supposed_owner_are_asked_again_before_an_epoch_is_raised()
    {
        var view = Given.Cluster(3).Server("orders-2-1", BelievesSlot5IsOf("orders-1-0")).Build();

        var raise = Assert.IsType<RaiseEpoch>(Assert.Single(SettleEpochs.Plan(view).Steps));

        Assert.Equal(["orders-0-1", "orders-1-0"], raise.Rivals.Select(rival => rival.Pod).Order());
    }

    static Given WithSharedEpoch() => Given.Cluster(3).Server("orders-0-0", master => master.Epoch = 2);

    static Given WithReplicaTakenForMaster(long epoch) => Given.Cluster(3).Server("orders-2-0", witness =>
    {
        witness.Info["server_name"] = "valkey";
        witness.Believes["orders-0-1"] =
            node => node with { Flags = ClusterNodeFlags.Master, MasterId = null, ConfigEpoch = epoch };
    });

    static Given WithFallenEpoch() => Given.Cluster(3)
        .Server("orders-0-0", master => master.CurrentEpoch = 4)
        .Server("orders-2-0", voter => voter.Believes["orders-0-0"] = node => node with { ConfigEpoch = 4 });

    static Action<GivenServer> BelievesSlot5IsOf(string pod) => witness =>
        witness.Believes[pod] = node => node with { Slots = node.Slots.Union(SlotSet.Of(5)) };

    /// <summary>
    /// orders-0-1 took over from orders-0-0, whose process has ended. Shard 1 still believes the old master.
    /// </summary>
    static Given ReplacedMaster(long epoch)
    {
        var slots = SlotSet.FromRange(0, 5460);
        return Given.Cluster(3)
            .Noted(0, FailoverHistory.Annotation.Name, NoteOf(new GivenServer(0, 1)))
            .Silent("orders-0-0")
            .Server("orders-0-0", server => (server.Epoch, server.Slots) = (epoch, SlotSet.Empty))
            .Server("orders-0-0", server => server.Container = Ended)
            .Server("orders-0-1", server => (server.Epoch, server.Slots, server.Follows) = (epoch, slots, null))
            .Server("orders-1-0", server => server.Believes["orders-0-0"] = node => node with { Slots = slots });
    }

    /// <summary>Notes that a server took over from orders-0-0.</summary>
    static string NoteOf(GivenServer successor) =>
        new FailoverEntry(successor.Id, new GivenServer(0, 0).Id, Given.Now.AddMinutes(-1)).ToString();

    static V1ContainerStatus Ended => new()
    {
        Name = ClusterNames.RedisContainer,
        State = new V1ContainerState { Terminated = new V1ContainerStateTerminated() },
    };
}
