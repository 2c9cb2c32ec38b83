using Slotwise.Kubernetes.Cache;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Builds a reconcile's observation: reads the caches and queries all servers in parallel. An address without a server
/// delays it by at most 0.3 s, and a hung server by 1.5 s. Each follow-up query has its own timeout.
/// </summary>
public sealed class ClusterObserver(ClusterCaches caches, IRedisServers redis, TimeProvider time)
{
    readonly Lazy<DateTimeOffset> _observedSince = new(time.GetUtcNow);
    readonly StrayKeySearch _strayKeys = new(time);

    /// <summary>
    /// When this operator instance became active: by default, the time of its first observation. Time spent waiting for
    /// leader election does not count.
    /// </summary>
    public DateTimeOffset ObservedSince
    {
        get => _observedSince.Value;
        init => _observedSince = new Lazy<DateTimeOffset>(value);
    }

    public GatewayObserver Gateways { get; init; } = new(caches);

    public ArchiverObserver Archivers { get; init; } = new(caches, redis, time);

    public JobInformers? Jobs { get; init; }

    public ServiceChecks Services { get; init; } = new();

    /// <summary>Tracks usage across reconciles; null for a CLI command, which observes only once.</summary>
    public UsageTrackers? Usage { get; init; } = new(time);

    /// <summary>The pod scripts of this operator's release.</summary>
    public PodScripts Scripts { get; init; } = ConfigMaps.Scripts;

    /// <summary>Where the operator runs; null for a CLI command, which does not know that.</summary>
    public OperatorEnvironment? Environment { get; init; }

    /// <summary>Decides the defaults of new clusters; null for a CLI command, which creates none.</summary>
    public NewClusterDefaults? NewClusters { get; init; }

    /// <summary>Whether to probe Service IPs. CLI commands must not: the IP may be an unrelated host's.</summary>
    public bool ProbesServices { get; init; } = true;

    public async Task<ClusterObservation> ObserveAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        var observedSince = ObservedSince;
        var key = NamespacedName.Of(cluster);
        var (defaults, whyNoDefaults) = await FindDefaultsAsync(cluster, cancellationToken);
        cluster = defaults.ApplyTo(cluster);
        var archiver = await Archivers.ObserveAsync(cluster, cancellationToken);
        var objects = caches.Read(key);
        var specShards = cluster.Spec.Shards;
        cluster = DeclinedMemoryLimit.ApplyTo(cluster, objects);
        cluster = AutoscaledShards.ApplyTo(cluster, objects);
        cluster = FailedStorageChange.ApplyTo(cluster, objects, time.GetUtcNow());
        cluster = ClusterPorts.WithExistingBusPort(cluster, objects.StatefulSets, objects.ConfigMaps);
        var secret = ClusterObservation.FindCredentials(cluster, objects);
        var credentials = Credentials.ForOperator(secret);
        var labelled = caches.Pods.OwnedBy(key);
        var map = objects.ConfigMaps.FirstOrDefault(map =>
            map.Metadata.Name == ClusterNames.ConfigMap(key.Name) && map.Metadata.IsControlledBy(cluster.Metadata.Uid));
        var endpoints = ServerEndpoints.Of(key, map, secret, time.GetUtcNow());
        var mayUseTls = cluster.Spec.EncryptsBus || endpoints.HaveCertificates || TlsFiles.Of(secret).Ids.Any();

        // Whether a system user's password was ever rotated. It stays true, as a container that restarts in place may
        // bring back a dropped password.
        var arePasswordsEdited = SystemLogin.ReadAll(secret).Any(login => login.Rotations is not null);

