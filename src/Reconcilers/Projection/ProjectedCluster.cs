using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Projection;

/// <summary>
/// An in-memory model of a cluster for <c>slotwise plan</c>, in which nothing fails: pods run, replicas are in sync,
/// and all servers agree. It simulates what Kubernetes and Redis do by themselves, but none of the operator's
/// decisions.
/// </summary>
public sealed class ProjectedCluster
{
    readonly SortedDictionary<(int Shard, int Ordinal), ProjectedServer> _servers = [];

    /// <summary>
    /// The server from which <c>slotwise plan</c>'s new simulated servers copy what neither the pod template nor
    /// redis.conf sets, if no other server is left. They always take its memory overhead.
    /// </summary>
    readonly ProjectedServer _model;

    /// <summary>Whether the real pods' status reports container resources, so simulated pods do the same.</summary>
    readonly bool _reportsResources;
    int _serversStarted;
    int _changes;

    /// <summary>Starts the simulation for <c>slotwise plan</c> from a real cluster's observed state.</summary>
    /// <param name="view">A cluster in which every slot has one owner.</param>
    public ProjectedCluster(ClusterView view)
    {
        Seen = view.Observation with
        {
            Keys = SlotKeys.None,
            AllNodes = new([]),
            VolumeAffinities = new SortedDictionary<string, VolumeAffinity>(),
            UnknownServers = [],
            EarlierPods = [],
            TerminatedPods = [],
            UnsearchedMasters = [],
            UnreachableServices = new SortedDictionary<NodeId, string>(),
        };
        _reportsResources = Seen.Pods.Any(pod => pod.Container?.Resources is not null);
        Objects = new ProjectedObjects(Seen.Objects);
        foreach (var member in view.Members.Where(member => !member.Pod.IsTerminating || !member.Server.Slots.IsEmpty))
        {
            _servers[(member.Shard, member.Ordinal)] = Copy(view, member);
        }

        _model = _servers.Values.First() with
        {
            Overhead = view.Members.Min(member => member.Server.Info.UsedMemory - member.Server.Info.KeyMemory),
        };
        foreach (var pod in Seen.Pods.Where(pod => pod is { Server: null, IsTerminating: false }))
        {
            _servers[(pod.Shard, pod.Ordinal)] = Start(pod.Shard, pod.Ordinal, pod.Pod);
        }
    }

    /// <summary>
    /// What a reconcile would observe of the simulated cluster besides its Kubernetes objects and servers: the time,
    /// the RedisCluster and so on.
    /// </summary>
    public ClusterObservation Seen { get; private set; }

    public ProjectedObjects Objects { get; }

    public IEnumerable<ProjectedServer> Servers => _servers.Values;

    /// <summary>Returns the server in this pod; null if the pod has terminated.</summary>
    public ProjectedServer? Find(string pod) => Servers.FirstOrDefault(server => server.Name == pod);

    /// <summary>The number of changes that steps have made. A reconcile without any has made no progress.</summary>
    public int Changes => _changes + Objects.Writes;

    public void Change(ClusterObservation seen) => (Seen, _changes) = (seen, _changes + 1);

    /// <summary>Modifies the simulated server in the named pod. Does nothing if that pod has terminated.</summary>
    public void Change(string pod, Action<ProjectedServer> change)
    {
        if (Find(pod) is { } server)
        {
            _changes++;
            change(server);
        }
    }

    public void Change(MemberReference one, MemberReference other, Action<ProjectedServer, ProjectedServer> change)
    {
        if (Find(one.Server.Pod) is { } first)
        {
            Change(other.Server.Pod, second => change(first, second));
        }
    }

    public void Configure(IEnumerable<ServerReference> servers, IEnumerable<KeyValuePair<string, string>> directives)
    {
        foreach (var server in servers)
        {
            Change(server.Pod, projected => projected.Config = ProjectedObjects.With(projected.Config, directives!));
        }
    }

    public void Terminate(ProjectedServer server) => _servers.Remove((server.Shard, server.Ordinal));

