using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Configuration;

/// <summary>What servers tell clients about themselves.</summary>
public sealed class AnnouncementTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_server_redirects_to_hostnames_before_it_knows_them_all(bool isForTls)
    {
        var world = ClusterCase.Formed();
        var servers = world.Servers;
        Assert.All(servers, server => Assert.Empty(HostnameOf(server)));

        world.Create(Certificates.Secret(ClusterCase.Key.Namespace, Certificates.First));
        world.Change(spec => isForTls
            ? spec with { Tls = new() { SecretName = Certificates.SecretName, Mode = TlsMode.Optional } }
            : With(spec, RedisConfig.EndpointType, "hostname"));
        world.RunUntil(
            () =>
            {
                var byName = servers.Where(one => one.Config.Find(RedisConfig.EndpointType) == "hostname").ToList();
                Assert.DoesNotContain(byName.SelectMany(one => one.Cluster.Nodes), node => node.Hostname == "");
                return byName.Count == servers.Count;
            },
            within: 300);

        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void A_server_whose_id_was_reset_announces_its_hostname()
    {
        var world = ClusterCase.Formed(1, 1);
        var replica = world.Replica(0);

        world.Tell(replica, "CLUSTER", "RESET", "HARD");
        world.Run(1);
        world.Settle();

        Assert.Equal(ClusterNames.StableHost(ClusterCase.Key, replica.Name), HostnameOf(replica));
    }

    [Fact]
    public void Valkey_has_the_zone_of_its_host_unless_the_spec_names_one()
    {
        var world = ClusterCase.Formed(1, 2, spec => spec with { Image = "valkey/valkey:8.1" });
        AssertZonesOfHosts();

        world.Change(spec => With(spec, RedisConfig.Zone, "mine"));
        world.Settle();
        Assert.All(world.Servers, server => Assert.Equal("mine", server.Config.Find(RedisConfig.Zone)));

        world.Change(spec => spec with { Config = ClusterCase.NewCluster().Spec.Config });
        world.Settle();
        world.End(world.Replica(0));
        world.Run(1);
        world.Settle();
        AssertZonesOfHosts();

        void AssertZonesOfHosts() => Assert.All(world.Servers, server =>
        {
            var host = world.Caches.Nodes.Get(new("", world.HostOf(server.Name).Name))!;
            Assert.Equal(host.Metadata.Labels!["topology.kubernetes.io/zone"], server.Config.Find(RedisConfig.Zone));
        });
    }

    static string HostnameOf(ServerProcess server) => server.Cluster.Myself.Hostname;

    static RedisClusterSpec With(RedisClusterSpec spec, string directive, string value) =>
        spec with { Config = new Dictionary<string, IntOrString>(spec.Config) { [directive] = value } };
}
