namespace Slotwise.Reconcilers.State;

/// <summary>Everything that one pass read. The rules know nothing else, not even the time.</summary>
public sealed record ClusterObservation
{
    readonly ILookup<int, PodObservation> _podsByShard = null!;
    readonly ILookup<string, HostObservation>? _hostsByName;
    readonly ILookup<string?, V1PersistentVolumeClaim> _claimsByName = null!;
    readonly bool _spansZones;

    /// <summary>When it was made: the only clock of the rules.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Since when this operator is at work. It did not see what happened before.</summary>
    public required DateTimeOffset WatchedSince { get; init; }

    public required RedisCluster Cluster { get; init; }

    /// <summary>The user's <c>spec.shards</c>. <see cref="Cluster"/> has the <see cref="AutoscaledShards"/>.</summary>
    public int AskedShards { get => field > 0 ? field : Cluster.Spec.Shards; init; }

    public UsageObservation Usage { get; init; } = new();

    public MemoryReport Memory { get; init; } = MemoryReport.None;

    /// <summary>Whether there is more than one zone to spread over, even if all pods are in one.</summary>
    public bool HasZones
    {
        get => field || _spansZones;
        init;
    }

    /// <summary>The scripts that this operator brings.</summary>
    public PodScripts Scripts { get; init; } = ConfigMaps.Scripts;

    /// <summary>Null where a command observes, and not the operator.</summary>
    public OperatorPlace? Place { get; init; }

    public NamespacedName Key => NamespacedName.Of(Cluster);

    /// <summary>The uid that the cluster's servers prove: its own, or that of the cluster that it took over.</summary>
    public string ServersUid { get => field ?? Cluster.Metadata.Uid!; init; }

    // ---- Kubernetes

    /// <summary>
    /// The objects that carry the cluster's label. Some may belong to an earlier cluster of the same name.
    /// </summary>
    public required ClusterObjects Objects
    {
        get;
        init
        {
            field = value;
            _claimsByName = value.Claims.ToLookup(claim => claim.Metadata.Name);
        }
    }

    /// <summary>The pods of this cluster, by shard and ordinal, each with what its server said.</summary>
    public required IReadOnlyList<PodObservation> Pods
    {
        get;
        init
        {
            field = value;
            _podsByShard = value.ToLookup(pod => pod.Shard);
        }
    }

    /// <summary>Names of pods of an earlier cluster of the same name that are still ending.</summary>
    public IReadOnlyList<string> EarlierPods { get; init; } = [];

    /// <summary>
    /// Uids of pods that are gone, noted on a StatefulSet, and whose host had reported the end of their server.
    /// </summary>
    public IReadOnlyList<string> EndedPods { get; init; } = [];

    /// <summary>
    /// The hosts on which the cluster's pods run, or ran according to the notes, if they still exist.
    /// </summary>
    public IReadOnlyList<HostObservation> Hosts
    {
        get;
        init
        {
            field = value;
            _hostsByName = value.ToLookup(host => host.Name);
            _spansZones = HostObservation.SpanZones(value.Select(host => host.Zone));
        }
    } = [];

    /// <summary>Every host, also those without a pod of this cluster. They are listed only when needed.</summary>
    public Lazy<IReadOnlyList<V1Node>> AllHosts { get; init; } = new([]);

    /// <summary>Where the volumes of pods can be mounted, by pod, as far as that was read.</summary>
    public IReadOnlyDictionary<string, VolumePlace> VolumePlaces { get; init; } =
        new SortedDictionary<string, VolumePlace>(StringComparer.Ordinal);

    /// <summary>
    /// The Secrets that the spec names, by name; null for one that does not exist. Those that were not read yet are
    /// missing.
    /// </summary>
    public IReadOnlyDictionary<string, V1Secret?> NamedSecrets { get; init; } =
        new SortedDictionary<string, V1Secret?>(StringComparer.Ordinal);

    /// <summary>The Certificate of cert-manager, in the same way.</summary>
    public IReadOnlyDictionary<string, V1Certificate?> Certificates { get; init; } =
        new SortedDictionary<string, V1Certificate?>();

    /// <summary>What clients outside are told; null where the gateway has no settings.</summary>
    public PublishedRoutes? Published { get; init; }

    public GatewayObservation Gateway { get; init; } = GatewayObservation.Unread;

    /// <summary>Null while they have not been read, and where a command observes.</summary>
    public JobObservation? Jobs { get; init; }

    public FollowerObservation Follower { get; init; } = new();

    /// <summary>Null without <c>spec.backup.continuous</c>, and while its objects have not been read.</summary>
    public ArchiverObservation? Archiver { get; init; }

    /// <summary>Only for a new cluster: see <see cref="InheritedFence.FindSuccessorToken"/>.</summary>
    public int? SuccessorToken { get; init; }

    /// <summary>See <see cref="InheritedFence.FindSuccessor"/>.</summary>
    public string? Successor { get; init; }

    /// <summary>The Secret with the passwords of the operator and of replication; null if there is none yet.</summary>
    public V1Secret? CredentialsSecret => FindCredentials(Cluster, Objects);

