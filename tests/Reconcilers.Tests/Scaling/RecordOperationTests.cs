using Slotwise.Entities;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class RecordOperationTests
{
    /// <summary>Identifies the move of slots 0-507 from shard 0 to shard 1.</summary>
    const string Approval = "46552a280d";

    static readonly RuleTable Table = new(RecordOperation.Plan)
    {
        // Beginning
        { "every shard has its share", Given.Cluster(3) },
        {
            "a new shard has no slots",
            Given.Cluster(3).Owning(8192, 8192, 0),
            "scaling out to 3 shards: 5461 slots are to move"
        },
        {
            "a shard is to be removed",
            Given.Cluster(4).Wants(spec => spec with { Shards = 3 }),
            "mark shard 3 as one to be emptied and removed",
            "scaling in to 3 shards: 4096 slots are to move, then shard 3 will be removed"
        },
        {
            "all shards but one are to be removed",
            Given.Cluster(3).Wants(spec => spec with { Shards = 1 }),
            "mark shard 1 as one to be emptied and removed",
            "mark shard 2 as one to be emptied and removed",
            "scaling in to 1 shard: 10923 slots are to move, then shards 1, 2 will be removed"
        },
        {
            "a shard has more slots than the tolerance allows",
            Given.Cluster(2).Owning(8700, 7684),
            "rebalancing: 508 slots are to move"
        },
        { "a shard has more slots than its share but within the tolerance", Given.Cluster(2).Owning(8300, 8084) },

        // Recorded already
        { "the removal of a shard is recorded", ScalingIn() },
        { "the filling of a new shard is recorded", ScalingOut() },
        {
            "the user removes a shard while slots are being levelled",
            ScalingIn().Recorded(SlotOperationKind.Rebalancing),
            "scaling in to 2 shards: 5461 slots are to move, then shard 2 will be removed"
        },

        // Ending
        {
            "all slots have arrived",
            Given.Cluster(3).Recorded(SlotOperationKind.ScalingOut),
            "all slots are where they belong after 60 s: 3 shards with 5461 to 5462 slots each"
        },
        {
            "all slots have arrived, and one replica has not heard of it",
            Given.Cluster(3).Recorded(SlotOperationKind.ScalingOut).Server("orders-0-1", replica =>
                replica.Believes["orders-1-0"] = master => master with { Slots = SlotSet.Empty })
        },
        { "all slots have arrived, and the emptied shard still exists", ScalingIn().Owning(8192, 8192, 0) },

        // Manual mode
        { "slots must not move without approval", Manual().Owning(8700, 7684) },
        {
            "the user approved other moves",
            Manual().Owning(8701, 7683).Annotated(RedisClusterAnnotations.ApproveRebalance.Name, Approval)
        },
        {
            "the user approved the moves",
            Manual().Owning(8700, 7684).Annotated(RedisClusterAnnotations.ApproveRebalance.Name, Approval),
            "rebalancing: 508 slots are to move"
        },
        { "the approved moves are half done", Manual().Owning(8400, 7984).Recorded(SlotOperationKind.Rebalancing) },
        {
            "a shard is to be removed, which needs no approval",
            Manual().Wants(spec => spec with { Shards = 1 }),
            "mark shard 1 as one to be emptied and removed",
            "scaling in to 1 shard: 8192 slots are to move, then shard 1 will be removed"
        },

        // Not now
        {
            "the spec is invalid",
            Given.Cluster(3).Wants(spec => spec with { Shards = 2, ReplicasPerShard = 1000 })
        },
        { "no reachable master owns some slots", Given.Cluster(3).Owning(8192, 0, 0) },
        { "two masters own the same slot", Given.Cluster(3).Server("orders-2-0", other => other.Slots = SlotSet.Full) },
        { "the cluster was never formed", Given.Cluster(3).Owning(8192, 8192, 0).NeverFormed() },
        { "the StatefulSet of shard 0 is missing", Given.Cluster(3).Owning(8192, 8192, 0).StatefulSet(0, _ => null) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Manual() => Given.Cluster(2).MadeFrom(spec => spec with
    {
        Rebalance = new RedisClusterRebalance { Mode = RebalanceMode.Manual },
    });
}
