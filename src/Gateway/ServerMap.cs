namespace Slotwise.Gateway;

/// <summary>The last known address of a pod's server. It is only a hint.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Ip">Its address.</param>
/// <param name="Member">Its node ID, if it is healthy and serves slots as a master or a replica.</param>
/// <param name="HasFailed">Whether the cluster has declared it failed.</param>
sealed record ServerPlace(string Pod, string Ip, NodeId? Member = null, bool HasFailed = false);

/// <summary>An immutable map between pods and IPs, merged from all CLUSTER NODES replies so far.</summary>
sealed class ServerMap
{
    public static readonly ServerMap Empty = new([], []);

    readonly Dictionary<string, ServerPlace> _byPod;
    readonly Dictionary<string, string> _podByIp;

    ServerMap(Dictionary<string, ServerPlace> byPod, Dictionary<string, string> podByIp)
    {
        _byPod = byPod;
        _podByIp = podByIp;
        Members = [.. byPod.Values.Where(place => place.Member is not null).OrderBy(place => place.Pod, StringComparer.Ordinal)];
    }

    public IReadOnlyCollection<ServerPlace> Places => _byPod.Values;

    public IReadOnlyList<ServerPlace> Members { get; }

    /// <summary>Whether a server has joined. One that knows no slots knows nothing about the others either.</summary>
    public static bool HasJoined(ClusterNodesTable table) => table.Nodes.Any(node => !node.Slots.IsEmpty);

    public ServerPlace? Find(string pod) => _byPod.GetValueOrDefault(pod);

    public bool HasPlaceAt(string ip) => PodAt(ip) is { } pod && Find(pod)?.Ip == ip;

    /// <summary>Returns the pod that servers refer to by this IP.</summary>
    public string? PodAt(string ip) => _podByIp.GetValueOrDefault(ip);

    /// <summary>Returns a map with one more server's CLUSTER NODES merged in.</summary>
    public ServerMap With(ClusterNodesTable table, LoadedSettings settings)
    {
        // Sort the best entry first: if two have the same pod or address, one is a stale identity.
        var nodes = table.Nodes
            .Where(node => node.Ip.Length > 0 && !node.IsInHandshake && !node.HasNoAddress && settings.PodOf(node) is not null)
            .OrderByDescending(node => (node.IsMyself, IsHeard(node), !node.HasFailed, table.PongReceivedMs(node)))
            .DistinctBy(settings.PodOf)
            .Select(node => (Pod: settings.PodOf(node)!, Node: node))
            .ToList();
        var hasJoined = HasJoined(table);
        var byPod = new Dictionary<string, ServerPlace>();
        var podByIp = new Dictionary<string, string>();

        // Precedence: the server's live links, then the existing map, then the server's stale entries.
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

    /// <summary>
    /// Whether an entry is live. A recovered master stays flagged as failed for a while, despite pongs.
    /// </summary>
    static bool IsHeard(ClusterNode node) => node.IsMyself || (node.IsLinkUp && (node.PingSentMs == 0 || !(node.HasFailed || node.IsPossiblyFailing)));

    static bool IsMember(ClusterNode node) => !node.HasFailed && !node.IsPossiblyFailing && (node.IsReplica || !node.Slots.IsEmpty);
}
