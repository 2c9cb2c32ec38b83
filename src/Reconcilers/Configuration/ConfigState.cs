using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Migration;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// The directives that servers should have, those that they have, and those in redis.conf, the file from which they
/// start. This class only describes state; the rules make the decisions.
/// </summary>
public sealed class ConfigState
{
    const string EvictionPolicy = "maxmemory-policy";
    const long MinNormalMemory = 32 << 20;

    readonly ClusterView _view;

    /// <summary>Directives that servers accept only at startup.</summary>
    readonly SortedSet<string> _startupOnly;

    /// <summary>
    /// Directives that the user removed and whose defaults are unknown, so only a restart resets them.
    /// </summary>
    readonly SortedSet<string> _removed;

    ConfigState(ClusterView view)
    {
        _view = view;
        Map = view.ConfigMap;
        Learned = DirectiveAnnotation.Of(Map);
        var cluster = WithMemoryShareInEffect(WithoutRefusedTls(view.Observation, Map));
        IgnoresSpecLimit = IsUpdateBlocked(view);
        SmallestLimit = FindSmallestLimit(view, IgnoresSpecLimit ? null : view.Spec.Resources);
        var directives = RedisConfig.Directives(cluster, SmallestLimit);
        if (directives.ContainsKey(EvictionPolicy) && WriteState.Of(view).Next?.Stage == FollowStage.Following)
        {
            // A cluster that copies another Redis must not evict, just like a replica: a replicated INCR of a key that
            // was evicted here would start at 0.
            directives[EvictionPolicy] = "noeviction";
        }

        Wanted = BusProtection.WithoutRedundantOff(directives);

        // The ConfigMap records which directives are startup-only or removed, but read that from the pod templates too.
        // Otherwise deleting the ConfigMap would change the templates, and so replace every pod.
        var sets = view.Observation.Objects.StatefulSets.Where(view.IsOurs);
        var lines = sets.SelectMany(set => StartupConfig.Parse(set.Spec?.Template)).ToList();
        _startupOnly = new SortedSet<string>(Learned.StartupOnly, StringComparer.Ordinal);
        _startupOnly.UnionWith(lines.Where(line => line.Value is not null).Select(line => line.Name));
        _removed = new SortedSet<string>(Learned.Removed, StringComparer.Ordinal);
        _removed.UnionWith(lines.Where(line => line.Value is null).Select(line => line.Name));
        File = ReadFile();
        StartupOnlyLines = BuildStartupOnlyLines(lines);
        LiveValues =
        [
            .. from name in Wanted.Keys.Union(File?.Keys ?? []).Union(CanaryAnnotation.Of(view).Directives)
                   .Order(StringComparer.Ordinal)
               let value = Wanted.GetValueOrDefault(name) ?? DefaultOf(name)
               where value is not null && !IsStartupOnly(name)
               select KeyValuePair.Create(name, value),
        ];
    }

    /// <summary>The cluster's ConfigMap; null if it does not exist.</summary>
    public V1ConfigMap? Map { get; }

    /// <summary>What the operator has learned from the servers about directives, such as their defaults.</summary>
    public DirectiveAnnotation Learned { get; }

    /// <summary>The directives that the servers should have.</summary>
    public IReadOnlyDictionary<string, string> Wanted { get; }

    /// <summary>The memory limit from which <see cref="Wanted"/> is derived, in bytes; null for none.</summary>
    public decimal? SmallestLimit { get; }

    /// <summary>Whether servers are not prepared for the spec's memory limit, as no pod gets it for now.</summary>
    public bool IgnoresSpecLimit { get; }

    /// <summary>The maxmemory that the servers should have, in bytes; 0 for no limit.</summary>
    public long MaxMemory => DirectiveValues.ParseBytes(Wanted.GetValueOrDefault(MemoryLimit.Directive) ?? "") ?? 0;

