namespace Slotwise.Tools.Status;

/// <summary>What <c>slotwise status</c> knows of one cluster at one moment.</summary>
/// <param name="Resource">The resource, with the operator's own report.</param>
/// <param name="Pods">The pods there are, by shard and ordinal.</param>
sealed record ClusterPicture(RedisCluster Resource, IReadOnlyList<PodPicture> Pods)
{
    /// <summary>How fast slots move, where they do and somebody watches.</summary>
    public MoveProgress? Moves { get; init; }

    /// <summary>How long ago the resource was created.</summary>
    public TimeSpan? Age { get; init; }

    public RedisClusterSpec Spec =>
        Resource.Status?.DesiredShards is { } shards ? Resource.Spec with { Shards = shards } : Resource.Spec;

    public Skew? Skew => Skew.Find(
        [
            .. from pod in Pods
               where pod.Node is { Myself.Slots.IsEmpty: false }
               select (pod.Shard, pod.Node!.Info.KeyMemory),
        ],
        Skew.LeastBytes);

    public int WantedPods => Spec.Shards * Spec.NodesPerShard;

    public int WantedReplicas => Spec.Shards * Spec.ReplicasPerShard;

    /// <summary>Of those there shall be; those that are being removed do not count.</summary>
    public int ReadyPods => Wanted.Count(pod => pod.IsReady);

    /// <summary>Whether any Redis node answered; without it only the operator's report is known.</summary>
    public bool IsRedisReachable => Pods.Any(pod => pod.Node is not null);

    /// <summary>Whether nodes run that do not answer here, as from outside of the Kubernetes cluster.</summary>
    public bool IsRedisHidden => !IsRedisReachable && ReadyPods > 0;

    /// <summary>Nodes that list as many members as there shall be.</summary>
    public int NodesThatKnowAll => Wanted.Count(pod => pod.Node?.KnownNodes >= WantedPods);

    public int Slots => IsRedisReachable
        ? Pods.Aggregate(SlotSet.Empty, (slots, pod) => slots.Union(pod.Node?.Myself is { IsMaster: true } master ? master.Slots : SlotSet.Empty)).Count
        : Resource.Status?.SlotsAssigned ?? 0;

    public int ReplicasInSync => Wanted.Count(pod => pod.Node is { Myself.IsMaster: false, Info.IsMasterLinkUp: true });

    /// <summary>Slots that are to be moved, as the operator reports it; null while none are.</summary>
    public int? SlotsToMove => Resource.Status?.Operation?.SlotsRemaining;

    /// <summary>Gives the local port that leads to a pod's address; null where pods are reached directly.</summary>
    public Func<RedisEndpoint, RedisEndpoint>? Forward { get; init; }

    public List<RedisEndpoint> Seeds => [.. Pods.Select(pod => pod.Endpoint).OfType<RedisEndpoint>()];

    /// <summary>Where this process reaches a node.</summary>
    public RedisEndpoint Reach(RedisEndpoint announced) => Forward?.Invoke(Resolve(announced)) ?? Resolve(announced);

    /// <summary>The pod with this address, name or Service.</summary>
    public string? FindPodAt(string host) =>
        Pods.FirstOrDefault(pod => pod.Endpoint?.Host == host || HostOf(pod) == host)?.Name
        ?? Pods.SelectMany(pod => pod.Table).Where(node => node.Ip == host || node.Hostname == host)
            .Select(new NodeNames(NamespacedName.Of(Resource)).PodOf)
            .FirstOrDefault(pod => pod is not null);

    /// <summary>The pod's address for a name, which only pods can look up. The certificate has that name.</summary>
    RedisEndpoint Resolve(RedisEndpoint announced) =>
        (Pods.FirstOrDefault(pod => pod.Endpoint?.Host == announced.Host)
            ?? Pods.FirstOrDefault(pod => pod.Endpoint is not null && Announces(pod, announced.Host))) is { } known
            ? announced with { Host = known.Endpoint!.Value.Host, Tls = announced.Tls is null ? null : announced.Tls with { ServerName = HostOf(known) } }
            : announced;

    /// <summary>The API server forwards to pods, not to their Services.</summary>
    bool Announces(PodPicture pod, string host) => HostOf(pod) == host
        || (Forward is not null && Pods.SelectMany(other => other.Table).Any(node =>
            node.Ip == host && new NodeNames(NamespacedName.Of(Resource)).PodOf(node) == pod.Name));

    /// <summary>The name by which a node announces itself.</summary>
    /// <summary>A master that does not answer is known from the other servers, or as the shard's only pod.</summary>
    public PodPicture? MasterOf(int shard)
    {
        var pods = Pods.Where(pod => pod.Shard == shard).ToList();
        var names = new NodeNames(NamespacedName.Of(Resource));
        var believed = Pods.SelectMany(pod => pod.Table).Where(node => !node.Slots.IsEmpty).Select(names.PodOf);
        return pods.Where(pod => pod.Node is { Myself: { IsMaster: true, Slots.IsEmpty: false } })
                .MaxBy(pod => pod.Node!.Myself.ConfigEpoch)
            ?? pods.Find(pod => pod.Node is null && (pods.Count == 1 || believed.Contains(pod.Name)))
            ?? pods.Find(pod => pod.Node is { Myself.IsMaster: true } && !pods.Exists(HasKeys));

        // A new shard has no slots yet. Neither has a master that has restarted empty beside its replica.
        static bool HasKeys(PodPicture pod) => pod.Node?.Info.KeyCount > 0;
    }

    public string HostOf(PodPicture pod) => ClusterNames.StableHost(NamespacedName.Of(Resource), pod.Name);

    public bool IsDeleting => Resource.Metadata.DeletionTimestamp is not null;

    IEnumerable<PodPicture> Wanted => Pods.Where(pod => pod.Shard < Spec.Shards && pod.Ordinal < Spec.NodesPerShard);

    /// <summary>The condition of that type, if it is about the newest change of the spec.</summary>
    public V1Condition? Condition(string type) => Resource.Status?.Conditions.FirstOrDefault(condition => condition.Type == type);

    public bool IsReady => Condition("Ready")?.Status == "True" && Resource.Status?.ObservedGeneration == Resource.Metadata.Generation;
}

/// <summary>One pod, and what the Redis node in it says.</summary>
/// <param name="Name">Such as <c>sample-0-1</c>.</param>
/// <param name="Shard">The index of its shard.</param>
/// <param name="IsReady">As Kubernetes sees it.</param>
/// <param name="Trouble">Why it does not run, such as an image that is not there; null when nothing is known against it.</param>
/// <param name="Node">Null when the Redis node did not answer.</param>
sealed record PodPicture(string Name, int Shard, bool IsReady, string? Trouble, NodePicture? Node)
{
    /// <summary>Its place in its shard, as its name says.</summary>
    public int Ordinal => int.TryParse(Name[(Name.LastIndexOf('-') + 1)..], System.Globalization.CultureInfo.InvariantCulture, out var ordinal) ? ordinal : 0;

    public long? MemoryLimit { get; init; }

    public IReadOnlyList<ClusterNode> Table { get; init; } = [];

    /// <summary>Where its Redis node listens; null until it has an address.</summary>
    public RedisEndpoint? Endpoint { get; init; }
}

/// <summary>What one Redis node says of itself.</summary>
/// <param name="Myself">Its own line of CLUSTER NODES.</param>
/// <param name="Info">INFO.</param>
/// <param name="KnownNodes">Members of the cluster that it lists, itself included, those still shaking hands not.</param>
sealed record NodePicture(ClusterNode Myself, RedisInfo Info, int KnownNodes);
