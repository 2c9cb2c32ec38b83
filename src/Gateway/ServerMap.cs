namespace Slotwise.Gateway;

/// <summary>Where a pod's server was last heard of. That is a hint and no proof.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Ip">Its address.</param>
/// <param name="Member">Its node, if that has not failed and serves slots as a master or a replica.</param>
/// <param name="HasFailed">Whether the cluster has declared it failed.</param>
sealed record ServerPlace(string Pod, string Ip, NodeId? Member = null, bool HasFailed = false);

/// <summary>Which pod has which address, from all that servers have said so far. It never changes.</summary>
sealed class ServerMap
{
    public static readonly ServerMap Empty = new([], []);

    readonly Dictionary<string, ServerPlace> _byPod;
    readonly Dictionary<string, string> _podByIp;

    ServerMap(Dictionary<string, ServerPlace> byPod, Dictionary<string, string> podByIp)
    {
        (_byPod, _podByIp) = (byPod, podByIp);
        Members = [.. byPod.Values.Where(place => place.Member is not null).OrderBy(place => place.Pod, StringComparer.Ordinal)];
    }

    public IReadOnlyCollection<ServerPlace> Places => _byPod.Values;

    public IReadOnlyList<ServerPlace> Members { get; }

    /// <summary>A server that knows of no slots has not joined, and knows nothing about the others.</summary>
    public static bool HasJoined(ClusterNodesTable table) => table.Nodes.Any(node => !node.Slots.IsEmpty);

    public ServerPlace? Find(string pod) => _byPod.GetValueOrDefault(pod);

    public bool HasPlaceAt(string ip) => PodAt(ip) is { } pod && Find(pod)?.Ip == ip;

    /// <summary>The pod that a server means by this address.</summary>
    public string? PodAt(string ip) => _podByIp.GetValueOrDefault(ip);

    /// <summary>With what one more server has said.</summary>
    public ServerMap With(ClusterNodesTable table, LoadedSettings settings)
    {
        // Best first: of two nodes with one pod or one address, one is a former self.
        var nodes = table.Nodes
            .Where(node => node.Ip.Length > 0 && !node.IsInHandshake && !node.HasNoAddress && settings.PodOf(node) is not null)
            .OrderByDescending(node => (node.IsMyself, IsHeard(node), !node.HasFailed, table.PongReceivedMs(node)))
            .DistinctBy(settings.PodOf)
            .Select(node => (Pod: settings.PodOf(node)!, Node: node))
            .ToList();
        var hasJoined = HasJoined(table);
        var (byPod, podByIp) = (new Dictionary<string, ServerPlace>(), new Dictionary<string, string>());

        // What the server hears now counts most, then what was known before, then what the server remembers.
        foreach (var (pod, node) in nodes.Where(said => IsHeard(said.Node)))
        {
            Add(new ServerPlace(pod, node.Ip, hasJoined && IsMember(node) ? node.Id : null, node.HasFailed));
        }

        var failed = nodes.Where(said => said.Node.HasFailed).Select(said => said.Node.Ip).ToHashSet();
        foreach (var place in Places.Where(place => settings.RouteTo(place.Pod) is not null))
        {
            Add(hasJoined ? new ServerPlace(place.Pod, place.Ip, HasFailed: failed.Contains(place.Ip)) : place);
        }

        foreach (var (pod, node) in nodes)
        {
            Add(new ServerPlace(pod, node.Ip, HasFailed: node.HasFailed));

            // A server redirects to a new address before its link to it is up.
            podByIp.TryAdd(node.Ip, pod);
        }

        return new ServerMap(byPod, podByIp);

        void Add(ServerPlace place)
        {
            if (!byPod.ContainsKey(place.Pod) && podByIp.TryAdd(place.Ip, place.Pod))
            {
                byPod[place.Pod] = place;
            }
        }
    }

    /// <summary>A master that is back stays marked as failed for a while, though it answers pings.</summary>
    static bool IsHeard(ClusterNode node) => node.IsMyself || (node.IsLinkUp && (node.PingSentMs == 0 || !(node.HasFailed || node.IsPossiblyFailing)));

    static bool IsMember(ClusterNode node) => !node.HasFailed && !node.IsPossiblyFailing && (node.IsReplica || !node.Slots.IsEmpty);
}