    /// <summary>Whether servers must announce hostnames.</summary>
    public bool WantsHostnames => RedisConfig.RedirectsToHostnames(Wanted) || OldPods.NeedHostnames(_view);

    /// <summary>Whether servers are to redirect clients to hostnames, and do not all do so yet.</summary>
    public bool IsSwitchingToHostnames =>
        RedisConfig.RedirectsToHostnames(Wanted) && !RedisConfig.RedirectsToHostnames(File);

    /// <summary>The directives in redis.conf; null if the file does not exist yet.</summary>
    public IReadOnlyDictionary<string, string>? File { get; }

    /// <summary>
    /// The startup-only directives, as lines that the pod template adds to redis.conf. The first pod of a new template
    /// is their canary. A removed directive is named in a comment, which changes the template and so replaces the pods.
    /// </summary>
    public string StartupOnlyLines { get; }

    /// <summary>
    /// The desired values of directives that CONFIG SET can change. Removed ones have their defaults.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> LiveValues { get; }

    /// <summary>Whether any StatefulSet has a PVC template, including one that is being recreated.</summary>
    bool CreatesVolumes => _view.Observation.Objects.StatefulSets
        .Concat(SavedStatefulSet.All(_view.Observation).Select(saved => saved.Set))
        .Any(set => VolumeClaims.TemplateOf(set) is not null);

    public static ConfigState Of(ClusterView view) =>
        view.GetOrCompute(nameof(ConfigState), view => new ConfigState(view));

    /// <summary>Directives that the user removed and whose defaults are unknown.</summary>
    public IReadOnlyList<string> RemovedWithoutDefault() =>
    [
        .. from name in File?.Keys ?? []
           where !Wanted.ContainsKey(name) && !_removed.Contains(name) && DefaultOf(name) is null
           select name,
    ];

    /// <summary>Directives that can be set on running servers and that some of them lack.</summary>
    public IReadOnlyList<DirectiveChange> Changes() =>
    [
        .. from entry in LiveValues
           let lacking = ServersLacking(entry.Key, entry.Value)
           where lacking.Count > 0
           select Change(entry.Key, entry.Value, lacking),
    ];

    public DirectiveChange Change(string name, string value, IReadOnlyList<Member> servers) =>
        new(name, value, IsNew: File?.ContainsKey(name) != true, [.. servers.Select(member => member.Reference)]);

    /// <summary>
    /// Whether the directive skips the canary test. The eviction policy does when a standby has just been promoted, as
    /// a cache must evict from its first write on. So do the values that the operator itself derives from a normal
    /// memory limit, for which <see cref="MemoryLimit"/> checks that the keys fit.
    /// </summary>
    public bool NeedsNoCanary(string name) => name switch
    {
        EvictionPolicy => WriteState.Of(_view).Next?.Stage == FollowStage.Cleaning,
        MemoryLimit.Directive or MemoryLimit.Backlog => MaxMemory >= MinNormalMemory
            && !_view.Spec.Config.Keys.Any(own => own.Equals(name, StringComparison.OrdinalIgnoreCase)
                || own.Equals(MemoryDefaults.ClientsDirective, StringComparison.OrdinalIgnoreCase)),
        _ when MemoryDefaults.Names.Contains(name) => !IsSetInSpec(name),
        RedisConfig.StopWritesOnSaveError when Wanted.ContainsKey(name) => !IsSetInSpec(name),
        _ => ComesWithVolumes(name),
    };

    /// <summary>
    /// Whether a persistence directive stays out of redis.conf until a StatefulSet creates volumes. If adding volumes
    /// is refused, a restarted pod must not write an append-only file to its node's disk.
    /// </summary>
    public bool AwaitsVolumes(string name) => ComesWithVolumes(name) && !CreatesVolumes;

    /// <summary>Whether servers accept the directive only at startup.</summary>
    public bool IsStartupOnly(string name) => _startupOnly.Contains(name);

