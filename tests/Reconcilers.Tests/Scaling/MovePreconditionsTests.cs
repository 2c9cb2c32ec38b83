using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

/// <summary>What is reported while another rule holds up all changes of the cluster.</summary>
public sealed class MovePreconditionsTests
{
    static readonly Wait Hold = new("Healing", "orders-0-1 is not in sync", TimeSpan.FromSeconds(1));

    static readonly RuleTable Table = new(view => MovePreconditions.Explain(view, Hold))
    {
        { "no slot has to move", Given.Cluster(3) },
        { "slots have to move to a new shard", ScalingOut(), "waits: ScalingOut" },
        { "slots have to leave a shard", ScalingIn(), "waits: ScalingIn" },
        { "an emptied shard has to be removed", ScalingIn().Owning(8192, 8192, 0) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);
}
