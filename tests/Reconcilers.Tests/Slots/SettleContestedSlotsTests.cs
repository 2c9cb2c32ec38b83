using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Slots;

public sealed class SettleContestedSlotsTests
{
    static readonly RuleTable Table = new(SettleContestedSlots.Plan)
    {
        { "no slot is contested", Given.Cluster(3) },
        {
            "no claimant holds keys: the higher epoch wins",
            Contested(),
            "have orders-0-0 release slots 5-6, which another master owns"
        },
        {
            "no claimant holds keys and the epochs are equal: the lower node ID wins",
            Contested().Server("orders-0-0", owner => owner.Epoch = 2),
            "have orders-1-0 release slots 5-6, which another master owns"
        },
        {
            "the claimant with the lower epoch holds keys of one slot: it wins all of them",
            Contested().Server("orders-0-0", owner => owner.KeysIn = SlotSet.Of(5)),
            "have orders-1-0 release slots 5-6, which another master owns"
        },
        {
            "each claimant holds keys of another slot: each wins its own",
            Contested()
                .Server("orders-0-0", owner => owner.KeysIn = SlotSet.Of(5))
                .Server("orders-1-0", other => other.KeysIn = SlotSet.Of(6)),
            "have orders-1-0 release slots 5, which another master owns",
            "have orders-0-0 release slots 6, which another master owns"
        },
        {
            "both claimants hold keys of one slot",
            Contested()
                .Server("orders-0-0", owner => owner.KeysIn = SlotSet.Of(5, 6))
                .Server("orders-1-0", other => other.KeysIn = SlotSet.Of(5)),
            "have orders-1-0 release slots 6, which another master owns",
            "refuses: SlotConflict"
        },
        {
            "a master that does not claim the slots holds their keys",
            Contested().Server("orders-2-0", third => third.KeysIn = SlotSet.Of(5, 6)),
            "refuses: SlotConflict"
        },
        {
            "a claimant did not report whether it holds keys",
            Contested().Server("orders-0-0", owner => owner.KeysIn = null),
            "waits: Asking"
        },
        {
            "a master that does not claim the slots did not report whether it holds keys",
            Contested().Server("orders-2-0", third => third.KeysIn = null),
            "waits: Asking"
        },
        {
            "a failover is under way: the old and the new master of a shard both hold its keys",
            ContestedInOneShard().Server("orders-0-0", old => old.KeysIn = SlotSet.Of(5)),
            "waits: Settling"
        },
        {
            "a replica without keys took over a shard whose master still has them",
            ContestedInOneShard()
                .Server("orders-0-0", master => master.KeysIn = SlotSet.Of(5))
                .Server("orders-0-1", elected => elected.KeysIn = SlotSet.Empty),
            "have orders-0-1 release slots 0-5460, which another master owns"
        },
        {
            "a claimant has just started from an old volume: its keys may have been deleted since",
            Contested().Server("orders-0-0", JustStartedWithKeys),
            "waits: Settling"
        },
        {
            "a claimant with the older claim started after the other, but long enough ago to have heard of it",
            Contested().Server("orders-0-0", JustStartedWithKeys)
                .Server("orders-0-0", returned => returned.Info["uptime_in_seconds"] = "600"),
            "have orders-1-0 release slots 5-6, which another master owns"
        },
        {
            "a master has just started with its keys, and a replica without keys was elected meanwhile",
            ContestedInOneShard().Server("orders-0-0", JustStartedWithKeys)
                .Server("orders-0-1", elected => elected.KeysIn = SlotSet.Empty),
            "have orders-0-1 release slots 0-5460, which another master owns"
        },
        {
            "a claimant has just started, but its claim is the newer one",
            Contested().Server("orders-0-0", JustStartedWithKeys).Server("orders-0-0", returned => returned.Epoch = 9),
            "have orders-1-0 release slots 5-6, which another master owns"
        },
        {
            "both claimants have just started, the one with the newer claim last",
            Contested()
                .Server("orders-0-0", JustStartedWithKeys)
                .Server("orders-1-0", other => other.Info["uptime_in_seconds"] = "5"),
            "have orders-1-0 release slots 5-6, which another master owns"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>
    /// Slots 5 and 6 belong to shard 0. The master of shard 1 claims them as well, with a higher epoch.
    /// </summary>
    static Given Contested() => Given.Cluster(3)
        .Servers(server => server.KeysIn = SlotSet.Empty)
        .Server("orders-1-0", other => other.Slots = other.Slots.Union(SlotSet.Of(5, 6)));

    /// <summary>
    /// Both servers of shard 0 are masters and claim its slots. The one that was a replica holds keys.
    /// </summary>
    static Given ContestedInOneShard() => Given.Cluster(3)
        .Servers(server => server.KeysIn = SlotSet.Empty)
        .Server("orders-0-1", elected =>
        {
            elected.Follows = null;
            elected.Slots = SlotSet.FromRange(0, 5460);
            elected.Epoch = 4;
            elected.KeysIn = SlotSet.Of(5);
        });

    static void JustStartedWithKeys(GivenServer server)
    {
        server.Info["uptime_in_seconds"] = "10";
        server.KeysIn = SlotSet.Of(5, 6);
    }
}