    /// <summary>Whether the directive left the spec and its default is unknown, so only new pods reset it.</summary>
    public bool ResetsAtNextStart(string name) =>
        !Wanted.ContainsKey(name) && _removed.Contains(name) && DefaultOf(name) is null;

    /// <summary>Returns the value with which a server would start now; null if that is unknown.</summary>
    public string? StartupValue(string name) => File?.GetValueOrDefault(name) ?? DefaultOf(name);

    /// <summary>
    /// Returns a directive's default; null if unknown. Most are read from the servers, but some are hard-coded. Servers
    /// that started with TLS never reported the default that applies without it. And without TLS, servers reject their
    /// own default for the directive that forbids a plaintext cluster bus (<see cref="BusProtection"/>).
    /// </summary>
    public string? DefaultOf(string name) => name == BusProtection.Directive ? BusProtection.Off
        : Fence.PeriodDirectives.Contains(name) ? Fence.DefaultPeriod
        : MemoryDefaults.ServerDefaultOf(name)
            ?? Learned.Defaults.GetValueOrDefault(name)
            ?? (name == RedisConfig.EndpointType ? "ip" : null);

    /// <summary>Returns the responding servers that do not have this value.</summary>
    public List<Member> ServersLacking(string name, string value) => _view.GetOrCompute<List<Member>>(
        $"{nameof(ServersLacking)} {name} {value}",
        view => IsRaisedTimeout(name) ? [] : [.. view.Members.Where(member => !Has(member, name, value))]);

    /// <summary>
    /// Whether this is <c>cluster-node-timeout</c> while it is raised on purpose to move a large key.
    /// </summary>
    public bool IsRaisedTimeout(string name) => name == NodeTimeouts.Directive
        && _view.Observation.Objects.StatefulSets.Any(set =>
            _view.IsOurs(set) && RaisedTimeout.Annotation.Read(set) is not null);

    /// <summary>
    /// Whether a server's current value of a directive must stay although it differs from the desired one, because a
    /// safeguard or a change in progress relies on it, as when the operator set it to protect memory or stop writes.
    /// </summary>
    bool MustNotOverwrite(Member member, string name, string value)
    {
        return FullSyncBlock.DependsOn(member.Server, name)
            || MemoryPolicy.Overrides(_view, member, name, value)
            || LimitSmallServers.Keeps(_view, member.Shard, name)
            || (ComesWithVolumes(name) && member.Pod.LacksVolume)
            || DelaysFullSyncs()
            || (name == ReadOnlyMarker.Directive && KeepsMinReplicas(member, value))
            || FencesFormerMaster();

        bool DelaysFullSyncs() =>
            name == FullSyncBlock.DelayDirective
            && _view.Observation.Memory.Of(member.Shard)?.Cause == ThrottleCause.CopiesDelayed;

        bool FencesFormerMaster() =>
            (name == ReadOnlyMarker.Directive || Fence.PeriodDirectives.Contains(name)) && IsFencedFormerMaster(member);
    }

    /// <summary>Whether the server already has this directive value, or its value must not be overwritten.</summary>
    bool Has(Member member, string name, string value)
    {
        if (MustNotOverwrite(member, name, value))
        {
            return true;
        }

        if (member.Server.Config.TryGetValue(name, out var reported))
        {
            return DirectiveValues.AreEqual(name, value, reported)
                || (Learned.Reported.GetValueOrDefault(name) is { } recorded
                    && recorded.Value == value
                    && recorded.Reported.Contains(reported, StringComparer.Ordinal));
        }

        // If CONFIG GET omits a directive, assume the value in redis.conf. Otherwise every reconcile would set it.
        return File?.GetValueOrDefault(name) == value;
    }

