using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Failover;

public sealed class HandoversTests
{
    public static IEnumerable<TheoryDataRow<string>> Rows => HandoverSituations.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void The_operator_decides(string situation)
    {
        var (given, candidate, _) = HandoverSituations.All[situation];
        var view = given.Build();
        var members = view.Members.Where(member => member.Shard == 0);

        var plan = Handovers.Plan(view, view.StatefulSet(0)!, view.MasterOf(0)!, [.. members], "");

        var answer = plan.Steps.Select(step => step.Description).Concat(plan.Waits.Select(wait => wait.Reason));
        var expected = candidate == HandoverSituations.Nobody
            ? "HandingOver"
            : $"have {candidate} take over from orders-0-0";
        Assert.Equal(expected, Assert.Single(answer));
    }
}