    /// <summary>Whoever owns it: a restored one has no owner yet.</summary>
    public V1Secret? ArchiverSecret =>
        Objects.Secrets.FirstOrDefault(secret => secret.Metadata.Name == ArchiverObjects.NameOf(Key.Name));

    public static V1Secret? FindCredentials(RedisCluster cluster, ClusterObjects objects) =>
        objects.Secrets.FirstOrDefault(secret =>
            secret.Metadata.Name == ClusterNames.CredentialsSecret(cluster.Metadata.Name!)
            && secret.Metadata.IsControlledBy(cluster.Metadata.Uid));

    // ---- Redis

    /// <summary>How servers are reached.</summary>
    public ServerDoors Doors { get; init; } = ServerDoors.Plain;

    /// <summary>The pods whose servers answered and proved to belong to this cluster.</summary>
    public IEnumerable<PodObservation> Members => Pods.Where(pod => pod.Server is not null);

    /// <summary>Whether pods are ready and no server answers, as where pod addresses cannot be reached.</summary>
    public bool IsOutOfReach => !Members.Any() && Pods.Any(pod => pod.IsServerReady);

    /// <summary>Which masters hold keys of slots without a clear owner.</summary>
    public SlotKeys Keys { get; init; } = SlotKeys.None;

    /// <summary>The slots of other masters in which a promoted master holds keys, by its node id.</summary>
    public IReadOnlyDictionary<NodeId, SlotSet> StrayKeys { get; init; } = new SortedDictionary<NodeId, SlotSet>();

    /// <summary>Promoted masters that could not be searched for such keys yet.</summary>
    public IReadOnlyList<NodeId> UnsearchedMasters { get; init; } = [];

    /// <summary>Why the Service of a member's pod does not lead to that member, by its node id.</summary>
    public IReadOnlyDictionary<NodeId, string> UnreachedServices { get; init; } =
        new SortedDictionary<NodeId, string>();

    /// <summary>The marks of half a restore; null unless a restore runs and the masters have answered.</summary>
    public IReadOnlyList<RestoreMark>? RestoreMarks { get; init; }

    /// <summary>The masters with a <see cref="HalfMark"/>; null if they were not asked, or one is silent.</summary>
    public IReadOnlyList<NodeId>? HalfMarked { get; init; }

    /// <summary>What the Job of a RedisRestore says; null if it says nothing.</summary>
    public RestoreSignal? RestoreSignal { get; init; }

    /// <summary>Nodes that members know and that run in none of the cluster's pods.</summary>
    public IReadOnlyList<UnknownNode> UnknownNodes { get; init; } = [];

    /// <summary>
    /// How many bytes a replica lacks of what its silent master had announced, by the replica's node id.
    /// </summary>
    public IReadOnlyDictionary<NodeId, long> MissingBytes { get; init; } = new SortedDictionary<NodeId, long>();

    /// <summary>Slots that have an owner in the view of any member, even if that owner does not answer.</summary>
    public SlotSet OwnedSlots =>
        Members.Aggregate(SlotSet.Empty, (owned, one) =>
            owned.IsFull ? owned : owned.Union(one.Server!.Nodes.CoveredSlots));

    /// <summary>Whether the operator once saw all slots served and agreed on, as noted on the StatefulSets.</summary>
    public bool WasFormed
    {
        get
        {
            // While a StatefulSet is being recreated, its notes are in its saved copy.
            var sets = Objects.StatefulSets.Concat(SavedStatefulSet.All(this).Select(saved => saved.Set));
            return sets.Any(set => set.Metadata.IsControlledBy(Cluster.Metadata.Uid) && ShardNotes.Formed.Read(set));
        }
    }

    /// <summary>
    /// Whether all slots had owners once, even if the operator never saw them all served. A slot without an owner is
    /// lost then.
    /// </summary>
    public bool HadAllSlotsAssigned => WasFormed || OwnedSlots.IsFull;

    // ---- look-ups

    /// <summary>The same servers and objects under another version of the resource.</summary>
    public ClusterObservation Under(RedisCluster resource) => this with
    {
        Cluster = FailedStorage.ApplyTo(AutoscaledShards.ApplyTo(resource, Objects), Objects, At),
        AskedShards = resource.Spec.Shards,
    };

    public ClusterObservation WithAllHosts(Lazy<IReadOnlyList<V1Node>> hosts) => this with
    {
        AllHosts = hosts,
        HasZones = HasZones
            || (Cluster.Spec.Scheduling.Zones != Spread.None
                && HostObservation.SpanZones(hosts.Value.Select(HostObservation.ZoneOf))),
    };

    /// <summary>The pods of a shard, by ordinal.</summary>
    public IEnumerable<PodObservation> PodsOf(int shard) => _podsByShard[shard];

    public PodObservation? Pod(int shard, int ordinal) => PodsOf(shard).FirstOrDefault(pod => pod.Ordinal == ordinal);

    public V1PersistentVolumeClaim? ClaimOf(string pod) =>
        _claimsByName[$"{ClusterNames.DataVolume}-{pod}"].FirstOrDefault();

    public HostObservation? Host(string name) => _hostsByName?[name].FirstOrDefault();

    /// <summary>The zone of a host; null if it is unknown.</summary>
    public string? ZoneOf(string host) => Host(host)?.Zone;
}