    bool IsSetInSpec(string name) => _view.Spec.Config.Keys.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Whether volumes are being added, and this is a persistence directive that each server gets only with its new pod
    /// and volume. The first such pod is the canary. If running servers got it, masters would fork to write a file that
    /// is deleted with the pod.
    /// </summary>
    bool ComesWithVolumes(string name) =>
        (name is "appendonly" or "rdb-del-sync-files" || (name == "save" && RedisConfig.SavesDumps(_view.Spec)))
        && _view is { Spec.Storage: not null, LacksVolumes: true }
        && !IsSetInSpec(name);

    /// <summary>
    /// Whether to leave <c>min-replicas-to-write</c> as it is. It may be keeping the server read-only for a switchover
    /// to another cluster, or fencing a master (<c>nodeLoss: Fast</c>). A new value could also block a slot import.
    /// </summary>
    bool KeepsMinReplicas(Member member, string wanted) =>
        WriteState.Of(_view).NeedsMarker(member)
        || (ReadOnlyMarker.Read(member.Server.Config) == Fence.MinReplicas && FenceAnnotation.AreInUse(_view))
        || (wanted != "0" && member.Server is { MoveMethod: SlotMoveMethod.RedisTask, IsMovingSlots: true });

    /// <summary>
    /// Whether the server is a master that was failed over but has not noticed yet. It keeps rejecting writes through
    /// <c>min-replicas-to-write</c> until it is demoted, whatever <c>spec.recovery.nodeLoss</c> says.
    /// </summary>
    bool IsFencedFormerMaster(Member member) =>
        member.Server is { IsMaster: true, Slots.IsEmpty: false, Info.GoodReplicas: 0 }
        && _view.MemberAnnotations.Any(annotation => annotation.Id == member.Id && !annotation.IsMaster);

    /// <summary>Returns the directives that the operator last wrote to redis.conf, ignoring edits by others.</summary>
    SortedDictionary<string, string>? ReadFile()
    {
        if (Map is not { } map || map.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) is not { } text)
        {
            return null;
        }

        var found = RedisConfig.Parse(text);
        var settled = Copy(Wanted);
        foreach (var name in _startupOnly.Where(Wanted.ContainsKey))
        {
            settled.Remove(name);
            if (found.TryGetValue(name, out var value))
            {
                settled[name] = value;
            }
        }

