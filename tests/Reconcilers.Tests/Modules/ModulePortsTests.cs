using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Modules;

public sealed class ModulePortsTests
{
    [Theory]
    [InlineData("c2373", 26673)]
    [InlineData("c117", 26675)]
    public void Only_a_cluster_that_has_a_port_of_search_for_its_bus_keeps_it(string name, int port)
    {
        var cluster = Named(name);
        var map = ConfigMaps.Build(cluster);
        var fresh = ClusterPorts.WithExistingBusPort(cluster, [StatefulSets.Build(cluster, 0)], [map]);
        Assert.Equal(port + 1, ClusterPorts.Bus(fresh));

        var files = map.Data!.ToDictionary(file => file.Key, file => file.Value.Replace($"{port + 1}", $"{port}"));
        var earlier = ClusterPorts.WithExistingBusPort(cluster, [], [map with { Data = files }]);
        Assert.Equal(files[ConfigMaps.RedisConfKey], ConfigMaps.Build(earlier).Data![ConfigMaps.RedisConfKey]);
        Assert.Equal(
            port, ClusterPorts.Bus(ClusterPorts.WithExistingBusPort(cluster, [StatefulSets.Build(earlier, 0)], [])));
        Assert.Equal([port], BetweenServers(Policies.BuildNetworkPolicy(earlier)));
    }

    [Fact]
    public void Servers_with_modules_reach_each_other_on_the_ports_of_search()
    {
        var cluster = Named("orders");
        var wanting = cluster with { Spec = GivenModules.FromImage(cluster.Spec) };
        long?[] ports = [ClusterPorts.Bus(cluster), 26673, 26675];

        Assert.Equal(ports, BetweenServers(Policies.BuildNetworkPolicy(wanting)));
        Assert.Equal(ports, BetweenServers(Policies.BuildNetworkPolicy(cluster, hasModules: true)));
    }

    static IEnumerable<long?> BetweenServers(V1NetworkPolicy policy) =>
        policy.Spec!.Ingress!.Single(rule => rule.FromProperty is not null).Ports!.Select(open => open.Port?.Number);

    static RedisCluster Named(string name) => new()
    {
        Metadata = new V1ObjectMeta { Name = name, NamespaceProperty = "default", Uid = "uid" },
        Spec = new RedisClusterSpec { Shards = 1, Image = "redis:8" },
    };
}
