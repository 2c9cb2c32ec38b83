using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Configuration;

/// <summary>Mistakes that the resource admits are named.</summary>
public sealed class SpecWarningTests
{
    [Fact]
    public void A_new_cluster_does_not_get_a_maxmemory_above_its_limit()
    {
        var world = new ClusterCase();
        var limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["memory"] = "128Mi" };

        world.Create(ClusterCase.NewCluster(1, 0, spec => WithMaxMemory(spec, "4gb") with { Resources = new() { Limits = limits } }));
        world.Run(20);

        Assert.Equal(("True", "MaxMemoryAboveLimit"), (world.Condition("Ready").Status, world.Condition("Stalled").Reason));
        Assert.DoesNotContain("4gb", world.Caches.ConfigMaps.List().Single().Data![ConfigMaps.RedisConfKey], StringComparison.Ordinal);
        world.Change(spec => WithMaxMemory(spec, "64mb"));
        world.Settle();
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    [Fact]
    public void A_new_cluster_says_that_a_LimitRange_is_below_its_maxmemory()
    {
        var world = new ClusterCase();
        world.Kubernetes.Store.MemoryRange = (Min: null, Default: "128Mi");

        world.Create(ClusterCase.NewCluster(1, 0, spec => WithMaxMemory(spec, "4gb")));
        world.Run(20);

        Assert.Contains(world.Events, line => line.StartsWith("Warning MaxMemoryAboveLimit", StringComparison.Ordinal)
            && line.Contains("LimitRange", StringComparison.Ordinal));
    }

    [Fact]
    public void Servers_that_have_such_a_maxmemory_already_are_warned_of_and_not_stalled()
    {
        var world = new ClusterCase();
        world.Form(ClusterCase.NewCluster(1, 0, spec => ClusterCase.WithVolumes(WithMaxMemory(spec, "4gb"))));

        world.Kubernetes.Store.MemoryRange = (Min: null, Default: "128Mi");
        world.Delete<V1Pod>("orders-0-0");
        world.Run(30);

        Assert.Equal(("False", "MaxMemoryAboveLimit"), (world.Condition("Stalled").Status, world.Condition("SpecWarning").Reason));
    }

    [Fact]
    public void A_hostname_without_a_type_is_accepted_with_a_warning()
    {
        var world = new ClusterCase();

        world.Form(ClusterCase.NewCluster(1, 0, spec => spec with { Access = new() { Hostname = "{pod}.example.com" } }));

        Assert.Contains("hostname {pod}.example.com, but its type is Internal", world.Condition("SpecWarning").Message, StringComparison.Ordinal);
        Assert.Single(world.Events, line => line.StartsWith("Warning AccessIgnored", StringComparison.Ordinal));
    }

    static RedisClusterSpec WithMaxMemory(RedisClusterSpec spec, string value) =>
        spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["maxmemory"] = value } };
}
