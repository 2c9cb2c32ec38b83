using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Projection;

/// <summary>A simulated pod with a healthy server, which is ready, in sync, and known to all others.</summary>
public sealed record ProjectedServer(int Shard, int Ordinal, V1Pod Pod, NodeId Id, DateTimeOffset StartedAt)
{
    V1Pod? _readyPod;
    string? _hostname;

    public string Name { get; } = Pod.Metadata.Name!;

    public V1Pod Pod
    {
        get;
        set
        {
            field = value;
            _readyPod = null;
        }
    } = Pod;

    public bool IsMaster { get; set; }

    public SlotSet Slots { get; set; } = SlotSet.Empty;

    /// <summary>A simulated server's dataset size. A replica reports its master's, except for the indexes.</summary>
    public (long Keys, long Bytes, int Functions, long Indexes) Data { get; set; }

    /// <summary>The bytes of <c>used_memory</c> that are not part of the dataset.</summary>
    public long Overhead { get; init; }

    /// <summary>The bytes by which the resident memory exceeds <c>used_memory</c>.</summary>
    public long Unused { get; init; }

    /// <summary>The part of <see cref="Unused"/> that the allocator can return at once.</summary>
    public long Releasable { get; init; }

    public double EvictableFraction { get; init; }

    /// <summary>The server's <c>run_id</c>.</summary>
    public string RunId { get; init; } = "";

    public ServerVersion? Version { get; init; }

    public required IReadOnlyDictionary<string, string> Config { get; set; }

    public IReadOnlyList<AclUser>? Users { get; set; }

    /// <summary>The Service address that the server announces; null if it announces its pod's address.</summary>
    public string? Service { get; set; }

    /// <summary>Whether the server has the <c>nofailover</c> flag, so that it never starts an election.</summary>
    public bool IsExcluded { get; set; }

    public long VoteRequests { get; set; }

    public VolumeLevel Volume { get; set; }

    public void HandOverTo(ProjectedServer successor)
    {
        successor.IsMaster = true;
        successor.Slots = Slots;
        successor.Data = Data;
        IsMaster = false;
        Slots = SlotSet.Empty;
    }

    /// <summary>Returns the server's line in CLUSTER NODES.</summary>
    /// <param name="master">The master that the server replicates; the server itself if it is a master.</param>
    public ClusterNode ToClusterNode(RedisCluster cluster, int busPort, ProjectedServer master) => new()
    {
        Id = Id,
        Ip = Service ?? Name,
        Port = ClusterPorts.Data,
        BusPort = Service is null ? busPort : ClusterPorts.ServiceBus(busPort),
        Hostname = _hostname ??= ClusterNames.StableHost(NamespacedName.Of(cluster), Name),
        Flags = (IsMaster ? ClusterNodeFlags.Master : ClusterNodeFlags.Replica)
            | (IsExcluded ? ClusterNodeFlags.NoFailover : ClusterNodeFlags.None),
        MasterId = IsMaster ? null : master.Id,
        ConfigEpoch = (master.Shard * (RedisClusterSpec.MaxReplicasPerShard + 1)) + master.Ordinal + 1,
        IsLinkUp = true,
        Slots = Slots,
    };

    /// <summary>
    /// Returns what a reconcile would observe of this simulated pod and its server. The pod's name serves as its IP, as
    /// nothing connects to it.
    /// </summary>
    public PodObservation Observe(
        ClusterObservation seen, ProjectedServer master, int replicas, ClusterNodesTable nodes, bool reportsResources)
    {
        var pod = _readyPod ??= MakeReady(reportsResources);
        var identity = new ServerIdentity(seen.ServersUid, pod.Metadata.Uid!);
        var cluster = ClusterInfo.Parse(string.Create(CultureInfo.InvariantCulture, $"""
            cluster_state:ok
            cluster_current_epoch:{int.MaxValue}
            cluster_stats_messages_sent:1
            cluster_stats_messages_auth-req_sent:{VoteRequests}
            """));
        var server = new ServerObservation(identity, Info(seen, master, replicas), cluster, nodes)
        {
            Config = Config,
            Users = Users,
            Volume = Volume,

            // The method changes a forecast only if it decides whether a large key fits.
            MoveMethod = seen.Usage.LargeKeys.Keys.Count == 0 ? SlotMoveMethod.SetSlot : BestMoveMethod,
        };
        return new PodObservation(pod, Shard, Ordinal, server, WhyNoAnswer: null);
    }

    SlotMoveMethod BestMoveMethod => Version switch
    {
        { IsValkey: true } => Version.Major >= 9 ? SlotMoveMethod.ValkeyJob : SlotMoveMethod.SetSlot,
        { Major: > 8 } or { Major: 8, Minor: >= 4 } => SlotMoveMethod.RedisTask,
        _ => SlotMoveMethod.SetSlot,
    };

    V1Pod MakeReady(bool reportsResources)
    {
        var container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            Ready = true,
            Started = true,
            Resources = reportsResources ? PodTemplates.RedisOf(new() { Spec = Pod.Spec })?.Resources ?? new() : null,
            State = new V1ContainerState(Running: new V1ContainerStateRunning { StartedAt = StartedAt }),
        };
        var ready = new V1Condition { Type = "Ready", Status = "True" };
        return Pod with { Status = new(PodIP: Name, Conditions: [ready], ContainerStatuses: [container]) };
    }

    RedisInfo Info(ClusterObservation seen, ProjectedServer master, int replicas) =>
        RedisInfo.Parse(string.Create(CultureInfo.InvariantCulture, $"""
            {(Version is { IsValkey: true } ? "valkey" : "redis")}_version:{Version?.Major}.{Version?.Minor}
            run_id:{RunId}
            uptime_in_seconds:{(long)(seen.At - StartedAt).TotalSeconds}
            role:{(IsMaster ? "master" : "slave")}
            master_link_status:up
            connected_slaves:{(IsMaster ? replicas : 0)}
            used_memory:{Overhead + master.Data.Bytes}
            used_memory_rss:{Overhead + master.Data.Bytes + Unused}
            mem_fragmentation_bytes:{Math.Max(0, Unused - Releasable)}
            used_memory_dataset:{master.Data.Bytes}
            maxmemory:{DirectiveValues.ParseBytes(Config.GetValueOrDefault("maxmemory", "0"))}
            maxmemory_policy:{Config.GetValueOrDefault("maxmemory-policy")}
            number_of_libraries:{master.Data.Functions}
            search_number_of_indexes:{(MigratesIndexes(seen.Cluster.Spec) ? 0 : Data.Indexes)}
            aof_enabled:{(Config.GetValueOrDefault("appendonly") == "yes" ? 1 : 0)}
            db0:keys={master.Data.Keys},expires={master.Data.Keys * master.EvictableFraction:0}
            """));

    /// <summary>Whether a slot migration creates the search indexes on its target automatically.</summary>
    bool MigratesIndexes(RedisClusterSpec spec) => Version switch
    {
        { IsValkey: true } => spec.Config.Keys.Append(ModuleVariable.Of(spec.Modules))
            .Any(words => words.Contains("use-coordinator", StringComparison.Ordinal)),
        _ => BestMoveMethod == SlotMoveMethod.RedisTask,
    };
}
