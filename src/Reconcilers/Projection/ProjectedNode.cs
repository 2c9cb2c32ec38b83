using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Projection;

/// <summary>A pod whose server works: it is ready, in sync, and known to all others.</summary>
public sealed record ProjectedNode(int Shard, int Ordinal, V1Pod Pod, NodeId Id, DateTimeOffset StartedAt)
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

    /// <summary>Of a master; its replicas have the same.</summary>
    public (long Keys, long Bytes, int Functions, long Indexes) Data { get; set; }

    /// <summary>Bytes that it uses besides the data.</summary>
    public long Overhead { get; init; }

    /// <summary>Bytes that its process holds and does not use.</summary>
    public long Unused { get; init; }

    public double EvictablePart { get; init; }

    /// <summary>Its run_id.</summary>
    public string Process { get; init; } = "";

    public ServerVersion? Version { get; init; }

    public required IReadOnlyDictionary<string, string> Config { get; set; }

    public IReadOnlyList<AclUser>? Users { get; set; }

    /// <summary>The address of the Service that it announces; null for that of its pod.</summary>
    public string? Service { get; set; }

    /// <summary>Whether it stands in no election.</summary>
    public bool IsExcluded { get; set; }

    public long VoteRequests { get; set; }

    public VolumeLevel Volume { get; set; }

    public void HandOverTo(ProjectedNode successor)
    {
        (successor.IsMaster, successor.Slots, successor.Data) = (true, Slots, Data);
        (IsMaster, Slots) = (false, SlotSet.Empty);
    }

    /// <summary>Its line in the tables of all nodes.</summary>
    /// <param name="cluster">Its cluster.</param>
    /// <param name="busPort">The cluster's port for gossip.</param>
    /// <param name="master">The master that it follows; itself if it is one.</param>
    public ClusterNode Line(RedisCluster cluster, int busPort, ProjectedNode master) => new()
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

    /// <summary>What a pass would observe. Its name stands for its address, as nobody connects to it.</summary>
    public PodObservation Observe(
        ClusterObservation seen, ProjectedNode master, int replicas, ClusterNodesTable nodes, bool reportsResources)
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
            MoveMethod = SlotMoveMethod.SetSlot,
        };
        return new PodObservation(pod, Shard, Ordinal, server, WhyNoAnswer: null);
    }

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

    RedisInfo Info(ClusterObservation seen, ProjectedNode master, int replicas) =>
        RedisInfo.Parse(string.Create(CultureInfo.InvariantCulture, $"""
            {(Version is { IsValkey: true } ? "valkey" : "redis")}_version:{Version?.Major}.{Version?.Minor}
            run_id:{Process}
            uptime_in_seconds:{(long)(seen.At - StartedAt).TotalSeconds}
            role:{(IsMaster ? "master" : "slave")}
            master_link_status:up
            connected_slaves:{(IsMaster ? replicas : 0)}
            used_memory:{Overhead + master.Data.Bytes}
            used_memory_rss:{Overhead + master.Data.Bytes + Unused}
            used_memory_dataset:{master.Data.Bytes}
            maxmemory:{DirectiveText.Amount(Config.GetValueOrDefault("maxmemory", "0"))}
            maxmemory_policy:{Config.GetValueOrDefault("maxmemory-policy")}
            number_of_libraries:{master.Data.Functions}
            search_number_of_indexes:{(DoIndexesTravel(seen.Cluster.Spec) ? 0 : Data.Indexes)}
            aof_enabled:{(Config.GetValueOrDefault("appendonly") == "yes" ? 1 : 0)}
            db0:keys={master.Data.Keys},expires={master.Data.Keys * master.EvictablePart:0}
            """));

    /// <summary>Whether search indexes reach the target of a move by themselves.</summary>
    bool DoIndexesTravel(RedisClusterSpec spec) => Version switch
    {
        { IsValkey: true } => spec.Config.Keys.Append(ModuleLines.Of(spec.Modules))
            .Any(words => words.Contains("use-coordinator", StringComparison.Ordinal)),
        var redis => redis is { Major: > 8 } or { Major: 8, Minor: >= 4 },
    };
}
