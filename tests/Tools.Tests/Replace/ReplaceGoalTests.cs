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

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_volume_that_no_server_could_write_to_is_replaced_unless_it_may_hold_keys(int replicas)
    {
        Assert.Null(Refusal(Unwritable(Given.NewServers(2, replicas, "1Gi"))));
        Assert.Contains("the last copy", Refusal(Unwritable(Given.Cluster(2, replicas, "1Gi"))));
        Assert.Contains("the last copy", Refusal(Unwritable(Given.NewServers(2, replicas, "1Gi"))
            .Claim("orders-1-0", one => one with
            {
                Metadata = one.Metadata with { CreationTimestamp = Given.Now.AddDays(-1) },
            })));

        static Given Unwritable(Given given) => given.Servers(server => (server.WhyNoAnswer, server.Container) = (
            "its container terminated",
            new() { Name = "redis", State = new(Terminated: new() { Message = "may not write to the volume" }) }));
    }

    [Fact]
    public void Success_in_a_cluster_that_has_never_formed_needs_only_a_server_that_answers()
    {
        var goal = ReplaceGoal.Of(Stored.Build(), "orders-1-1");
        var renewed = Given.NewServers(3, storage: "1Gi")
            .Claim("orders-1-1", one => one with { Metadata = one.Metadata with { Uid = "new" } });

        Assert.EndsWith("with a new volume.", goal.FindSuccess(renewed.Build()));
        Assert.Null(goal.FindSuccess(renewed.Silent("orders-1-1").Build()));
    }

    static string? Refusal(Given given, string pod = "orders-1-0") =>
        Record.Exception(() => ReplaceGoal.Of(given.Build(), pod))?.Message;
}
