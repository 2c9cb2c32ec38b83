using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Slots;

/// <summary>Slot 5 belongs to orders-0-0.</summary>
public sealed class OpenSlotsTests
{
    static readonly string Stranger = new('f', 40);

    static readonly RuleTable Closing = new(OpenSlots.Close)
    {
        { "no slot is open", Given.Cluster(3) },
        { "only the owner calls the slot open", Migrating("orders-1-0"), "close slots 5 on orders-0-0" },
        { "only the target calls the slot open", Importing("orders-0-0"), "close slots 5 on orders-1-0" },
        { "both sides agree that the slot moves", Migrating("orders-1-0").Server("orders-1-0", Imports("orders-0-0")) },
        {
            "each side says that the slot moves to the other",
            Migrating("orders-1-0").Server("orders-1-0", target => target.Migrating = [(5, "orders-0-0")]),
            "close slots 5 on orders-0-0",
            "close slots 5 on orders-1-0"
        },
        {
            "the target holds keys and lost its mark: without the owner's mark clients would not find them",
            Migrating("orders-1-0").Server("orders-1-0", HoldsKeys),
            "have orders-1-0 import slots 5 from orders-0-0"
        },
        {
            "the owner lost its mark and the target holds keys",
            Importing("orders-0-0").Server("orders-1-0", HoldsKeys),
            "have orders-0-0 migrate slots 5 to orders-1-0"
        },
        {
            "two masters import, and one holds keys: the other's mark stays until the owner has one",
            ImportingTwice().Server("orders-1-0", HoldsKeys),
            "have orders-0-0 migrate slots 5 to orders-1-0"
        },
        {
            "two masters import, and the owner migrates to one",
            ImportingTwice().Server("orders-0-0", owner => owner.Migrating = [(5, "orders-1-0")]),
            "close slots 5 on orders-2-0"
        },
        {
            "a master imports, and the master of a third shard does not answer",
            Importing("orders-0-0").Silent("orders-2-0"),
            "waits: Asking"
        },
        {
            "a master imports, and the replica of a third shard does not answer",
            Importing("orders-0-0").Silent("orders-2-1"),
            "close slots 5 on orders-1-0"
        },
        {
            "only the owner calls the slot open, and the master of a third shard does not answer",
            Migrating("orders-1-0").Silent("orders-2-0"),
            "close slots 5 on orders-0-0"
        },
        {
            "another master than the target holds the keys",
            Migrating("orders-1-0").Server("orders-1-0", Imports("orders-0-0")).Server("orders-2-0", HoldsKeys),
            "have orders-2-0 import slots 5 from orders-0-0"
        },
        {
            "the target names a source that is not the owner",
            Importing("orders-2-0").Server("orders-1-0", HoldsKeys),
            "have orders-0-0 migrate slots 5 to orders-1-0"
        },
        {
            "two masters besides the owner hold keys",
            Migrating("orders-1-0").Server("orders-1-0", HoldsKeys).Server("orders-2-0", HoldsKeys),
            "have orders-1-0 import slots 5 from orders-0-0",
            "have orders-2-0 import slots 5 from orders-0-0",
            "refuses: SlotConflict"
        },
        {
            "a master did not report whether it holds keys",
            Migrating("orders-1-0").Server("orders-2-0", third => third.KeysIn = null),
            "waits: Asking"
        },
        {
            "the target does not answer: it may hold keys that only the owner's mark leads to",
            Migrating("orders-1-0").Silent("orders-1-0"),
            "waits: Asking"
        },
        {
            "the target does not answer and was replaced: it will come back as a replica",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Silent("orders-1-0")
                .Server("orders-1-0", old => old.Slots = SlotSet.Empty),
            "close slots 5 on orders-0-0"
        },
        {
            "the target does not answer, and some take it for a master with slots still",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Silent("orders-1-0"),
            "waits: Asking"
        },
        {
            "the target does not answer, and its epoch is higher than that of its shard's new master",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Silent("orders-1-0")
                .Server("orders-1-0", old => (old.Slots, old.Epoch) = (SlotSet.Empty, 9)),
            "waits: Asking"
        },
        {
            "the target does not answer, and no master of its shard owns slots",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Silent("orders-1-0")
                .Servers(server => server.Slots = server.Shard == 1 ? SlotSet.Empty : server.Slots),
            "waits: Asking"
        },
        {
            "the same, but a master of its shard has taken over the keys",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Server("orders-1-1", HoldsKeys).Silent("orders-1-0")
                .Servers(server => server.Slots = server.Shard == 1 ? SlotSet.Empty : server.Slots),
            "have orders-1-1 import slots 5 from orders-0-0",
            "waits: Asking"
        },
        {
            "the target is a replica by now, and its master answers",
            Migrating("orders-1-0").Server("orders-1-1", Elected)
                .Server("orders-1-0", old => (old.Follows, old.Slots) = ("orders-1-1", SlotSet.Empty)),
            "close slots 5 on orders-0-0"
        },
        {
            "the target is a replica by now, and its master does not answer",
            Migrating("orders-1-0").Server("orders-1-1", Elected).Silent("orders-1-1")
                .Server("orders-1-0", old => (old.Follows, old.Slots) = ("orders-1-1", SlotSet.Empty)),
            "waits: Asking"
        },
        {
            "the target is none of the pods, and a replica still follows it",
            Migrating(Stranger).Server("orders-1-1", replica => replica.Follows = Stranger),
            "waits: Asking"
        },
        { "the target is none of the pods, and all pods answer", Migrating(Stranger), "close slots 5 on orders-0-0" },
        {
            "only a replica calls the slot open: it refuses to be told otherwise",
            Given.Cluster(3).Server("orders-1-1", Imports("orders-0-0"))
        },
        {
            "two masters claim the open slot",
            Migrating("orders-1-0").Server("orders-2-0", third => third.Slots = third.Slots.Union(SlotSet.Of(5)))
        },
        {
            "no master claims the open slot",
            Migrating("orders-1-0").Server("orders-0-0", owner => owner.Slots = owner.Slots.Except(SlotSet.Of(5)))
        },
    };

