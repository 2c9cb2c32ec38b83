using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Tests.Plan;

public sealed class SlotMoveFastPathTests
{
    [Theory]
    [InlineData(5)]
    [InlineData(2)]
    public void Every_pass_has_the_steps_of_all_rules(int shards)
    {
        var shortcut = new SlotMoveFastPath();

        Assert.All(PassesTo(shards), view => Assert.Equal(
            Rules.Plan(view).Steps.Select(step => step.Description),
            shortcut.Plan(view).Steps.Select(step => step.Description)));
        shortcut.EndSeries();
        Assert.False(shortcut.HasMissed);
    }

    [Fact]
    public void What_another_rule_begins_to_want_during_the_moves_is_noticed()
    {
        var moving = PassesTo(5).First(view => Rules.Plan(view).Steps is [MoveSlots]).Observation;
        var shortcut = new SlotMoveFastPath();

        shortcut.Plan(new ClusterView(moving));
        shortcut.Plan(new ClusterView(moving with { Objects = moving.Objects with { NetworkPolicies = [] } }));
        shortcut.EndSeries();

        Assert.True(shortcut.HasMissed);
    }

    static IEnumerable<ClusterView> PassesTo(int shards)
    {
        var cluster = new ProjectedCluster(Given.Cluster(6).Wants(spec => spec with { Shards = shards }).Build());
        for (var pass = 0; pass < 12; pass++)
        {
            var view = new ClusterView(cluster.Observe());
            yield return view;
            Rules.Plan(view).Steps.ToList().ForEach(step => step.Project(cluster));
        }
    }
}