    public void Wait(TimeSpan time) => Seen = Seen with
    {
        At = Seen.At + time,
        Follower = Seen.Follower.Report is { } report
            ? Seen.Follower with { Report = report with { At = report.At + time, SyncedAt = report.SyncedAt + time } }
            : Seen.Follower,
    };

    /// <summary>Deletes and creates pods as the StatefulSet controller would, and advances the clock.</summary>
    /// <returns>Whether a pod was deleted or created.</returns>
    public bool RunStatefulSets(PodTimings? timings)
    {
        var (hasDeleted, hasStarted) = (false, false);
        foreach (var set in Objects.Read().StatefulSets)
        {
            if (!set.Metadata.IsControlledBy(Seen.Cluster.Metadata.Uid)
                || ClusterMetadata.ShardOf(set.Metadata) is not { } shard)
            {
                continue;
            }

            if (set.Status?.ObservedGeneration != set.Metadata.Generation)
            {
                var status = new V1StatefulSetStatus(set.Metadata.Generation);
                Objects.Change<V1StatefulSet>(set.Metadata.Name!, live => live with { Status = status });
            }

            var wanted = set.Spec!.Replicas ?? 1;
            for (var ordinal = 0; ordinal <= Math.Max(wanted, RedisClusterSpec.MaxReplicasPerShard); ordinal++)
            {
                if (ordinal >= wanted)
                {
                    hasDeleted |= _servers.Remove((shard, ordinal));
                }
                else if (!_servers.ContainsKey((shard, ordinal)))
                {
                    _servers[(shard, ordinal)] = Start(shard, ordinal, MakePod(set, shard, ordinal));
                    hasStarted = true;
                }
            }
        }

        Wait(timings is null ? TimeSpan.Zero : hasStarted ? timings.Start : hasDeleted ? timings.Stop : TimeSpan.Zero);
        return hasDeleted || hasStarted;
    }

    public ClusterObservation Observe()
    {
        var shards = Servers.ToLookup(server => server.Shard);
        var masters = shards.SelectMany(FollowLeader).ToList();
        var busPort = ClusterPorts.Bus(Seen.Cluster);
        var lines = Servers
            .Zip(masters, (server, master) => server.ToClusterNode(Seen.Cluster, busPort, master))
            .ToList();
        var table = new ClusterNodesTable(lines);
        var pods = Servers.Select((server, index) => server.Observe(
            Seen, masters[index], shards[server.Shard].Count() - 1, table.AsSeenBy(lines[index]), _reportsResources));
        var objects = Objects.Read();
        return Seen with { Objects = objects, Pods = [.. pods], Published = PublishedRoutes.Of(Seen.Cluster, objects) };
    }

    /// <summary>
    /// Makes a simulated shard's servers without slots replicate the one with the most slots. Returns each server's
    /// master, or the server itself if it is one.
    /// </summary>
    static IEnumerable<ProjectedServer> FollowLeader(IEnumerable<ProjectedServer> shard)
    {
        var leader = shard.OrderByDescending(server => server.Slots.Count)
            .ThenByDescending(server => server.IsMaster)
            .First();
        foreach (var server in shard)
        {
            server.IsMaster = server == leader || !server.Slots.IsEmpty;
        }

        return shard.Select(server => server.IsMaster ? server : leader);
    }

