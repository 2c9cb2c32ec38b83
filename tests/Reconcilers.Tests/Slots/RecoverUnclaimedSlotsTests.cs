using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Slots;

public sealed class RecoverUnclaimedSlotsTests
{
    /// <summary>The former master of shard 1. None of the pods has its node ID.</summary>
    static readonly NodeId Gone = NodeId.Parse(new string('f', 40));

    static readonly RuleTable Table = new(RecoverUnclaimedSlots.Plan)
    {
        { "every slot is claimed", Given.Cluster(3) },
        {
            "a new cluster has no slots yet",
            Given.Cluster(3).NeverFormed().Servers(server => server.Slots = SlotSet.Empty)
        },
        { "a pod does not answer: it may own the slots or hold their keys", Unclaimed().Silent("orders-2-1") },

        {
            "the others still know the owner",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0")),
            "give slots 5461-5470, which no master claims, to orders-1-0"
        },
        {
            "the others take two masters for the owner: the higher epoch wins",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0"))
                .Server("orders-0-1", TakesForOwner("orders-2-0")),
            "give slots 5461-5470, which no master claims, to orders-2-0"
        },
        {
            "the others take a replica for the owner: its master gets them",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-1")),
            "give slots 5461-5470, which no master claims, to orders-1-0"
        },
        {
            "the owner that the others know is loading its data",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0"))
                .Server("orders-1-0", owner => owner.Info["loading"] = "1"),
            "waits: Uncovered"
        },
        {
            "the others take a replica for the owner that follows another replica",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-2-1"))
                .Server("orders-2-1", replica => replica.Follows = "orders-1-1"),
            "waits: Uncovered"
        },
        {
            "nobody knows the owner and there are no keys: the masters with the fewest slots share them",
            Unclaimed(),
            "give slots 5461, which no master claims, to orders-0-0",
            "give slots 5462-5470, which no master claims, to orders-1-0"
        },
        {
            "another master than the known owner holds keys of one slot: that slot goes there",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0"))
                .Server("orders-2-0", holder => holder.KeysIn = SlotSet.Of(5465)),
            "give slots 5461-5464,5466-5470, which no master claims, to orders-1-0",
            "give slots 5465, which no master claims, to orders-2-0"
        },
        {
            "two masters hold keys of a slot",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0"))
                .Server("orders-1-0", holder => holder.KeysIn = SlotSet.FromRange(5461, 5470))
                .Server("orders-2-0", holder => holder.KeysIn = SlotSet.FromRange(5461, 5470)),
            "refuses: SlotConflict"
        },
        {
            "a master did not report whether it holds keys",
            Unclaimed().Server("orders-2-0", master => master.KeysIn = null),
            "waits: Uncovered"
        },
        {
            "the owner was restarted without its keys, which its replica still has",
            Unclaimed().Server("orders-0-0", TakesForOwner("orders-1-0"))
                .Server("orders-1-0", owner => (owner.Keys, owner.Info["uptime_in_seconds"]) = (0, "10"))
                .Server("orders-1-1", replica => replica.Info["master_link_status"] = "down")
        },

        {
            "the owner is gone and a replica of it is left, which is about to be elected",
            OwnerGone(storage: null).Server("orders-1-1", replica => replica.Follows = Gone.ToString()),
            "waits: Uncovered"
        },
        {
            "the owner is gone without volumes: the new master of its shard serves the slots empty",
            OwnerGone(storage: null),
            "give slots 5461-10922, whose keys are lost, to orders-1-0"
        },
        {
            "the owner is gone, and its volume may be brought back",
            OwnerGone(storage: "1Gi"),
            "refuses: SlotsLost"
        },
        {
            "the keys of some slots are lost, and two masters hold keys of another slot",
            OwnerGone(storage: "1Gi")
                .Server("orders-0-0", owner => owner.Slots = SlotSet.FromRange(1, 5460))
                .Server("orders-0-0", holder => holder.KeysIn = SlotSet.Of(0))
                .Server("orders-2-0", holder => holder.KeysIn = SlotSet.Of(0)),
            "refuses: SlotsLost",
            "refuses: SlotConflict"
        },
        {
            "the owner is gone, and the user gives the keys up",
            OwnerGone(storage: "1Gi").Wants(GivesUpLostKeys),
            "give slots 5461-10922, whose keys are lost, to orders-1-0"
        },
        {
            "the owner's pod was replaced a moment ago: its process may still run",
            OwnerGone(storage: null, host: "host-1")
                .Server("orders-1-0", successor => successor.CreatedSecondsAgo = 30),
            "waits: Uncovered"
        },
        {
            "the owner is gone, and another master holds keys of a slot",
            OwnerGone(storage: null).Server("orders-2-0", holder => holder.KeysIn = SlotSet.Of(6000)),
            "give slots 6000, which no master claims, to orders-2-0",
            "give slots 5461-5999,6001-10922, whose keys are lost, to orders-1-0"
        },
        {
            "the owner is gone, and the new master does not know of the last election: nobody would believe it",
            OwnerGone(storage: null).Server("orders-1-0", heir => heir.CurrentEpoch = 1),
            "waits: Uncovered"
        },
        {
            "the owner is gone, and its shard has no master yet: the others share the slots",
            OwnerGone(storage: null).Server("orders-1-0", successor => successor.Info["loading"] = "1"),
            "give slots 5461-8191, whose keys are lost, to orders-0-0",
            "give slots 8192-10922, whose keys are lost, to orders-2-0"
        },
        {
            "nobody remembers the owner, and a node is gone that may have been it",
            OwnerGone(storage: null).Servers(server => server.AlsoKnows.Clear()),
            "give slots 5461, whose keys are lost, to orders-0-0",
            "give slots 5462-10922, whose keys are lost, to orders-1-0"
        },
        {
            "nobody remembers the owner, and a process may still run that may have been it",
            OwnerGone(storage: null, host: "host-1")
                .Servers(server => server.AlsoKnows.Clear())
                .Server("orders-1-0", successor => successor.CreatedSecondsAgo = 30),
            "waits: Uncovered"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>
    /// Without a higher epoch the others would go on believing the last owner, and have the new one follow it.
    /// </summary>
    [Fact]
    public void A_master_without_slots_gets_a_new_epoch_before_it_serves_lost_slots()
    {
        var decided = RecoverUnclaimedSlots.Plan(OwnerGone(storage: null).Build());

        Assert.True(Assert.IsType<RecoverSlots>(Assert.Single(decided.Steps)).RaisesEpoch);
    }

    /// <summary>
    /// The master of shard 1 lost the slots 5461-5470, and no server remembers who owned them. There are no keys of
    /// them.
    /// </summary>
    static Given Unclaimed() => Given.Cluster(3)
        .Servers(server => server.KeysIn = SlotSet.Empty)
        .Server("orders-1-0", owner => owner.Slots = SlotSet.FromRange(5471, 10922));

    static Action<GivenServer> TakesForOwner(string pod) => witness =>
        witness.Believes[pod] = node => node with { Slots = node.Slots.Union(SlotSet.FromRange(5461, 5470)) };

    /// <summary>
    /// The pod orders-1-0 was replaced and has a new, empty node. All remember the former one as the owner of the
    /// shard's slots.
    /// </summary>
    /// <param name="storage">The size of the volumes; null without.</param>
    /// <param name="host">Where the former node ran; a host that does not exist proves its end.</param>
    static Given OwnerGone(string? storage, string host = "removed-host")
    {
        var note = new MemberAnnotation("orders-1-0", "former-uid", host, Gone) { IsMaster = true };
        var node = new ClusterNode
        {
            Id = Gone,
            Hostname = ClusterNames.StableHost(GivenObjects.Key, "orders-1-0"),
            Flags = ClusterNodeFlags.Master | ClusterNodeFlags.Failed,
            ConfigEpoch = 2,
            Slots = SlotSet.FromRange(5461, 10922),
        };
        return Given.Cluster(3, storage: storage)
            .Noted(1, MemberAnnotation.Annotation.Name, $"{note}")
            .Servers(server => server.KeysIn = SlotSet.Empty)
            .Servers(server => server.AlsoKnows.Add(node))
            .Server("orders-1-0", successor => successor.Slots = SlotSet.Empty);
    }

    static RedisClusterSpec GivesUpLostKeys(RedisClusterSpec spec) =>
        spec with { Recovery = new RedisClusterRecovery { LostSlots = LostSlotsPolicy.Reassign } };
}
