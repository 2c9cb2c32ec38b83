using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Access;

public sealed class ExternalServicesTests
{
    /// <summary>A Service that is told no policy keeps the one that it had with node ports.</summary>
    [Theory]
    [InlineData(AccessType.NodePort, "PreferDualStack")]
    [InlineData(AccessType.LoadBalancer, "SingleStack")]
    public void Every_type_names_its_families(AccessType type, string policy) =>
        Assert.Equal(policy, Build(new() { Type = type }).IpFamilyPolicy);

    [Theory]
    [InlineData(null, 31000)]
    [InlineData(false, null)]
    public void A_load_balancer_asks_for_a_node_port_only_where_it_may_have_one(bool? allocates, int? port) =>
        Assert.Equal(port, Build(new() { Type = AccessType.LoadBalancer, FirstNodePort = 31000, AllocateLoadBalancerNodePorts = allocates }).Ports![0].NodePort);

    [Theory]
    [InlineData(AccessType.LoadBalancer, 7000)]
    [InlineData(AccessType.NodePort, 6379)]
    public void Only_load_balancers_get_ports_of_their_own(AccessType type, int port) =>
        Assert.Equal(port, Build(new() { Type = type, FirstLoadBalancerPort = 7000 }).Ports![0].Port);

    static V1ServiceSpec Build(RedisClusterAccess access) =>
        ExternalServices.Build(Given.Cluster(1, 0).Asking(access).Build().Observation.Cluster, ExternalServices.BootstrapRoute).Spec!;
}