        // These directives are read in each server's one batch of queries, so a settled cluster needs no second.
        string[] directives =
        [
            .. ConfigMaps.DirectiveNames(cluster, objects.ConfigMaps),
            VolumeReport.Directive, RedisConfig.Zone, RedisConfig.BusPort, MissingPrograms.Directive,
            SlotStats.Directive,
            .. objects.ConfigMaps.SelectMany(map => CanaryAnnotation.Of(map).Directives),
            .. mayUseTls ? TlsSettings.DirectiveNames : Array.Empty<string>(),
            .. arePasswordsEdited ? [Credentials.MasterAuthDirective] : Array.Empty<string>(),
        ];
        var config = ServerCommands.ConfigGet(directives);
        var clients = ClientUsers.Read(secret);
        var listsUsers = ClientUsers.AreManaged(cluster.Spec, clients)
            || arePasswordsEdited
            || Credentials.OptionalUsers.Any(user => Credentials.CurrentPassword(secret, user.Name) is not null);
        var published = PublishedRoutes.Of(cluster, objects);
        var uid = PodOrigin.FindServersUid(cluster, objects.StatefulSets, labelled);
        var servers = new ServerObserver(redis, uid, endpoints, credentials, config, listsUsers, cancellationToken)
        {
            WantsCounters = cluster.Spec.Autoscaling is not null,
        };
        var pods = await Task.WhenAll(FindPods(cluster, objects, labelled).Select(servers.QueryAsync));
        var annotations = objects.StatefulSets.SelectMany(MemberAnnotation.ReadAll).ToList();
        var observation = new ClusterObservation
        {
            At = time.GetUtcNow(),
            ObservedSince = observedSince,
            Cluster = cluster,
            SpecShards = specShards,
            Defaults = defaults,
            WhyNoDefaults = whyNoDefaults,
            ServersUid = uid,
            Scripts = Scripts,
            Environment = Environment,
            Objects = objects,
            OtherPolicies = caches.NetworkPolicies.OwnedBy(ClusterCaches.OthersIn(key.Namespace)),
            Pods = pods,
            EarlierPods = FindEarlierPods(cluster, objects, labelled),
            TerminatedPods = [.. annotations.Select(entry => entry.PodUid).Where(caches.TerminatedPods.Contains)],
            Nodes = FindNodes(annotations, pods),
            Endpoints = endpoints,
            Published = published,
            Archiver = archiver,
            Gateway = Gateways.Observe(cluster, published),
            Jobs = Jobs?.Read(key, cluster.Spec),
            SuccessorToken = secret is null ? InheritedReadOnly.FindSuccessorToken(caches, key) : null,
            Successor = InheritedReadOnly.FindSuccessor(caches, key, WriteRecord.Read(secret)),
            ReferencedSecrets = caches.ReferencedSecrets(cluster),
            Certificates = ReadNamed(caches.Certificates, ClusterCaches.CertificatesOf(cluster)),
        };

