namespace Slotwise.Gateway;

/// <summary>The last known address of a pod's server. It is only a hint.</summary>
/// <param name="Pod">The pod.</param>
/// <param name="Ip">Its address.</param>
/// <param name="Member">Its node ID, if it is healthy and serves slots as a master or a replica.</param>
/// <param name="HasFailed">Whether the cluster has declared it failed.</param>
sealed record ServerLocation(string Pod, string Ip, NodeId? Member = null, bool HasFailed = false);

/// <summary>An immutable map between pods and IPs, merged from all CLUSTER NODES replies so far.</summary>
sealed class ServerMap
{
    public static readonly ServerMap Empty = new([], []);

    readonly Dictionary<string, ServerLocation> _byPod;
    readonly Dictionary<string, string> _podByIp;

    ServerMap(Dictionary<string, ServerLocation> byPod, Dictionary<string, string> podByIp)
    {
        _byPod = byPod;
        _podByIp = podByIp;
        Members =
        [
            .. byPod.Values.Where(location => location.Member is not null)
                .OrderBy(location => location.Pod, StringComparer.Ordinal),
        ];
    }

    public IReadOnlyCollection<ServerLocation> Locations => _byPod.Values;

    public IReadOnlyList<ServerLocation> Members { get; }

    /// <summary>Whether a server has joined. One that knows no slots knows nothing about the others either.</summary>
    public static bool HasJoined(ClusterNodesTable table) => table.Nodes.Any(node => !node.Slots.IsEmpty);

    public ServerLocation? Find(string pod) => _byPod.GetValueOrDefault(pod);

    public bool HasServerAt(string ip) => PodAt(ip) is { } pod && Find(pod)?.Ip == ip;

    /// <summary>Returns the pod that servers refer to by this IP.</summary>
    public string? PodAt(string ip) => _podByIp.GetValueOrDefault(ip);

    /// <summary>Returns a map with one more server's CLUSTER NODES merged in.</summary>
    public ServerMap With(ClusterNodesTable table, LoadedSettings settings)
    {
        // Sort the best entry first: if two have the same pod or address, one is a stale identity.
        var nodes = table.Nodes
            .Where(node => node.Ip.Length > 0 && !node.IsInHandshake && !node.HasNoAddress && settings.PodOf(node) is not null)
            .OrderByDescending(node => (node.IsMyself, IsLive(node), !node.HasFailed, table.PongReceivedMs(node)))
            .DistinctBy(settings.PodOf)
            .Select(node => (Pod: settings.PodOf(node)!, Node: node))
            .ToList();
        var hasJoined = HasJoined(table);
        var byPod = new Dictionary<string, ServerLocation>();
        var podByIp = new Dictionary<string, string>();

        // A pod's IP comes first from the live entries of this CLUSTER NODES reply, then from the existing map, and
        // last from the reply's stale entries.
        foreach (var (pod, node) in nodes.Where(entry => IsLive(entry.Node)))
        {
            Add(new ServerLocation(pod, node.Ip, hasJoined && IsMember(node) ? node.Id : null, node.HasFailed));
        }

        var failed = nodes.Where(entry => entry.Node.HasFailed).Select(entry => entry.Node.Ip).ToHashSet();
        foreach (var location in Locations.Where(location => settings.RouteTo(location.Pod) is not null))
        {
            Add(hasJoined
                ? new ServerLocation(location.Pod, location.Ip, HasFailed: failed.Contains(location.Ip))
                : location);
        }

        foreach (var (pod, node) in nodes)
        {
            Add(new ServerLocation(pod, node.Ip, HasFailed: node.HasFailed));

            // Also map IPs that are not live yet: MOVED may name a pod's new IP before the bus link to it is up.
            podByIp.TryAdd(node.Ip, pod);
        }

        return new ServerMap(byPod, podByIp);

        void Add(ServerLocation location)
        {
            if (!byPod.ContainsKey(location.Pod) && podByIp.TryAdd(location.Ip, location.Pod))
            {
                byPod[location.Pod] = location;
            }
        }
    }

    /// <summary>
    /// Whether an entry is live. A recovered master stays flagged as failed for a while, despite pongs.
    /// </summary>
    static bool IsLive(ClusterNode node) =>
        node.IsMyself || (node.IsLinkUp && (node.PingSentMs == 0 || !(node.HasFailed || node.IsPossiblyFailing)));

    static bool IsMember(ClusterNode node) => !node.HasFailed && !node.IsPossiblyFailing && (node.IsReplica || !node.Slots.IsEmpty);
}
