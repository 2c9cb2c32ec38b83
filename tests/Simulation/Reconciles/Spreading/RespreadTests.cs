using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Spreading;

/// <summary>Masters that failovers brought together, on three hosts; pod N of shard S is on host (S + N) mod 3.</summary>
public sealed class RespreadTests
{
    [Fact]
    public void Masters_that_failovers_piled_up_are_spread_again_when_it_was_calm_for_five_minutes()
    {
        var world = Piled();
        Assert.Equal(("False", "OneHost"), (world.Condition("QuorumSafe").Status, world.Condition("QuorumSafe").Reason));

        world.Wait(270);
        world.Settle();
        Assert.Empty(world.Failovers);

        world.Wait(60);
        world.Settle();

        Assert.Single(world.Failovers);
        Assert.Equal(3, MasterHosts(world).Distinct().Count());
        Assert.Equal("True", world.Condition("QuorumSafe").Status);
        Assert.Null(world.Note("orders-0", ColocatedMasters.Annotation.Name));
        world.AssertShape(3, 1);
    }

    [Fact]
    public void At_most_one_handover_is_made_in_five_minutes()
    {
        // All three shards have a pod on host 0.
        var world = Form(pod => pod[^3] == '0' ? $"host-{pod[^1]}" : pod[^1] == '0' ? $"host-{pod[^3]}" : "host-0");
        foreach (var shard in Enumerable.Range(0, 3))
        {
            Elect(world, world.Servers.Single(server => server.Name.StartsWith($"orders-{shard}-", StringComparison.Ordinal) && world.HostOf(server.Name).Name == "host-0"));
        }

        Assert.All(MasterHosts(world), host => Assert.Equal("host-0", host));
        for (var minute = 1; minute <= 16; minute++)
        {
            world.Wait(55);
            world.Settle();
            Assert.InRange(world.Failovers.Count(), 0, minute / 5);
        }

        Assert.Equal(3, MasterHosts(world).Distinct().Count());
        Assert.Equal(2, world.Failovers.Count());
    }

    [Theory]
    [InlineData(false, Spread.Preferred)]
    [InlineData(true, Spread.None)]
    public void Who_does_not_want_it_is_left_alone(bool respread, Spread hosts)
    {
        var world = Piled(new RedisClusterScheduling { Respread = respread, Hosts = hosts, Zones = Spread.None });

        world.Wait(600);
        world.Settle();

        Assert.Empty(world.Failovers);
        Assert.Equal(2, MasterHosts(world).Distinct().Count());
    }

    [Fact]
    public void Masters_of_one_zone_are_spread_over_zones()
    {
        // Each pod has a host of its own; those of first pods are in zones a, b and c, those of second pods all in zone a.
        var world = Form(
            pod => $"host-{pod[^3] - '0' + (3 * (pod[^1] - '0'))}",
            world =>
            {
                foreach (var host in (string[])["host-3", "host-4", "host-5"])
                {
                    world.Patch<V1Node>(host, """{"metadata":{"labels":{"topology.kubernetes.io/zone":"zone-a"}}}""");
                }
            });
        Elect(world, world.Server("orders-1-1"));
        Assert.Equal(("False", "OneZone"), (world.Condition("QuorumSafe").Status, world.Condition("QuorumSafe").Reason));

        world.Wait(301);
        world.Settle();

        Assert.True(world.Server("orders-1-0").View.IsMaster);
        Assert.Equal(
            "shard 0 has no replica that could take over if zone zone-a fails", world.Condition("QuorumSafe").Message);
    }

    /// <summary>Law 13: whoever was elected lately is remembered by the voters, and a new operator knows no better than what is noted.</summary>
    [Fact]
    public void A_change_of_masters_begins_the_five_minutes_anew()
    {
        var world = Piled();
        world.Wait(270);
        Elect(world, world.Replica(2));

        world.Wait(120);
        world.Settle();

        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void Nothing_is_spread_while_anything_else_is_wanted()
    {
        var world = Piled();
        world.HoldSync(world.Replica(2));
        world.Wait(600);

        world.Run(5);

        Assert.Empty(world.Failovers);
    }

    static ClusterCase Form(Func<string, string> hostOf, Action<ClusterCase>? prepare = null, RedisClusterScheduling? scheduling = null)
    {
        var world = new ClusterCase(hosts: 6);
        world.Wait(1);
        prepare?.Invoke(world);
        world.Schedule(hostOf);
        world.Form(ClusterCase.NewCluster(change: spec => spec with { Scheduling = scheduling ?? spec.Scheduling }));
        return world;
    }

    /// <summary>Masters on three hosts, then a failover in shard 0 that has two on one.</summary>
    static ClusterCase Piled(RedisClusterScheduling? scheduling = null)
    {
        var world = Form(pod => $"host-{(pod[^3] - '0' + pod[^1] - '0') % 3}", scheduling: scheduling);
        Assert.Equal(3, MasterHosts(world).Distinct().Count());
        Elect(world, world.Replica(0));
        Assert.Equal(2, MasterHosts(world).Distinct().Count());
        return world;
    }

    static void Elect(ClusterCase world, ServerProcess server)
    {
        if (!server.View.IsMaster)
        {
            world.Tell(server, "CLUSTER", "FAILOVER");
            world.WaitUntil(() => server.View.IsMaster);
            world.Settle();
        }
    }

    static List<string> MasterHosts(ClusterCase world) => [.. world.Servers.Where(server => server.View.IsMaster).Select(server => world.HostOf(server.Name).Name)];
}