        var isComplete = UnreachablePods.Find(observation).Count == 0 && observation.HadAllSlotsAssigned;
        var details = new DetailObserver(redis, pods, credentials, cancellationToken);
        var keys = details.CountKeysAsync(isComplete);
        var unknownServers = details.QueryUnknownServersAsync(key, endpoints);
        var missingBytes = details.MeasureMissingBytesAsync();
        var unreachable = Services.FindUnreachableAsync(observation, ProbesServices ? objects.Services : [], details);
        observation = observation.WithAllNodes(new(caches.Nodes.List)) with
        {
            Keys = await keys,
            UnknownServers = await unknownServers,
            MissingBytes = await missingBytes,
            UnreachableServices = await unreachable,
            Usage = await (Usage?.Of(key).UpdateAsync(observation, details.ConnectionTo, cancellationToken)
                ?? new UsageTracker(time).MeasureOnceAsync(observation, details.ConnectionTo, cancellationToken)),
            RestoreMarkers = clients is { AreAwaitingRestore: true } ? await details.ReadRestoreMarkersAsync() : null,
            PartlyRestored = clients?.Writes is { DeniesReads: true } or { Restore: not null } or { Follow: not null }
                ? await details.FindPartlyRestoredAsync(queriesAll: clients.Writes.DeniesReads)
                : null,
            RestoreSignal = clients?.Writes?.Restore is { NeedsJob: true } restore
                ? await details.ReadSignalAsync(restore.Id, Credentials.CurrentPassword(secret, RestoreGrant.User))
                : null,
            ClosedBy = await details.FindClosingFollowerAsync(clients?.Writes?.OwnToken),
            Follower = clients?.Writes is { Follow: not null, Run: { } run }
                ? await details.AddReportAsync(caches.Followers(key), run)
                : observation.Follower,
        };
        return observation.HadAllSlotsAssigned ? await _strayKeys.AddToAsync(observation, details) : observation;
    }

    public void Forget(NamespacedName cluster)
    {
        Gateways.Forget(cluster);
        Archivers.Forget(cluster);
        _strayKeys.Forget(cluster);
        Services.Forget(cluster);
        Usage?.Forget(cluster);
    }

    internal static SortedDictionary<string, T?> ReadNamed<T>(INamedObjects<T> cache, IEnumerable<NamespacedName> names)
        where T : class, IKubernetesObject<T>
    {
        var read = new SortedDictionary<string, T?>(StringComparer.Ordinal);
        foreach (var name in names)
        {
            if (cache.TryGet(name, out var found))
            {
                read[name.Name] = found;
            }
        }

        return read;
    }

    /// <summary>Returns the stored defaults of an existing cluster, or decides those of a new one.</summary>
    async Task<(DefaultedCluster, string? Problem)> FindDefaultsAsync(RedisCluster cluster, CancellationToken token)
    {
        var objects = caches.Read(NamespacedName.Of(cluster));
        var traces = DefaultedCluster.FindTraces(cluster, objects);
        var servers = DefaultedCluster.FindServers(cluster, objects, caches.Pods.OwnedBy(NamespacedName.Of(cluster)));
        try
        {
            var record = traces.Count > 0 || NewClusters is null
                ? DefaultedCluster.FindRecord(traces)
                : (await NewClusters.DecideAsync(cluster, token)).ToString();
            return (DefaultedCluster.Of(cluster.Spec, record, servers), null);
        }
        catch (KubernetesApiException error)
        {
            return (DefaultedCluster.Of(cluster.Spec, stored: null), error.Message);
        }
    }

    /// <summary>
    /// Returns this cluster's pods, by shard and ordinal, without querying their servers. Pods of an earlier cluster of
    /// the same name have the same labels, and are excluded. Pods without a controller are included, as their
    /// StatefulSet was deleted with orphaning in order to be recreated. So are the pods of a desired shard that outlive
    /// their StatefulSet. Like all others, their servers must still prove that they belong to this cluster.
    /// </summary>
    static List<PodObservation> FindPods(RedisCluster cluster, ClusterObjects objects, IReadOnlyList<V1Pod> labelled)
    {
        var sets = objects.StatefulSets.Where(set => set.Metadata.IsControlledBy(cluster.Metadata.Uid)).ToList();
        return
        [
            .. from pod in labelled
               let ordinal = ReadOrdinal(pod)
               let shard = ordinal is null ? null : FindShard(pod, ordinal.Value)
               where shard is not null
               orderby shard, ordinal
               select new PodObservation(pod, shard.Value, ordinal.Value, Server: null, WhyNoAnswer: null),
        ];

        int? FindShard(V1Pod pod, int ordinal)
        {
            if (ControllerOf(pod) is { } controller && !OutlivesStatefulSet(pod, controller))
            {
                var set = sets.Find(set => set.Metadata.Uid == controller);
                return set is null ? null : ClusterMetadata.ShardOf(set.Metadata);
            }

            return ClusterMetadata.ShardOf(pod.Metadata) is { } shard
                && pod.Metadata.Name == ClusterNames.Pod(cluster.Metadata.Name!, shard, ordinal)
                    ? shard
                    : null;
        }

        bool OutlivesStatefulSet(V1Pod pod, string controller) =>
            pod.Metadata.CreationTimestamp >= cluster.Metadata.CreationTimestamp
            && ClusterMetadata.ShardOf(pod.Metadata) < cluster.Spec.Shards
            && objects.StatefulSets.All(set => set.Metadata.Uid != controller);
    }

    static int? ReadOrdinal(V1Pod pod)
    {
        var name = pod.Metadata.Name ?? "";
        var digits = name[(name.LastIndexOf('-') + 1)..];
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal) ? ordinal : null;
    }

    static string? ControllerOf(V1Pod pod) =>
        pod.Metadata.OwnerReferences?.FirstOrDefault(reference => reference.Controller == true)?.Uid;

    /// <summary>
    /// Returns the pods that are older than the cluster and whose StatefulSet is gone, until their grace period is
    /// over. A pod that remains after that is on an unresponsive node, and may never be removed.
    /// </summary>
    List<string> FindEarlierPods(RedisCluster cluster, ClusterObjects objects, IReadOnlyList<V1Pod> labelled) =>
    [
        .. from pod in labelled
           where pod.Metadata.CreationTimestamp < cluster.Metadata.CreationTimestamp
           where pod.Metadata.DeletionTimestamp is null || pod.Metadata.DeletionTimestamp > time.GetUtcNow()
           let controller = ControllerOf(pod)
           where controller is not null && objects.StatefulSets.All(live => live.Metadata.Uid != controller)
           select pod.Metadata.Name!,
    ];

    List<NodeObservation> FindNodes(IReadOnlyList<MemberAnnotation> annotations, IReadOnlyList<PodObservation> pods)
    {
        var names = new SortedSet<string>(pods.Select(pod => pod.NodeName), StringComparer.Ordinal);
        names.UnionWith(annotations.Select(entry => entry.NodeName));
        var nodes = names.Select(name => caches.Nodes.Get(new NamespacedName("", name))).OfType<V1Node>();
        return [.. nodes.Select(NodeObservation.Of)];
    }
}