    static readonly RuleTable Finishing = new(OpenSlots.Finish)
    {
        { "no slot is open", Given.Cluster(3) },
        {
            "both sides agree that the slot moves",
            Migrating("orders-1-0").Server("orders-1-0", Imports("orders-0-0")),
            "move 1 slot from orders-0-0 to orders-1-0"
        },
        { "only the owner calls the slot open, and no master holds keys", Migrating("orders-1-0") },
        {
            "the target holds keys and lost its mark: that is put right first",
            Migrating("orders-1-0").Server("orders-1-0", HoldsKeys)
        },
        {
            "the owner lost its mark and the target holds keys: that is put right first",
            Importing("orders-0-0").Server("orders-1-0", HoldsKeys)
        },
        { "the master of a third shard does not answer: it may import the slot too", Moving().Silent("orders-2-0") },
        {
            "the owner names another target than the one with the keys: that is put right first",
            Migrating("orders-1-0").Server("orders-2-0", HoldsKeys)
        },
        {
            "the owner has a contested slot and may lose all of them",
            Moving()
                .Server("orders-2-0", third => third.Slots = third.Slots.Union(SlotSet.Of(6)))
        },
        {
            "the target has a contested slot and may lose all of them",
            Moving()
                .Server("orders-2-0", third => third.Slots = third.Slots.Union(SlotSet.Of(6000)))
        },
        {
            "the owner shares its epoch with another master",
            Moving().Server("orders-2-0", third => third.Epoch = 1),
            "waits: SettlingEpochs"
        },
        {
            "the owner's StatefulSet is missing: nothing can be noted on it",
            Moving().Observed(WithoutStatefulSets)
        },
    };

    public static IEnumerable<TheoryDataRow<string>> ClosingRows => Closing.Rows;

    public static IEnumerable<TheoryDataRow<string>> FinishingRows => Finishing.Rows;

    [Theory]
    [MemberData(nameof(ClosingRows))]
    public void Closes(string situation) => Closing.Check(situation);

    [Theory]
    [MemberData(nameof(FinishingRows))]
    public void Finishes(string situation) => Finishing.Check(situation);

    /// <summary>The owner gives the slot to a node. No master holds keys of it.</summary>
    static Given Migrating(string target) => Given.Cluster(3)
        .Servers(server => server.KeysIn = SlotSet.Empty)
        .Server("orders-0-0", owner => owner.Migrating = [(5, target)]);

    /// <summary>The master of shard 1 takes the slot from a node. No master holds keys of it.</summary>
    static Given Importing(string source) => Given.Cluster(3)
        .Servers(server => server.KeysIn = SlotSet.Empty)
        .Server("orders-1-0", Imports(source));

    static Given ImportingTwice() => Importing("orders-0-0").Server("orders-2-0", Imports("orders-0-0"));

    /// <summary>Both sides have their marks, and the target holds keys.</summary>
    static Given Moving() =>
        Migrating("orders-1-0").Server("orders-1-0", Imports("orders-0-0")).Server("orders-1-0", HoldsKeys);

    static Action<GivenServer> Imports(string source) => target => target.Importing = [(5, source)];

    static void HoldsKeys(GivenServer server) => server.KeysIn = SlotSet.Of(5);

    static void Elected(GivenServer replica)
    {
        replica.Follows = null;
        replica.Slots = SlotSet.FromRange(5461, 10922);
        replica.Epoch = 4;
    }

    static ClusterObservation WithoutStatefulSets(ClusterObservation observation) =>
        observation with { Objects = observation.Objects with { StatefulSets = [] } };
}
