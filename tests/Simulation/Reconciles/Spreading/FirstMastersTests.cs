using Slotwise.Entities;

namespace Slotwise.Simulation.Reconciles.Spreading;

/// <summary>Where shards begin. The scheduler keeps the pods of one shard apart, and may still put the first pods of all shards on one host.</summary>
public sealed class FirstMastersTests
{
    [Fact]
    public void A_new_cluster_has_its_masters_on_different_hosts_without_a_handover()
    {
        var world = Form(new RedisClusterScheduling());

        Assert.Equal(["host-0", "host-1", "host-2"], MasterHosts(world));
        Assert.Equal("True", world.Condition("QuorumSafe").Status);
        Assert.Empty(world.Failovers);
        world.AssertShape(3, 1);
    }

    [Fact]
    public void The_master_of_a_new_shard_goes_where_there_are_fewest()
    {
        var world = Form(new RedisClusterScheduling());

        world.Change(spec => spec with { Shards = 4 });
        world.Settle();

        Assert.Equal(["host-0", "host-1", "host-2", "host-3"], MasterHosts(world));
        world.AssertShape(4, 1);
    }

    [Fact]
    public void Where_hosts_and_zones_do_not_count_first_pods_lead()
    {
        var world = Form(new RedisClusterScheduling { Hosts = Spread.None, Zones = Spread.None });

        Assert.Equal(["host-0", "host-0", "host-0"], MasterHosts(world));
    }

    /// <summary>First pods on host 0; second ones on hosts 1, 2, 1 and 3.</summary>
    static ClusterCase Form(RedisClusterScheduling scheduling)
    {
        var world = new ClusterCase(hosts: 4);
        world.Schedule(pod => $"host-{(pod[^1] == '0' ? '0' : "1213"[pod[^3] - '0'])}");
        world.Form(ClusterCase.NewCluster(change: spec => spec with { Scheduling = scheduling }));
        return world;
    }

    static IEnumerable<string> MasterHosts(ClusterCase world) => world.Servers.Where(server => server.View.IsMaster).Select(server => world.HostOf(server.Name).Name).Order(StringComparer.Ordinal);
}
