using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Planning;

public sealed class PlanBuilderTests
{
    [Fact]
    public void A_server_gets_one_step_from_the_first_rule_that_wants_one()
    {
        var plan = new PlanBuilder(maxMoves: 1);

        plan.Add(Rule(new Step("first", "a")));
        plan.Add(Rule(
            new Step("second", "a"),
            new Step("third", "b"),
            new Step("fourth", "b", "c"),
            new Step("fifth", "c")));

        Assert.Equal(["first", "third", "fifth"], Steps(plan));
    }

    /// <summary>
    /// Finishing a move may be refused in every pass until the user decides. The server can move other slots
    /// meanwhile.
    /// </summary>
    [Fact]
    public void A_server_that_finishes_a_move_may_start_another_but_gets_no_other_step()
    {
        var plan = new PlanBuilder(maxMoves: 3);

        plan.Add(Rule(
            new Move("finish a to b", "a", "b"),
            new Move("finish b to c", "b", "c"),
            new Step("repair a", "a"),
            new Step("repair d", "d")));
        plan.AddChanging(Rule(
            new Move("start a to c", "a", "c") { Stage = Stages.Reshaping },
            new Move("start c to e", "c", "e") { Stage = Stages.Reshaping },
            new Move("start b to d", "b", "d") { Stage = Stages.Reshaping },
            new Move("start b to e", "b", "e") { Stage = Stages.Reshaping }));

        Assert.Equal(["finish a to b", "repair d", "start a to c", "start b to e"], Steps(plan));
    }

    [Fact]
    public void Moves_that_are_finished_and_started_are_limited_separately()
    {
        var plan = new PlanBuilder(maxMoves: 1);

        plan.Add(Rule(new Move("finish", "a"), new Move("finish another", "b")));
        plan.AddChanging(Rule(
            new Step("copy functions", "c") { Stage = Stages.Reshaping },
            new Move("start", "d") { Stage = Stages.Reshaping },
            new Move("start another", "e") { Stage = Stages.Reshaping }));

        Assert.Equal(["finish", "copy functions", "start"], Steps(plan));
    }

    [Fact]
    public void Only_the_first_changing_rule_that_gets_a_server_changes_servers()
    {
        var plan = new PlanBuilder(maxMoves: 1);

        plan.Add(Rule(new Step("repair", "a")));
        plan.AddChanging(Rule(new Step("taken", "a"), new Step("annotate")));
        plan.AddChanging(Rule(new Step("roll", "b"), new Step("roll another", "c")));
        plan.AddChanging(Rule(new Step("drain", "d"), new Step("annotate a shard")));

        Assert.Equal(["repair", "annotate", "roll", "roll another", "annotate a shard"], Steps(plan));
    }

    [Fact]
    public void Waits_and_refusals_of_all_rules_are_kept()
    {
        var plan = new PlanBuilder(maxMoves: 1);

        plan.Add(RuleResult.Of(new Wait("First", "", TimeSpan.Zero)));
        plan.Add(RuleResult.Of([new Refusal("Second", "")]));
        plan.AddChanging(new RuleResult([], [new Wait("Third", "", TimeSpan.Zero)], [new Refusal("Fourth", "")]));

        Assert.Equal(["First", "Third"], plan.Build().Waits.Select(wait => wait.Reason));
        Assert.Equal(["Second", "Fourth"], plan.Build().Refusals.Select(refusal => refusal.Reason));
    }

    [Fact]
    public void A_cluster_is_changed_unless_something_is_waited_for_or_repaired()
    {
        var wait = new Wait("Starting", "", TimeSpan.Zero);

        Assert.Null(Hold(RuleResult.Nothing));
        Assert.Null(Hold(RuleResult.Of(wait with { IsLocal = true })));
        Assert.Null(Hold(Rule(new Move("finish", "a"), new Step("annotate"))));
        Assert.Null(Hold(RuleResult.Of([new Refusal("SlotConflict", "")])));
        Assert.Equal("Healing", Hold(Rule(new Step("repair", "a"))));
        Assert.Equal("Starting", Hold(RuleResult.Of(wait)));
        Assert.Equal("Starting", Hold(new RuleResult([new Step("repair", "a")], [wait], [])));
    }

    static RuleResult Rule(params IStep[] steps) => RuleResult.Of(steps);

    static IEnumerable<string> Steps(PlanBuilder plan) => plan.Build().Steps.Select(step => step.Description);

    static string? Hold(RuleResult answer)
    {
        var plan = new PlanBuilder(maxMoves: 1);
        plan.Add(answer);
        return plan.Blocker?.Reason;
    }

    /// <summary>A step on the servers of some pods; on Kubernetes objects alone where there are none.</summary>
    record Step(string Description, params string[] Pods) : IRepair
    {
        public StepLabel Label => new("test");

        public IReadOnlyList<ServerReference> Servers =>
            [.. Pods.Select(pod => new ServerReference(pod, $"{pod}-uid", new RedisEndpoint(pod, 6379)))];

        public int Stage { get; init; } = Stages.Redis;

        public virtual bool MovesSlots => false;

        public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }

    sealed record Move(string Description, params string[] Pods) : Step(Description, Pods)
    {
        public override bool MovesSlots => true;
    }
}
