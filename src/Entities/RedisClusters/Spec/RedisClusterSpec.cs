using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Entities.Json;

namespace Slotwise.Entities;

/// <summary>What the cluster shall be. Every field may be changed at any time unless it says otherwise.</summary>
public sealed record RedisClusterSpec
{
    /// <summary>How many replicas a master may have.</summary>
    public const int MaxReplicasPerShard = 5;

    public const int MaxShards = 500;

    /// <summary>
    /// Number of shards, 1 to 500; the scale subresource sets it. More shards are added and filled, fewer are emptied and removed from the highest index down,
    /// without losing a key. With 1 or 2 shards there is no majority of masters to vote when one fails, see recovery.quorumLoss.
    /// shards x (1 + replicasPerShard) must not exceed 1000, the size up to which the gossip of Redis Cluster is sound.
    /// </summary>
    [Range(1, MaxShards)]
    public required int Shards { get; init; }

    /// <summary>
    /// Lets the operator choose the number of shards; shards is then only the number to begin with. It needs a memory
    /// limit. When this field is removed, the shards stay until shards is changed.
    /// </summary>
    public RedisClusterAutoscaling? Autoscaling { get; init; }

    /// <summary>
    /// Number of replicas of each master, 0 to 5. With 0, a pod that ends takes its slots away until it is back, and without storage the keys in them are lost.
    /// </summary>
    [Range(0, MaxReplicasPerShard)]
    public int ReplicasPerShard { get; set; } = 1;

    /// <summary>
    /// The server's image, such as docker.io/library/redis:7.2: Redis 7.0 to 8.x or Valkey 7.2 to 9. It has no default, because a default that moved on with
    /// the operator would restart every cluster that relied on it. A change replaces the pods one shard at a time, replicas first, each master after it handed over.
    /// </summary>
    [StringLength(1024, MinimumLength = 1)]
    public required string Image { get; init; }

    /// <summary>When the image is pulled. By default Kubernetes decides: Always for the tag latest, else IfNotPresent.</summary>
    public ImagePullPolicy? ImagePullPolicy { get; init; }

    /// <summary>Secrets of the namespace with which the image is pulled.</summary>
    [MaxEntries(16)]
    [ListMap("name")]
    public IReadOnlyList<SecretReference> ImagePullSecrets { get; init => field = value ?? []; } = [];

    /// <summary>
    /// CPU and memory of each server. Set a memory limit: maxmemory is derived from it, and without one a server may
    /// grow until it is OOM-killed. A change resizes the running pods where Kubernetes can do that, and else replaces
    /// them.
    /// </summary>
    public V1ResourceRequirements Resources { get; init => field = value ?? new(); } = new();

    /// <summary>While true the cluster is observed and reported on, and nothing is changed, not even to repair it.</summary>
    public bool Paused { get; init; }

    /// <summary>
    /// A volume for every server. Without it the servers are ephemeral: keys live in memory and in the replicas alone.
    /// Adding it later replaces the pods, replicas first. It cannot be removed once every server has a volume.
    /// </summary>
    public RedisClusterStorage? Storage { get; init; }

    /// <summary>
    /// Settings of redis.conf, such as maxmemory-policy: allkeys-lru. What the server can change while it runs is
    /// changed live on every server and read back, the rest by replacing pods. Settings that the operator owns are
    /// refused: addresses and ports, the cluster's own files, users, TLS, replication, modules. Values are written as
    /// in redis.conf; true is yes and false is no, and quotes within the quotes of YAML do not belong to a value.
    /// </summary>
    [MaxEntries(128)]
    [MapValues(1024, "^[^\\r\\n\\x00]*$")]
    [JsonConverter(typeof(DirectivesConverter))]
    public IReadOnlyDictionary<string, IntOrString> Config { get; init => field = value ?? EmptyConfig; } = EmptyConfig;

    /// <summary>
    /// Modules, such as JSON and search; without this field servers load none. A change replaces the pods. Clients get
    /// a module's commands once all servers have the module. A module that still has keys is not removed.
    /// </summary>
    public RedisClusterModules? Modules { get; init; }

    /// <summary>
    /// maxmemory as a share of the memory limit, in percent, 1 to 95. Default 75, or 60 with storage, because a fork that writes to disk
    /// copies the pages that change meanwhile. Without effect where there is no memory limit.
    /// </summary>
    [Range(1, 95)]
    public int? MaxMemoryPercent { get; init; }

    /// <summary>
    /// Seconds that a server has to hand over, pass on its last writes and save before it is killed, 45 to 3600. A master whose next replica is still copying uses all but 25 of them. A change replaces the pods.
    /// </summary>
    [Range(45, 3600)]
    public long TerminationGracePeriodSeconds { get; set; } = 90;

    /// <summary>Where the pods may run.</summary>
    public RedisClusterScheduling Scheduling { get; init => field = value ?? new(); } = new();

    /// <summary>
    /// Merged into the template of every pod, lists by name: labels, annotations, sidecar containers, volumes. The
    /// container redis may add env and volumeMounts only. hostNetwork, hostPID, hostIPC, privileged containers and the
    /// like are refused. A change replaces the pods. The NetworkPolicy of the cluster blocks the ports of sidecars: one
    /// of your own that selects the label slotwise.dev/cluster opens them.
    /// </summary>
    [PreserveUnknownFields]
    public JsonElement? PodTemplate { get; init; }

