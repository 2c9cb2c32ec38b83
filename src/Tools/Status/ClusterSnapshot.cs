namespace Slotwise.Tools.Status;

/// <summary>A snapshot of one cluster, as <c>slotwise status</c> shows it.</summary>
/// <param name="Resource">The resource, with its status.</param>
/// <param name="Pods">The existing pods, ordered by shard and ordinal.</param>
sealed record ClusterSnapshot(RedisCluster Resource, IReadOnlyList<PodSnapshot> Pods)
{
    /// <summary>The progress of slot moves. Only set while a watch is running and slots move.</summary>
    public MoveProgress? Moves { get; init; }

    /// <summary>How long ago the resource was created.</summary>
    public TimeSpan? Age { get; init; }

    public RedisClusterSpec Spec =>
        Resource.Status?.DesiredShards is { } shards ? Resource.Spec with { Shards = shards } : Resource.Spec;

    public Skew? Skew => Skew.Find(
        [
            .. from pod in Pods
               where pod.Server is { Myself.Slots.IsEmpty: false }
               select (pod.Shard, pod.Server!.Info.KeyMemory),
        ],
        Skew.MinBytes);

    public int WantedPods => Spec.Shards * Spec.ServersPerShard;

    public int WantedReplicas => Spec.Shards * Spec.ReplicasPerShard;

    /// <summary>The number of desired pods that are ready. Pods being scaled away do not count.</summary>
    public int ReadyPods => Wanted.Count(pod => pod.IsReady);

    /// <summary>Whether any server answered. If not, only the resource's status is known.</summary>
    public bool IsRedisReachable => Pods.Any(pod => pod.Server is not null);

    /// <summary>Whether pods are ready but no server answers, as from outside Kubernetes.</summary>
    public bool IsReadyButUnreachable => !IsRedisReachable && ReadyPods > 0;

    /// <summary>The number of servers that have joined: each knows at least as many members as the spec has.</summary>
    public int JoinedServers => Wanted.Count(pod => pod.Server?.KnownNodes >= WantedPods);

    public int Slots => IsRedisReachable
        ? Pods.Aggregate(
            SlotSet.Empty,
            (slots, pod) =>
                slots.Union(pod.Server?.Myself is { IsMaster: true } master ? master.Slots : SlotSet.Empty)).Count
        : Resource.Status?.SlotsAssigned ?? 0;

    public int ReplicasInSync =>
        Wanted.Count(pod => pod.Server is { Myself.IsMaster: false, Info.IsMasterLinkUp: true });

    /// <summary>The slots left to move according to the status, or null if none are moving.</summary>
    public int? SlotsToMove => Resource.Status?.Operation?.SlotsRemaining;

    /// <summary>Maps a pod's address to its forwarded local port. Null if pods are reached directly.</summary>
    public Func<RedisEndpoint, RedisEndpoint>? Forward { get; init; }

    public List<RedisEndpoint> Seeds => [.. Pods.Select(pod => pod.Endpoint).OfType<RedisEndpoint>()];

    /// <summary>Maps an announced endpoint to the one at which this process reaches the server.</summary>
    public RedisEndpoint MapEndpoint(RedisEndpoint announced) =>
        Forward?.Invoke(Resolve(announced)) ?? Resolve(announced);

    /// <summary>The pod with this address, name or Service.</summary>
    public string? FindPodAt(string host) =>
        Pods.FirstOrDefault(pod => pod.Endpoint?.Host == host || HostOf(pod) == host)?.Name
        ?? Pods.SelectMany(pod => pod.ClusterNodes).Where(node => node.Ip == host || node.Hostname == host)
            .Select(new PodResolver(NamespacedName.Of(Resource)).PodOf)
            .FirstOrDefault(pod => pod is not null);