    static ProjectedServer Copy(ClusterView view, Member member)
    {
        var (server, info) = (member.Server, member.Server.Info);
        var metadata = member.Pod.Pod.Metadata.With(AofRepair.Annotation.Removal);

        // Every pod is ready here, so none needs the label that keeps it in the Service.
        var labels = ProjectedObjects.With(metadata.Labels, [new(ClusterMetadata.ServingLabel, null)]);
        var pod = member.Pod.Pod with { Metadata = metadata with { DeletionTimestamp = null, Labels = labels } };
        var leader = view.LeaderOf(member.Shard);
        var data = (server.IsMaster ? member : leader ?? member).Server.Info;
        return new ProjectedServer(member.Shard, member.Ordinal, pod, member.Id, view.Observation.At - info.Uptime)
        {
            IsMaster = leader?.Id == member.Id,
            Service = member.AnnouncedAddress == member.Address ? null : member.AnnouncedAddress,
            Slots = server.IsMaster ? server.Slots : SlotSet.Empty,
            Data = (info.KeyCount, info.KeyMemory, info.FunctionLibraries, info.SearchIndexes),
            Overhead = Math.Max(0, info.UsedMemory - data.KeyMemory),
            Unused = info.ResidentMemory - info.UsedMemory,
            Releasable = new MemoryUse(info, Sockets: 0).Releasable,
            RunId = info.RunId,
            EvictableFraction = info.EvictableFraction,
            Version = ServerVersion.Of(info),
            Config = new OrderedDictionary<string, string>(server.Config),
            Users = server.Users,
            IsExcluded = server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover),
            VoteRequests = server.Cluster.VoteRequestsSent ?? 0,
            Volume = server.Volume,
        };
    }

    /// <summary>
    /// Creates a simulated pod on the node of the pod that it replaces. If it replaces none, its node is unknown.
    /// </summary>
    V1Pod MakePod(V1StatefulSet set, int shard, int ordinal)
    {
        var claim = ClusterNames.Claim(Seen.Key.Name, shard, ordinal);
        if (VolumeClaims.TemplateOf(set) is { } volume && Objects.Find<V1PersistentVolumeClaim>(claim) is null)
        {
            Objects.Apply(volume with
            {
                Metadata = volume.Metadata with { Name = claim, NamespaceProperty = Seen.Key.Namespace },
                Status = new() { Phase = "Bound", Capacity = volume.Spec?.Resources?.Requests },
            });
        }

        var template = set.Spec!.Template;
        return new V1Pod
        {
            Metadata = new V1ObjectMeta
            {
                Name = ClusterNames.Pod(Seen.Key.Name, shard, ordinal),
                NamespaceProperty = Seen.Key.Namespace,
                Uid = $"forecast-{_serversStarted}",
                CreationTimestamp = Seen.At,
                Labels = template.Metadata?.Labels,
                Annotations = template.Metadata?.Annotations,
            },
            Spec = template.Spec! with { NodeName = Seen.Pod(shard, ordinal)?.NodeName },
        };
    }

    ProjectedServer Start(int shard, int ordinal, V1Pod pod)
    {
        var container = RedisOf(pod);
        var twin = Servers.FirstOrDefault(server => RedisOf(server.Pod)?.Image == container?.Image);
        var model = twin ?? Servers.FirstOrDefault() ?? _model;
        var config = new SortedDictionary<string, string>(model.Config.ToDictionary(), StringComparer.Ordinal);
        if (twin is null)
        {
            // No simulated server runs this image yet, so assume that it supports every directive in the spec.
            foreach (var name in ConfigMaps.DirectiveNames(Seen.Cluster, maps: []))
            {
                config.TryAdd(name, "");
            }
        }

        var isOnlyTls = container?.Env?.Any(variable => variable.Name == PodTemplates.TlsOnlyVariable) == true;
        config["port"] = isOnlyTls ? "0" : $"{ClusterPorts.Data}";
        config[MissingPrograms.Directive] = ReportOf(pod, model);
        var id = NodeId.Parse($"{++_serversStarted:x40}");
        return new ProjectedServer(shard, ordinal, pod, id, Seen.At)
        {
            Overhead = _model.Overhead,
            EvictableFraction = model.EvictableFraction,
            Version = twin?.Version ?? ServerVersion.FromImage(container?.Image ?? "") ?? model.Version,
            Config = config,
            Users = model.Users,
        };
    }

    static V1Container? RedisOf(V1Pod pod) =>
        pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);

    /// <summary>
    /// Simulates what a new pod reports about its modules and the programs that its image lacks, assuming that the
    /// image has the same content as that of the <paramref name="model"/> server.
    /// </summary>
    static string ReportOf(V1Pod pod, ProjectedServer model)
    {
        var before = PodModules.Read(model.Config);
        var after = before with { Loaded = ModuleVariable.Files(ModuleVariable.Of(pod.Spec), before.Bundled) };
        var lacking = model.Config.GetValueOrDefault(MissingPrograms.Directive, "").Split('/')[^1];
        return $"{after.Report}/{lacking}";
    }
}