    /// <summary>Labels for every object that is made for this cluster. A change replaces the pods.</summary>
    [MaxEntries(32)]
    public IReadOnlyDictionary<string, string>? CommonLabels { get; init; }

    /// <summary>Annotations for every object that is made for this cluster. A change replaces the pods.</summary>
    [MaxEntries(32)]
    public IReadOnlyDictionary<string, string>? CommonAnnotations { get; init; }

    /// <summary>How slots are spread over the shards.</summary>
    public RedisClusterRebalance Rebalance { get; init => field = value ?? new(); } = new();

    /// <summary>How pods are replaced.</summary>
    public RedisClusterUpdate Update { get; init => field = value ?? new(); } = new();

    /// <summary>What the operator may do by itself when masters or slots are lost.</summary>
    public RedisClusterRecovery Recovery { get; init => field = value ?? new(); } = new();

    /// <summary>
    /// The password of clients. Without this field a cluster keeps what it has: none, unless one was set before. Set enabled to false to serve without a password again.
    /// </summary>
    public RedisClusterAuth? Auth { get; init; }

    /// <summary>
    /// Further ACL users. They are set on running servers, and corrected when somebody changes them there. A user that
    /// is taken out of the list is deleted, and its connections end.
    /// </summary>
    [MaxEntries(64)]
    [ListMap("name")]
    public IReadOnlyList<RedisClusterUser> Users { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Commands that the user default may not call, such as [FLUSHALL, KEYS], in place of rename-command. A cluster has
    /// one database, so FLUSHALL and FLUSHDB are denied together. The users of spec.users have their own rules.
    /// </summary>
    [MaxEntries(32)]
    [AtomicList]
    public IReadOnlyList<DeniedCommand>? DeniedCommands { get; init; }
    /// <summary>
    /// Encryption between servers and with clients. It can be switched on and off while the cluster is in use. Clients use port 6381 for it, and reach every
    /// server by a name that the certificate has.
    /// </summary>
    public RedisClusterTls? Tls { get; init; }

    /// <summary>
    /// redis_exporter beside every server, for Prometheus. It has a user of its own that may read figures only, and works with and without TLS and passwords.
    /// A change replaces the pods.
    /// </summary>
    public RedisClusterMetrics? Metrics { get; init; }

    /// <summary>
    /// With ServiceAddresses, every pod gets a ClusterIP Service, and its server announces that address. The address
    /// outlasts the pod, so clients follow restarts with their default settings. Clients must reach Services for that.
    /// Without this field, servers announce PodAddresses. A change restarts no server.
    /// </summary>
    public AnnouncedAddresses? Announce { get; init; }

    /// <summary>
    /// Access from outside of the Kubernetes cluster, beside that from inside. It can be switched on and off while the cluster is in use, and restarts no server.
    /// </summary>
    public RedisClusterAccess? Access { get; init; }

    /// <summary>
    /// Narrows the NetworkPolicy NAME-bus, which otherwise admits everybody to the ports of clients and exporters. The
    /// operator, the gateway and the cluster's own pods always get through.
    /// </summary>
    public RedisClusterNetworkPolicy? NetworkPolicy { get; init; }

    /// <summary>Backups of one moment for all shards. A change restarts no server.</summary>
    public RedisClusterBackup? Backup { get; init; }

    /// <summary>
    /// Fills a new cluster before clients may use it, from a backup of any number of shards or from RDB files. It has
    /// no effect on a cluster that exists, or whose volumes have keys.
    /// </summary>
    public RedisClusterRestore? RestoreFrom { get; init; }

    /// <summary>
    /// Makes the cluster a copy of another Redis, for moving in or as a standby. Clients may only read until it is
    /// promoted. Removing the field promotes nothing.
    /// </summary>
    public RedisClusterFollow? Follow { get; init; }

    /// <summary>Whether the cluster refuses its clients' writes. A change restarts no server.</summary>
    public bool? ReadOnly { get; init; }

    /// <summary>Whether clients outside shall reach the servers.</summary>
    [JsonIgnore]
    public bool IsExposed => Access is { Type: not AccessType.Internal };

    /// <summary>Whether every write shall be archived.</summary>
    [JsonIgnore]
    public bool IsArchived => Backup?.Continuous is { Enabled: true };

    /// <summary>Whether every server shall announce the address of a Service.</summary>
    [JsonIgnore]
    public bool AnnouncesServices => Announce == AnnouncedAddresses.ServiceAddresses;

    /// <summary><see cref="MaxMemoryPercent"/>, or its default.</summary>
    [JsonIgnore]
    public int EffectiveMaxMemoryPercent => MaxMemoryPercent ?? (Storage is null ? 75 : 60);

    /// <summary>Whether slots are served empty once every copy of their keys is proven gone. Without volumes nothing could bring the keys back.</summary>
    [JsonIgnore]
    public bool ServesLostSlots => Storage is null || Recovery.LostSlots == LostSlotsPolicy.Reassign;

    [JsonIgnore]
    public bool FencesMasters => Recovery.NodeLoss == NodeLossPolicy.Fast;

    /// <summary>Pods of each shard: the master and its replicas.</summary>
    [JsonIgnore]
    public int ServersPerShard => 1 + ReplicasPerShard;

    static IReadOnlyDictionary<string, IntOrString> EmptyConfig { get; } = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal);
}