        // The ConfigMap has a hash of what the operator last applied, so a match identifies that content even if
        // someone has edited the text since.
        var scripts = ScriptState.Of(_view).Stored;
        var cluster = _view.Observation.Cluster;
        var written = ConfigMaps.Build(
            cluster, settled, TlsConfig.Of(map), scripts, WantsHostnames, StartAddresses.Of(map), _view.LacksVolumes);
        var source = (map.Metadata.Uid, map.Metadata.ResourceVersion, written.Data![ConfigMaps.RedisConfKey]);
        return _view.Cache.GetOrCompute(nameof(ReadFile), source, () => ObjectApplier.WasAppliedFrom(written, map))
            ? settled
            : found;
    }

    /// <summary>
    /// Builds the config lines that the pod template adds for startup-only directives. A directive is omitted if
    /// redis.conf has the same value, unless the pods already have its line: dropping that line would replace them.
    /// </summary>
    string BuildStartupOnlyLines(IReadOnlyList<StartupDirective> lines)
    {
        var set =
            from name in _startupOnly.Where(Wanted.ContainsKey)
            let value = Wanted[name]
            where File?.GetValueOrDefault(name) != value || lines.Any(line => line.Name == name && line.Value == value)
            select (name, (string?)value);
        return StartupConfig.Write([.. set, .. _removed.Select(name => (name, (string?)null))], lines);
    }

    /// <summary>
    /// Returns the cluster without <c>spec.tls</c> while a running cluster has no usable certificate, because the
    /// directives derived from <c>spec.tls</c> would already affect clients.
    /// </summary>
    static RedisCluster WithoutRefusedTls(ClusterObservation seen, V1ConfigMap? map)
    {
        if (seen is not { Cluster.Spec.Tls: { } tls, WasFormed: true })
        {
            return seen.Cluster;
        }

        var files = TlsFiles.Of(seen.CredentialsSecret);
        var isUsable = files.Newest is { } id
            && (tls.IsGenerated || !files.IsGenerated(id) || TlsConfig.Of(map)?.ClientSettings is not null);
        return isUsable ? seen.Cluster : seen.Cluster with { Spec = seen.Cluster.Spec with { Tls = null } };
    }

    /// <summary>
    /// After <c>spec.storage</c> is added, keeps the volumeless default of <c>maxMemoryPercent</c> until the first
    /// volume is created. The default with volumes is lower, and must not apply if adding them is refused.
    /// </summary>
    RedisCluster WithMemoryShareInEffect(RedisCluster cluster)
    {
        var pods = _view.Observation.Pods;
        if (cluster.Spec.Storage is null || CreatesVolumes || pods.Count == 0 || pods.Any(pod => !pod.LacksVolume))
        {
            return cluster;
        }

        var percent = (cluster.Spec with { Storage = null }).EffectiveMaxMemoryPercent;
        return cluster with { Spec = cluster.Spec with { MaxMemoryPercent = percent } };
    }

    /// <summary>
    /// Whether the update to the spec's pod template has been rolled back, or is refused as a downgrade. The servers
    /// then keep the settings for the pods that they have (law 25).
    /// </summary>
    static bool IsUpdateBlocked(ClusterView view) =>
        Enumerable.Range(0, view.Spec.Shards).Any(shard =>
            FailedUpdate.Annotation.Read(view.StatefulSet(shard))?.IsInEffect(view) == true)
        || view.Masters.Any(master =>
            master is { Server.Slots.IsEmpty: false, Version: { } version, Pod.Image: { } image }
            && image != view.Spec.Image
            && ServerVersion.FromImage(view.Spec.Image)?.CanReplicate(version) == false);

    /// <summary>
    /// Returns the smallest memory limit of the given resources and of the shards that stay, so that settings suit all
    /// their pods. Shards that a scale-in removes are not enlarged, and are left to <see cref="LimitSmallServers"/>.
    /// </summary>
    static decimal? FindSmallestLimit(ClusterView view, V1ResourceRequirements? wanted)
    {
        var pods = view.Observation.Pods.Where(pod => pod.Shard < view.Spec.Shards).ToList();

        // For pods that are resized in place, also count their actual limit and their template's: the kubelet may not
        // have applied the resize yet, and a replacement pod would come from the template.
        var resized = pods.FindAll(pod => ResizeAnnotation.Of(pod) is not null);
        var templates = resized.Select(pod => view.StatefulSet(pod.Shard)?.Spec?.Template).OfType<V1PodTemplateSpec>();
        var resources = templates.Select(template => PodTemplates.RedisOf(template)?.Resources)
            .Concat(resized.Select(pod => pod.Container?.Resources))
            .Append(wanted ?? (pods is [] ? view.Spec.Resources : null));
        var rollbacks = Enumerable.Range(0, view.Spec.Shards)
            .Select(shard => ShardAnnotations.WorkingMemory.Read(view.StatefulSet(shard)) * (decimal)(1 << 20));
        return resources.Select(RedisConfig.MemoryLimit)
            .Concat(pods.Select(MemoryLimit.LimitOf))
            .Concat(rollbacks)
            .Min();
    }

    static SortedDictionary<string, string> Copy(IReadOnlyDictionary<string, string>? directives) =>
        new(directives?.ToDictionary() ?? [], StringComparer.Ordinal);
}

/// <summary>A directive to set on some servers.</summary>
/// <param name="Value">The value, in the form that CONFIG SET takes.</param>
/// <param name="IsNew">Whether servers have had the default so far.</param>
/// <param name="Servers">The servers that lack the value.</param>
public sealed record DirectiveChange(string Name, string Value, bool IsNew, IReadOnlyList<ServerReference> Servers);
