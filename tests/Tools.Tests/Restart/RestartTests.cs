using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Doctor.Diagnosis;
using Slotwise.Tools.Restart;
using Slotwise.Tools.Tests.Doctor.Diagnosis;

namespace Slotwise.Tools.Tests.Restart;

/// <summary>What the command decides before it acts. RestartAndLogTests in tests/EndToEnd runs it.</summary>
public sealed class RestartTests
{
    static readonly Dictionary<string, ServerFacts> NoFacts = [];

    [Fact]
    public void It_refuses_what_the_operator_would_not_finish()
    {
        var held = Given.Cluster(3).Wants(spec => spec with { Update = new() { Paused = true } });

        Assert.Contains("has no pod", Refusal(Given.Cluster(3), "orders-7-0"));
        Assert.Contains("spec.paused", Refusal(Given.Cluster(3).Wants(spec => spec with { Paused = true })));
        Assert.Contains("spec.update.paused", Refusal(held));
        Assert.Null(Refusal(held, "orders-1-0"));
        Assert.Contains("correct the spec", Refusal(Given.Cluster(3).Wants(spec => spec with { Image = "" })));
    }

    [Fact]
    public void It_never_restarts_the_only_copy_of_keys_that_are_in_memory()
    {
        Assert.Contains("set spec.replicasPerShard to 1", Refusal(Given.Cluster(3, 0)));
        Assert.Contains("set spec.replicasPerShard to 1", Refusal(Given.Cluster(3, 0), "orders-1-0"));
        Assert.Contains("the only copy", Refusal(Given.Cluster(3).Silent("orders-1-1"), "orders-1-0"));
        Assert.Contains("the only copy", Refusal(Given.Cluster(3).Ended("orders-1-0"), "orders-1-1"));
        Assert.Contains("the only copy", Refusal(Given.Cluster(3).Silent("orders-1-0"), "orders-1-0"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("orders-1-0")]
    [InlineData("pod/orders-1-1")]
    [InlineData("orders-2-1")]
    public void A_pod_with_a_second_copy_needs_no_consent_even_if_a_replica_hangs(string? pod)
    {
        var view = Given.Cluster(3).Silent("orders-2-1").Build();

        Assert.Empty(RestartGoal.Of(view, pod).FindWarnings(view, NoFacts));
    }

    [Fact]
    public void A_master_without_a_replica_restarts_from_its_volume_with_a_warning()
    {
        var view = Given.Cluster(3, 0, "1Gi").Servers(server => server.Info["aof_enabled"] = "1").Build();

        var warning = Assert.Single(RestartGoal.Of(view, null).FindWarnings(view, NoFacts));

        Assert.StartsWith("no replica can take over from orders-0-0, orders-1-0, orders-2-0", warning);
    }

    [Theory]
    [InlineData("aof_rewrite_in_progress", "1")]
    [InlineData("aof_last_bgrewrite_status", "err")]
    [InlineData("aof_last_write_status", "err")]
    public void The_only_copy_is_not_evicted_while_its_file_may_be_incomplete(string field, string value)
    {
        var given = Given.Cluster(3, 0, "1Gi").Servers(server => server.Info["aof_enabled"] = "1");
        Assert.Null(Refusal(given, "orders-1-0"));

        given.Server("orders-1-0", server => server.Info[field] = value);

        Assert.Contains("the only copy", Refusal(given, "orders-1-0"));
    }

    [Fact]
    public void A_refused_update_is_a_stall_but_a_refusal_beside_a_wait_is_none()
    {
        var goal = RestartGoal.Of(Given.Cluster(3).Build(), null);
        var held = Given.Cluster(3).Wants(spec => spec with { Update = new() { Paused = true } }).Build();

        Assert.Equal("as reported", goal.FindStall(Stalled(Given.Cluster(3))));
        Assert.Null(goal.FindStall(Stalled(Given.Cluster(3).Silent("orders-1-1"))));
        Assert.Null(goal.FindStall(Given.Cluster(3).Build()));
        Assert.Equal("spec.update.paused is true", goal.FindStall(held));

        static ClusterView Stalled(Given given) =>
            new Patient(given.Wants(spec => spec with { Image = "redis:7.2" })).Stalled("PodRefused").Given.Build();
    }

    [Fact]
    public void A_rolling_restart_is_not_complete_while_a_pod_is_unready_that_was_absent_at_its_start()
    {
        var goal = RestartGoal.Of(Given.Cluster(3).Build(), null) with { Pods = [] };

        Assert.False(goal.IsReached(Given.Cluster(3).Silent("orders-1-1").Build()));
        Assert.True(goal.IsReached(Given.Cluster(3).Build()));
    }

    [Fact]
    public void A_pod_counts_as_restarted_once_its_successor_is_in_sync()
    {
        var goal = RestartGoal.Of(Given.Cluster(3).Build(), "orders-1-1");
        var old = goal.Pods[0];
        var replaced = old.Pod with { Metadata = old.Pod.Metadata with { Uid = "old" } };
        var earlier = goal with { Pods = [old with { Pod = replaced }] };
        var copying = Given.Cluster(3).Server("orders-1-1", server => server.Info["master_link_status"] = "down");

        Assert.Empty(goal.FindRestarted(Given.Cluster(3).Build()));
        Assert.Empty(earlier.FindRestarted(copying.Build()));
        Assert.Single(earlier.FindRestarted(Given.Cluster(3).Build()));
    }

    static string? Refusal(Given given, string? pod = null) =>
        Record.Exception(() => RestartGoal.Of(given.Build(), pod))?.Message;
}