    /// <summary>Replaces a hostname, which only pods can resolve, by the pod IP. TLS still checks the name.</summary>
    RedisEndpoint Resolve(RedisEndpoint announced) =>
        (Pods.FirstOrDefault(pod => pod.Endpoint?.Host == announced.Host)
            ?? Pods.FirstOrDefault(pod => pod.Endpoint is not null && Announces(pod, announced.Host))) is { } known
            ? announced with { Host = known.Endpoint!.Value.Host, Tls = announced.Tls is null ? null : announced.Tls with { ServerName = HostOf(known) } }
            : announced;

    /// <summary>
    /// Whether clients are told to reach this pod at <paramref name="host"/>: its hostname or, when port-forwarding,
    /// the IP of its Service. Such an IP must be mapped to its pod, as the API server forwards only to pods.
    /// </summary>
    bool Announces(PodSnapshot pod, string host) => HostOf(pod) == host
        || (Forward is not null && Pods.SelectMany(other => other.ClusterNodes).Any(node =>
            node.Ip == host && new PodResolver(NamespacedName.Of(Resource)).PodOf(node) == pod.Name));

    /// <summary>
    /// Finds a shard's master. An unresponsive one is identified by the other servers, or as the shard's only pod.
    /// </summary>
    public PodSnapshot? MasterOf(int shard)
    {
        var pods = Pods.Where(pod => pod.Shard == shard).ToList();
        var resolver = new PodResolver(NamespacedName.Of(Resource));
        var believed = Pods.SelectMany(pod => pod.ClusterNodes)
            .Where(node => !node.Slots.IsEmpty)
            .Select(resolver.PodOf);
        return pods.Where(pod => pod.Server is { Myself: { IsMaster: true, Slots.IsEmpty: false } })
                .MaxBy(pod => pod.Server!.Myself.ConfigEpoch)
            ?? pods.Find(pod => pod.Server is null && (pods.Count == 1 || believed.Contains(pod.Name)))
            ?? pods.Find(pod => pod.Server is { Myself.IsMaster: true } && !pods.Exists(HasKeys));

        // A new shard has no slots yet. Neither has a master that has restarted empty beside its replica.
        static bool HasKeys(PodSnapshot pod) => pod.Server?.Info.KeyCount > 0;
    }

    public string HostOf(PodSnapshot pod) => ClusterNames.StableHost(NamespacedName.Of(Resource), pod.Name);

    public bool IsDeleting => Resource.Metadata.DeletionTimestamp is not null;

    IEnumerable<PodSnapshot> Wanted => Pods.Where(pod => pod.Shard < Spec.Shards && pod.Ordinal < Spec.ServersPerShard);

    /// <summary>Returns the condition of that type, even if it is about an earlier generation of the spec.</summary>
    public V1Condition? Condition(string type) => Resource.Status?.Conditions.FirstOrDefault(condition => condition.Type == type);

    public bool IsReady => Condition("Ready")?.Status == "True" && Resource.Status?.ObservedGeneration == Resource.Metadata.Generation;
}

/// <summary>
/// One pod, such as <c>sample-0-1</c>, with its Ready condition and any reason why it cannot start, such as a missing
/// image. <c>Server</c> is what its server reports, or null if that did not answer.
/// </summary>
sealed record PodSnapshot(string Name, int Shard, bool IsReady, string? StartProblem, ServerSnapshot? Server)
{
    /// <summary>Its index in its shard, parsed from its name.</summary>
    public int Ordinal => int.TryParse(Name[(Name.LastIndexOf('-') + 1)..], System.Globalization.CultureInfo.InvariantCulture, out var ordinal) ? ordinal : 0;

    public long? MemoryLimit { get; init; }

    public IReadOnlyList<ClusterNode> ClusterNodes { get; init; } = [];

    /// <summary>Where its server listens, or null until the pod has an address.</summary>
    public RedisEndpoint? Endpoint { get; init; }
}

/// <summary>
/// A server's own line of CLUSTER NODES, its INFO, and the number of servers that it knows, including itself but not
/// pending handshakes.
/// </summary>
sealed record ServerSnapshot(ClusterNode Myself, RedisInfo Info, int KnownNodes);
