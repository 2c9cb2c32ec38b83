using Slotwise.Entities;
using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Access.GivenGateway;

namespace Slotwise.Reconcilers.Tests.Access;

/// <summary>What clients are told: first the address of the first connection, then those of three masters on three hosts.</summary>
public sealed class RoutesTests
{
    static readonly RedisClusterAccess Local = NodePorts with { ExternalTrafficPolicy = TrafficPolicy.Local };

    static readonly RuleTable Table = new(view => [string.Join(' ', Routes.Of(view).Select(route => route.Entry.Host is { } host ? $"{host}:{route.Entry.Port}" : "none"))])
    {
        { "each pod is at its own host", Three(NodePorts), "192.0.2.1:32000 192.0.2.0:32001 192.0.2.1:32002 192.0.2.2:32003" },
        { "the ports are fixed", Three(NodePorts with { FirstNodePort = 31000 }), "192.0.2.1:31000 192.0.2.0:31001 192.0.2.1:31007 192.0.2.2:31013" },
        {
            "load balancers differ by their ports",
            Three(new() { Type = AccessType.LoadBalancer, FirstLoadBalancerPort = 7000, Hostname = "k3s.example" }),
            "k3s.example:7000 k3s.example:7001 k3s.example:7007 k3s.example:7013"
        },
        { "only the gateway's hosts pass connections on", Three(Local), "192.0.2.0:32000 192.0.2.0:32001 192.0.2.1:32002 192.0.2.1:32003" },
        {
            "the gateway left a host", Three(Local).GatewayIs(gateway => gateway with { Pods = [gateway.Pods[1]] }),
            "192.0.2.1:32000 192.0.2.1:32001 192.0.2.1:32002 192.0.2.1:32003"
        },
        {
            "no pod of the gateway is ready", Three(Local).GatewayIs(gateway => gateway with { Pods = [] }),
            "192.0.2.0:32000 192.0.2.0:32001 192.0.2.1:32002 192.0.2.1:32003"
        },
        {
            "a pod is being replaced", Three(NodePorts).Observed(seen => seen with { Pods = [.. seen.Pods.Take(2)] }),
            "192.0.2.1:32000 192.0.2.0:32001 192.0.2.1:32002 192.0.2.2:32003"
        },
        {
            "a host is lost",
            Three(NodePorts).Observed(seen => seen with { Nodes = [seen.Nodes[0], seen.Nodes[1] with { ReadySince = null }, seen.Nodes[2]], Gateway = seen.Gateway with { Nodes = [] } }),
            "192.0.2.0:32000 192.0.2.0:32001 192.0.2.2:32002 192.0.2.2:32003"
        },
        { "load balancers have addresses", Three(Balancers), "203.0.113.0:6379 203.0.113.1:6379 203.0.113.2:6379 203.0.113.3:6379" },
        {
            "a name waits for its load balancer", Three(Balancers with { Hostname = "{pod}.example" }).Pending("orders-1-0-external", minutes: 1),
            "orders.example:6379 orders-0-0.example:6379 none orders-2-0.example:6379"
        },
        { "node ports serve until load balancers do", Three(NodePorts).Then(Balancers), "192.0.2.1:32000 192.0.2.0:32001 192.0.2.1:32002 192.0.2.2:32003" },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Clients_are_told(string situation) => Table.Check(situation);

    static Given Three(RedisClusterAccess access) => Given.Cluster(3, replicas: 0).Exposed(access);
}
