using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Replace;

namespace Slotwise.Tools.Tests.Replace;

public sealed class ReplaceGoalTests
{
    static Given Stored => Given.Cluster(3, storage: "1Gi");

    [Fact]
    public void The_command_refuses_what_the_operator_would_not_do()
    {
        Assert.Contains("has no pod", Refusal(Stored, "orders-7-0"));
        Assert.Contains("spec.paused", Refusal(Stored.Wants(spec => spec with { Paused = true })));
        Assert.Contains("the only copy", Refusal(Given.Cluster(3, 0, "1Gi")));
        Assert.Contains("the last copy", Refusal(Stored.Silent("orders-1-0").Silent("orders-1-1")));
    }

    [Fact]
    public void Success_needs_another_claim_and_a_server_in_sync()
    {
        var goal = ReplaceGoal.Of(Stored.Build(), "orders-1-1");
        var renewed = Stored.Claim("orders-1-1", one => one with { Metadata = one.Metadata with { Uid = "new" } });

        Assert.Null(goal.FindSuccess(Stored.Build()));
        Assert.Contains("with a new volume", goal.FindSuccess(renewed.Build()));
        Assert.Null(goal.FindSuccess(
            renewed.Server("orders-1-1", server => server.Info["master_link_status"] = "down").Build()));
    }

    static string? Refusal(Given given, string pod = "orders-1-0") =>
        Record.Exception(() => ReplaceGoal.Of(given.Build(), pod))?.Message;
}
