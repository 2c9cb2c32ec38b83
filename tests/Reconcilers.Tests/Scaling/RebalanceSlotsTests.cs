using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class RebalanceSlotsTests
{
    static readonly SlotSet Some = SlotSet.FromRange(0, 99);

    const string MovesHalf = "move 8192 slots from orders-0-0 to orders-1-0";

    static readonly RuleTable Table = new(RebalanceSlots.Plan)
    {
        // What moves
        { "every shard has its share", Given.Cluster(3) },
        { "a new shard has no slots", ScalingOut(), MovesHalf },
        {
            "a shard is to be removed",
            ScalingIn(),
            "move 2730 slots from orders-2-0 to orders-1-0",
            "move 2731 slots from orders-2-0 to orders-0-0"
        },
        {
            "a user moved slots to a replica",
            Given.Cluster(2)
                .Recorded(SlotOperationKind.Rebalancing).Owning(8092, 8192).Server("orders-0-1", OwnsTheRest),
            "move 100 slots from orders-0-1 to orders-0-0"
        },

        // What is recorded
        { "it is not recorded yet why slots move", ScalingOut().Noted(0, SlotOperation.Annotation.Name, null) },
        { "another reason is recorded", ScalingOut().Recorded(SlotOperationKind.Rebalancing) },
        { "all slots have arrived", Given.Cluster(2).Recorded(SlotOperationKind.ScalingOut) },

        // Gates
        { "a replica does not answer", ScalingOut().Silent("orders-0-1"), "waits: ScalingOut" },
        {
            "a replica is being deleted",
            ScalingOut().Server("orders-1-1", replica => replica.IsTerminating = true),
            "waits: ScalingOut"
        },
        {
            "a replica is not in sync",
            ScalingOut().Server("orders-1-1", replica => replica.Info["master_link_status"] = "down"),
            "waits: ScalingOut"
        },
        {
            "a replica of the surplus shard is not in sync",
            ScalingIn().Server("orders-2-1", replica => replica.Info["master_link_status"] = "down"),
            "waits: Moving"
        },
        {
            "the new master does not serve yet",
            ScalingOut().Server("orders-1-0", master => master.IsOk = false),
            "waits: ScalingOut"
        },
        {
            "a master is loading its data",
            ScalingOut().Server("orders-0-0", master => master.Info["loading"] = "1"),
            "waits: ScalingOut"
        },
        {
            "the surplus shard is not marked yet",
            ScalingIn().Noted(2, ShardAnnotations.Draining.Name, null),
            "waits: ScalingIn"
        },

        // Memory
        {
            "the new master lacks memory",
            ScalingOut().Server("orders-0-0", IsLarge).Server("orders-1-0", IsFull),
            "refuses: InsufficientMemory"
        },
        {
            "the new replica lacks memory",
            ScalingOut().Server("orders-0-0", IsLarge).Server("orders-1-1", IsFull),
            "refuses: InsufficientMemory"
        },
        {
            "the new master is full, and the user accepts that keys are evicted",
            ScalingOut().Server("orders-0-0", IsLarge).Server("orders-1-0", IsFull)
                .Annotated(RedisClusterAnnotations.AllowEviction.Name, "true"),
            MovesHalf
        },
        {
            "the full master gives slots away",
            ScalingOut().Server("orders-0-0", IsLarge).Server("orders-0-0", IsFull),
            MovesHalf
        },
        {
            "one of two new masters lacks memory",
            Given.Cluster(3).Owning(16384, 0, 0).Recorded(SlotOperationKind.ScalingOut)
                .Server("orders-0-0", IsLarge)
                .Server("orders-1-0", IsFull)
                .Server("orders-2-0", master => master.Keys = 0),
            "move 5461 slots from orders-0-0 to orders-2-0",
            "refuses: InsufficientMemory"
        },
        {
            "one of the masters that stay lacks memory for its part of the surplus shard",
            ScalingIn().Server("orders-2-0", IsLarge).Server("orders-0-0", IsFull),
            "refuses: InsufficientMemory"
        },

        // Jobs of the servers
        {
            "the servers are moving all of the slots",
            ScalingOut().Server("orders-0-0", Exports(SlotSet.FromRange(0, 8191), "orders-1-0")),
            "watch the slot migrations",
            "waits: ScalingOut"
        },
        {
            "the servers are moving some of the slots",
            ScalingOut().Server("orders-0-0", Exports(Some, "orders-1-0")),
            "watch the slot migrations",
            "waits: ScalingOut"
        },
        {
            "a job has moved its slots and not ended yet",
            ScalingOut().Owning(100, 16284).Recorded(SlotOperationKind.Rebalancing)
                .Server("orders-1-0", Exports(Some, "orders-0-0")),
            "move 8092 slots from orders-1-0 to orders-0-0"
        },
        {
            "the last job has ended",
            ScalingOut().Server("orders-0-0", Exports(Some, "orders-1-0", SlotMoveJobState.Done)),
            MovesHalf
        },
        {
            "a job moves slots to a node that is a replica by now",
            ScalingOut().Server("orders-0-0", Exports(Some, "orders-1-1")),
            MovesHalf
        },
        {
            "the servers are moving slots to a shard that is to be removed",
            ScalingIn().Server("orders-0-0", Exports(Some, "orders-2-0")),
            "cancel slot migrations of orders-0-0",
            "waits: ScalingIn"
        },
        {
            "a surplus Redis server is importing slots",
            ScalingIn().Server("orders-2-0", Imports(Some, "orders-0-0")),
            "cancel slot migrations of orders-2-0",
            "waits: ScalingIn"
        },

        // Failures before
        {
            "the last job failed a moment ago",
            ScalingOutBy(SlotMoveMethod.ValkeyJob).Retrying("1 job-1 2026-01-01T12:00:01Z")
        },
        {
            "a job failed, and the pause is over",
            ScalingOutBy(SlotMoveMethod.ValkeyJob).Retrying("1 job-1 2026-01-01T12:00:00Z"),
            "move 4096 slots from orders-0-0 to orders-1-0"
        },

        // The two servers
        {
            "the surplus master is being deleted",
            ScalingIn().Server("orders-2-0", master => master.IsTerminating = true),
            "waits: Moving"
        },
        {
            "the source shares its epoch",
            ScalingOut().Server("orders-0-0", master => master.Epoch = 2),
            "waits: SettlingEpochs"
        },
        {
            "the volume of the new replica is full",
            ScalingOut().MadeFrom(HasStorage).Server("orders-1-1", replica => replica.Volume = VolumeLevel.Full),
            "waits: VolumeFull"
        },
        {
            "the volume of the source is full",
            ScalingOut().MadeFrom(HasStorage).Server("orders-0-0", master => master.Volume = VolumeLevel.Full),
            MovesHalf
        },
        {
            "the new master holds keys",
            ScalingOut().Server("orders-1-0", master => master.Keys = 1),
            "waits: UnexpectedKeys"
        },
        {
            "the new master lacks the functions of the others",
            ScalingOut().Server("orders-0-0", HasFunctions),
            "copy functions from orders-0-0 to orders-1-0"
        },
        {
            "the new master has functions",
            ScalingOut().Server("orders-0-0", HasFunctions).Server("orders-1-0", HasFunctions),
            MovesHalf
        },

        // Open slots
        {
            "a slot is half-way between the two",
            HalfMoved(0).Servers(server => server.KeysIn = SlotSet.Empty),
            MovesHalf
        },
        { "an open slot cannot be finished", HalfMoved(0), "move 8191 slots from orders-0-0 to orders-1-0" },
        {
            "the only slot that is left to move is open",
            HalfMoved(0).Owning(8193, 8191).Recorded(SlotOperationKind.Rebalancing)
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>Servers refuse every job while any of their slots is open, and jobs need both servers.</summary>
    [Fact]
    public void Uses_jobs_where_both_servers_can()
    {
        var valkey = ScalingOut().Servers(server => server.MoveMethod = SlotMoveMethod.ValkeyJob);
        var mixed = ScalingOut().Server("orders-0-0", server => server.MoveMethod = SlotMoveMethod.ValkeyJob);
        var open = HalfMoved(0).Servers(server => server.MoveMethod = SlotMoveMethod.ValkeyJob);

        Assert.Equal(SlotMoveMethod.ValkeyJob, MethodOf(valkey));
        Assert.Equal(SlotMoveMethod.SetSlot, MethodOf(mixed));
        Assert.Equal(SlotMoveMethod.SetSlot, MethodOf(open));
    }

    static SlotMoveMethod MethodOf(Given given) =>
        Assert.IsType<MoveSlots>(Assert.Single(RebalanceSlots.Plan(given.Build()).Steps)).Method;

    static RedisClusterSpec HasStorage(RedisClusterSpec spec) =>
        spec with { Storage = new RedisClusterStorage { Size = new Quantity("1Gi") } };

    static void IsLarge(GivenServer server) => server.Info["used_memory_dataset"] = "1000000";

    static void IsFull(GivenServer server) => server.Info["maxmemory"] = "1000000";

    static void HasFunctions(GivenServer server) => server.Info["number_of_libraries"] = "1";

    /// <summary>A second master of its shard.</summary>
    static void OwnsTheRest(GivenServer server)
    {
        (server.Follows, server.Epoch) = (null, 0);
        server.Slots = SlotSet.FromRange(16284, 16383);
    }

    /// <summary>Shard 0 has begun to give the new shard a slot.</summary>
    static Given HalfMoved(int slot) => ScalingOut()
        .Server("orders-0-0", source => source.Migrating = [(slot, "orders-1-0")])
        .Server("orders-1-0", target => target.Importing = [(slot, "orders-0-0")]);
}
