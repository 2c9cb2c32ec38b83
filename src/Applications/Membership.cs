using System.Net;

namespace Slotwise.Applications;

/// <param name="Address">The IP endpoint for the library, which finds no replicas of a master known by name.</param>
/// <param name="Endpoint">Where to connect. With TLS this uses the hostname, to match the certificate.</param>
sealed record ListedMember(NodeId Id, EndPoint Address, RedisEndpoint Endpoint);

/// <summary>The servers of a cluster, as one of them lists them.</summary>
sealed class Membership
{
    readonly ClusterNodesTable _table;

    public Membership(ClusterNodesTable table, RedisEndpoint queried)
    {
        _table = table;

        // CLUSTER NODES may list a dead server at an address that another has now, so keep one server per address.
        var listed =
            from node in table.Nodes
            where !node.IsInHandshake && !node.HasNoAddress
            orderby node.IsMyself descending, node.IsLinkUp descending
            select Describe(node, queried);
        Members = [.. listed.DistinctBy(member => member.Address)];
        Masters = [.. Members.Where(OwnsSlots)];
    }

    /// <summary>The servers. The one that was queried comes first, if it is listed.</summary>
    public IReadOnlyList<ListedMember> Members { get; }

    public IReadOnlyList<ListedMember> Masters { get; }

    /// <summary>Whether any slot is assigned; false if the queried server has left or not yet joined.</summary>
    public bool HasSlots => Masters.Count > 0;

    /// <summary>The highest config epoch, which grows with every failover; 0 if CLUSTER NODES is denied.</summary>
    public long Epoch => _table.Nodes.Max(node => node.Slots.IsEmpty ? 0 : node.ConfigEpoch);

    public ListedMember? At(EndPoint? address) => Members.FirstOrDefault(member => member.Address.Equals(address));

    public bool OwnsSlots(ListedMember member) => _table.Find(member.Id) is { Slots.IsEmpty: false };

    public ListedMember? MasterOf(int slot) =>
        Masters.FirstOrDefault(master => _table.Find(master.Id)!.Slots.Contains(slot));

    public bool HasSameRolesAs(Membership other) =>
        Masters.ToHashSet().SetEquals(other.Masters) && Members.ToHashSet().SetEquals(other.Members);

    public bool SharesServerWith(Membership other) => other.Members.Any(member => _table.Find(member.Id) is not null);

    static ListedMember Describe(ClusterNode node, RedisEndpoint queried)
    {
        // A server that has never met another does not know its address.
        var host = node.Ip.Length > 0 ? node.Ip : queried.Host;
        EndPoint address = IPAddress.TryParse(host, out var ip)
            ? new IPEndPoint(ip, node.Port)
            : new DnsEndPoint(host, node.Port);
        var tls = queried.Tls is null ? null : queried.Tls with { ServerName = null };
        var name = tls is not null && node.Hostname.Length > 0 ? node.Hostname : host;
        return new ListedMember(node.Id, address, new RedisEndpoint(name, node.Port) { Tls = tls });
    }
}
