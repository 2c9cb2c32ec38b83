using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using Slotwise.Tools.Plan;
using static Slotwise.Reconcilers.Tests.Observed.GivenExporters;

namespace Slotwise.Tools.Tests.Plan;

/// <summary>A forecast runs on a copy without faults, and must not lose those of the live cluster. The simulation holds forecasts against what then happens.</summary>
public sealed class RehearsalTests
{
    [Fact]
    public void A_fault_that_the_operator_refuses_to_mend_is_refused()
    {
        var given = Given.Cluster(3)
            .Server("orders-0-0", server => (server.Migrating, server.KeysIn) = ([(0, "orders-1-0")], Redis.SlotSet.Of(0)))
            .Server("orders-1-0", server => (server.Importing, server.KeysIn) = ([(0, "orders-0-0")], Redis.SlotSet.Of(0)))
            .Server("orders-2-0", server => (server.Importing, server.KeysIn) = ([(0, "orders-0-0")], Redis.SlotSet.Of(0)));

        Assert.Equal("SlotConflict", Assert.Single(Foresee(given).Refusals).Reason);
    }

    [Fact]
    public void A_broken_exporter_is_refused_until_the_change_removes_it()
    {
        Assert.Equal("ExporterFailing", Assert.Single(Foresee(Exporting().ExporterIs(NoImage, "orders-1-1")).Refusals).Reason);
        Assert.Empty(Foresee(Exporting().Wants(NoMetrics).ExporterIs(NoImage, "orders-1-1")).Refusals);
    }

    [Fact]
    public void A_stall_that_only_a_step_can_find_is_told()
    {
        var stalled = new V1Condition { Type = Conditions.Stalled, Status = "True", Reason = "KeyTooLarge", Message = "split the key" };
        var given = Given.Cluster(3).Observed(observation => observation with
        {
            Cluster = observation.Cluster with { Status = new RedisClusterStatus { Conditions = [stalled] } },
        });

        Assert.Contains("KeyTooLarge: split the key", Assert.Single(Foresee(given).Remarks), StringComparison.Ordinal);
    }

    [Fact]
    public void A_plan_that_makes_the_cluster_read_only_comes_to_an_end()
    {
        var users = ClientUsers.Unrestricted.Users;
        var given = Given.Cluster(1).Wants(spec => spec with { ReadOnly = true }).Observed(seen => seen with
        {
            Pods = [.. seen.Pods.Select(pod => pod with { Server = pod.Server! with { Users = users } })],
        });

        var forecast = Foresee(given);

        Assert.True(forecast.IsComplete);
        Assert.Contains(forecast.Actions, action => action.Step is SetUsers);
    }

    static Forecast Foresee(Given given)
    {
        var (observation, passes) = (given.Build().Observation, 100);
        return PlanSimulation.Run(observation, observation.Cluster, refuse: _ => null, mayContinue: () => --passes > 0);
    }
}
