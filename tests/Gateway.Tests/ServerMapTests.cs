using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Gateway.Tests;

public sealed class ServerMapTests
{
    static readonly LoadedSettings Settings = new(new GatewaySettings("shop", "orders", "uid", "", [new(1, "a"), new(2, "b"), new(3, "c")]).ToJson(), null);

    /// <summary>Tables are parted by |, nodes by a comma. A node is: pod, address, flags, link, slot. A member gets a star.</summary>
    [Theory]
    // An old id beside the new one, in either order.
    [InlineData("a 1 myself up 1, b 2 fail down 2, b 3 slave up", "a=1* b=3*")]
    [InlineData("a 1 myself up 1, b 3 slave up, b 2 fail down 2", "a=1* b=3*")]
    // A failed node's address has gone to another pod.
    [InlineData("a 1 myself up 1, b 2 fail down 2, c 2 slave up", "a=1* c=2*")]
    // No members: suspected, failed but back, and without slots.
    [InlineData("a 1 myself up 1, b 2 fail? down 2, c 3 fail up 3", "a=1* b=2 c=3")]
    [InlineData("a 1 myself up 1, b 2 master up, c 3 handshake up", "a=1* b=2")]
    // A server that has not joined speaks only for itself.
    [InlineData("a 1 myself up 1, b 2 master up 2 | b 5 myself up", "a=1* b=5")]
    // What a server remembers does not replace what another has heard.
    [InlineData("b 5 myself up 2 | a 1 myself up 1, b 2 fail down 2", "a=1* b=5")]
    [InlineData("b 5 myself up 2 | a 1 myself up 1, b 2 master up 2", "a=1* b=2*")]
    // A pod without a route is forgotten with its node.
    [InlineData("a 1 myself up 1, d 4 slave up | a 1 myself up 1", "a=1*")]
    public void A_pod_is_where_it_was_last_heard(string tables, string expected)
    {
        var map = tables.Split(" | ").Aggregate(ServerMap.Empty, (known, table) => known.With(Parse(table), Settings));

        var places = map.Locations.OrderBy(place => place.Pod).Select(place => $"{place.Pod}={place.Ip[^1]}{(map.Members.Contains(place) ? "*" : "")}");
        Assert.Equal(expected, string.Join(' ', places));
        Assert.All(map.Locations, place => Assert.Equal(place.Pod, map.PodAt(place.Ip)));
    }

    [Fact]
    public void A_new_address_names_its_pod_before_the_link_to_it_is_up()
    {
        var map = ServerMap.Empty.With(Parse("a 1 myself up 1, b 2 master up 2"), Settings).With(Parse("a 1 myself up 1, b 5 master down 2"), Settings);

        Assert.Equal("b", map.PodAt("10.0.0.5"));
    }

    [Fact]
    public void The_Services_are_named_as_a_pod_finds_them() => Assert.Equal(["orders.shop.svc", "orders-nodes.shop.svc"], Settings.Services);

    static ClusterNodesTable Parse(string table) => ClusterNodesTable.Parse(string.Join('\n', table.Split(", ").Select(node => node.Split(' ')).Select((words, index) =>
        $"{index + 1:x40} 10.0.0.{words[1]}:6379@16379,{Settings.HostOf(words[0])} {words[2]} - 0 0 1 {(words[3] == "up" ? "connected" : "disconnected")} {words.ElementAtOrDefault(4)}")));
}
