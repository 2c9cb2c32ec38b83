using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Writes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// The directives that servers should have, those that they have, and those in redis.conf, the file from which they
/// start. Nothing here decides anything.
/// </summary>
public sealed class ConfigState
{
    const string EvictionPolicy = "maxmemory-policy";
    const long UsualMemory = 32 << 20;

    readonly ClusterView _view;

    /// <summary>Directives that servers take only when they start.</summary>
    readonly SortedSet<string> _fixed;

    /// <summary>Directives that the user removed and whose defaults only a start tells.</summary>
    readonly SortedSet<string> _removed;

    ConfigState(ClusterView view)
    {
        _view = view;
        Map = view.ConfigMap;
        Notes = DirectiveNotes.Of(Map);
        var directives = RedisConfig.Directives(WithoutRefusedTls(view.Observation), SmallestLimit(view));
        if (directives.ContainsKey(EvictionPolicy) && WriteState.Of(view).Next?.Stage == FollowStage.Following)
        {
            // As on a replica, only the source evicts. An INCR of a key that was evicted here would begin at 0.
            directives[EvictionPolicy] = "noeviction";
        }

        Wanted = BusProtection.WithoutNeedlessOff(directives, Map);

        // The pod templates count as notes too. Otherwise a deleted ConfigMap would change them and replace every pod.
        var sets = view.Observation.Objects.StatefulSets.Where(view.IsOurs);
        var lines = sets.SelectMany(set => FixedConfig.Parse(set.Spec?.Template)).ToList();
        _fixed = new SortedSet<string>(Notes.Fixed, StringComparer.Ordinal);
        _fixed.UnionWith(lines.Where(line => line.Value is not null).Select(line => line.Name));
        _removed = new SortedSet<string>(Notes.Removed, StringComparer.Ordinal);
        _removed.UnionWith(lines.Where(line => line.Value is null).Select(line => line.Name));
        File = ReadFile();
        FixedLines = WriteFixedLines(lines);
        LiveValues =
        [
            .. from name in Wanted.Keys.Union(File?.Keys ?? []).Union(TrialNotes.Of(view).Directives)
                   .Order(StringComparer.Ordinal)
               let value = Wanted.GetValueOrDefault(name) ?? DefaultOf(name)
               where value is not null && !IsFixed(name)
               select KeyValuePair.Create(name, value),
        ];
    }

    /// <summary>The ConfigMap; null where there is none.</summary>
    public V1ConfigMap? Map { get; }

    /// <summary>What was learnt from the servers.</summary>
    public DirectiveNotes Notes { get; }

    /// <summary>The directives that the servers should have.</summary>
    public IReadOnlyDictionary<string, string> Wanted { get; }

    /// <summary>The maxmemory that the servers should have, in bytes; 0 for no limit.</summary>
    public long MaxMemory => DirectiveText.Amount(Wanted.GetValueOrDefault(MemoryLimit.Directive) ?? "") ?? 0;

    /// <summary>Whether clients need hostnames, or a gateway of another release may need them.</summary>
    public bool KeepsHostnames => RedisConfig.RedirectsToHostnames(Wanted)
        || KeepHostnames.AreKept(_view)
        || _view.Spec is { IsExposed: true, Access.Gateway.Image: not null };

    /// <summary>A gate of an earlier release needs hostnames too, for as long as it may run.</summary>
    public bool WantsHostnames => KeepsHostnames || ScriptState.Of(_view).NeedHostnames;

    /// <summary>Whether servers are to redirect clients to hostnames, and do not all do so yet.</summary>
    public bool IsSwitchingToHostnames =>
        RedisConfig.RedirectsToHostnames(Wanted) && !RedisConfig.RedirectsToHostnames(File);

    /// <summary>
    /// Whether maxmemory-clients is about to enter the file of an earlier release without a recorded default. After a
    /// rollback, that release would replace every pod to remove the line.
    /// </summary>
    public bool LacksClientDefault =>
        File?.ContainsKey(MemoryDefaults.Clients) == false && !Notes.Defaults.ContainsKey(MemoryDefaults.Clients);

    /// <summary>The directives in the file; null where there is none.</summary>
    public IReadOnlyDictionary<string, string>? File { get; }

    /// <summary>
    /// The lines of configuration that pods are started with in addition to the file: the directives that servers take
    /// only when they start. The first pod of a new template is their trial. A directive that was removed is named in a
    /// comment: that changes the template, so the pods are replaced.
    /// </summary>
    public string FixedLines { get; }

    /// <summary>
    /// The directives that can be set on running servers, with the values that they should have. A directive that was
    /// removed should have its default.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> LiveValues { get; }

    public static ConfigState Of(ClusterView view) =>
        view.GetOrDerive(nameof(ConfigState), view => new ConfigState(view));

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
           let lacking = Lacking(entry.Key, entry.Value)
           where lacking.Count > 0
           select Change(entry.Key, entry.Value, lacking),
    ];

    public DirectiveChange Change(string name, string value, IReadOnlyList<Member> servers) =>
        new(name, value, IsNew: File?.ContainsKey(name) != true, [.. servers.Select(member => member.Reference)]);

    /// <summary>
    /// A promoted cache has to evict from its first write on. What follows from a memory limit of a usual size is the
    /// operator's own value, and <see cref="MemoryLimit"/> checks that the keys fit.
    /// </summary>
    public bool NeedsNoTrial(string name) => name switch
    {
        EvictionPolicy => WriteState.Of(_view).Next?.Stage == FollowStage.Cleaning,
        MemoryLimit.Directive or MemoryLimit.Backlog => MaxMemory >= UsualMemory
            && !_view.Spec.Config.Keys.Any(own => own.Equals(name, StringComparison.OrdinalIgnoreCase)
                || own.Equals(MemoryDefaults.Clients, StringComparison.OrdinalIgnoreCase)),
        _ when MemoryDefaults.Names.Contains(name) => !IsGiven(name),
        _ => ComesWithVolumes(name),
    };

    /// <summary>
    /// Whether the directive stays out of the file until a StatefulSet creates volumes. If adding them is refused, a
    /// restarted pod must not write an append-only file to its node's disk.
    /// </summary>
    public bool AwaitsVolumes(string name) => ComesWithVolumes(name)
        && _view.Observation.Objects.StatefulSets
            .Concat(SavedStatefulSet.All(_view.Observation).Select(saved => saved.Set))
            .All(set => VolumeClaims.TemplateOf(set) is null);

    /// <summary>Whether servers take the directive only when they start.</summary>
    public bool IsFixed(string name) => _fixed.Contains(name);

    /// <summary>Whether the user removed the directive, and only new pods bring its default back.</summary>
    public bool IsLeftToNextStart(string name) =>
        !Wanted.ContainsKey(name) && _removed.Contains(name) && DefaultOf(name) is null;

    /// <summary>The value that a server starts with today; null where that is unknown.</summary>
    public string? FormerValue(string name) => File?.GetValueOrDefault(name) ?? DefaultOf(name);

    /// <summary>
    /// Servers that started with TLS never told the default that they go back to without it. Without TLS they refuse
    /// their own default of <see cref="BusProtection"/>.
    /// </summary>
    public string? DefaultOf(string name) => name == BusProtection.Directive ? BusProtection.Off
        : Fence.Periods.Contains(name) ? Fence.DefaultPeriod
        : MemoryDefaults.ServerDefaultOf(name)
            ?? Notes.Defaults.GetValueOrDefault(name)
            ?? (name == RedisConfig.EndpointType ? "ip" : null);

    /// <summary>The servers that answer and have another value.</summary>
    public List<Member> Lacking(string name, string value) => _view.GetOrDerive<List<Member>>(
        $"{nameof(Lacking)} {name} {value}",
        view => IsRaised(name) ? [] : [.. view.Members.Where(member => !Has(member, name, value))]);

    /// <summary>While a large key moves, cluster-node-timeout is higher than configured on purpose.</summary>
    public bool IsRaised(string name) => name == NodeTimeouts.Directive
        && _view.Observation.Objects.StatefulSets.Any(set =>
            _view.IsOurs(set) && RaisedTimeout.Annotation.Read(set) is not null);

    bool Has(Member member, string name, string value)
    {
        if (CopyHold.Needs(member.Server, name)
            || (MemoryPolicy.Overrides(_view, member, name, value)
                && !(name == MemoryDefaults.Clients && LacksClientDefault))
            || (ComesWithVolumes(name) && member.Pod.LacksVolume)
            || (name == CopyHold.Delay && _view.Observation.Memory.Of(member.Shard)?.Cause == SlowCause.CopiesDelayed)
            || (name == WriteBar.Directive && KeepsBar(member, value))
            || ((name == WriteBar.Directive || Fence.Periods.Contains(name)) && IsReplacedBehindFence(member)))
        {
            return true;
        }

        if (member.Server.Config.TryGetValue(name, out var reading))
        {
            return DirectiveText.IsSame(name, value, reading)
                || (Notes.Readings.GetValueOrDefault(name) is { } noted
                    && noted.Value == value
                    && noted.Readings.Contains(reading, StringComparer.Ordinal));
        }

        // A server that does not report a directive started with the file's value. Else it would be set in every pass.
        return File?.GetValueOrDefault(name) == value;
    }

    bool IsGiven(string name) => _view.Spec.Config.Keys.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// While volumes are added, each server gets these with its volume, and the first of them is their trial. So no
    /// master forks for a file that would end with its pod.
    /// </summary>
    bool ComesWithVolumes(string name) => name is "appendonly" or "rdb-del-sync-files"
        && _view is { Spec.Storage: not null, LacksVolumes: true }
        && !IsGiven(name);

    /// <summary>Switch-overs and fences use the directive too, and an import task must never meet it.</summary>
    bool KeepsBar(Member member, string wanted) =>
        WriteState.Of(_view).NeedsBar(member)
        || (WriteBar.Read(member.Server.Config) == Fence.Raised && FenceNote.AreKept(_view))
        || (wanted != "0" && member.Server is { MoveMethod: SlotMoveMethod.RedisTask, IsMovingSlots: true });

    /// <summary>Such a master keeps its fence until it is a replica, even if nodeLoss is no longer Fast.</summary>
    bool IsReplacedBehindFence(Member member) =>
        member.Server is { IsMaster: true, Slots.IsEmpty: false, Info.GoodReplicas: 0 }
        && _view.Notes.Any(note => note.Id == member.Id && !note.IsMaster);

    /// <summary>What the operator wrote into the file. Edits by others are not what the user asked for.</summary>
    SortedDictionary<string, string>? ReadFile()
    {
        if (Map is not { } map || map.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) is not { } text)
        {
            return null;
        }

        var found = RedisConfig.Parse(text);
        var settled = Copy(Wanted);
        foreach (var name in _fixed.Where(Wanted.ContainsKey))
        {
            settled.Remove(name);
            if (found.TryGetValue(name, out var value))
            {
                settled[name] = value;
            }
        }

        // The stamp tells what the operator wrote last, whatever the text says by now.
        var scripts = ScriptState.Of(_view).Stored;
        var cluster = _view.Observation.Cluster;
        var written = ConfigMaps.Build(
            cluster, settled, TlsConfig.Of(map), scripts, WantsHostnames, StartAddresses.Of(map), _view.LacksVolumes);
        var source = (map.Metadata.Uid, map.Metadata.ResourceVersion, written.Data![ConfigMaps.RedisConfKey]);
        return _view.Lasting.GetOrDerive(nameof(ReadFile), source, () => ObjectApplier.IsMadeFrom(written, map))
            ? settled
            : found;
    }

    /// <summary>
    /// A directive needs no line where the file has the same value. A line that the pods have already stays all the
    /// same: without it they would be replaced.
    /// </summary>
    string WriteFixedLines(IReadOnlyList<FixedDirective> lines)
    {
        var set =
            from name in _fixed.Where(Wanted.ContainsKey)
            let value = Wanted[name]
            where File?.GetValueOrDefault(name) != value || lines.Any(line => line.Name == name && line.Value == value)
            select (name, (string?)value);
        return FixedConfig.Write([.. set, .. _removed.Select(name => (name, (string?)null))], lines);
    }

    /// <summary>Clients notice the directives that come with TLS, so these wait for a certificate that fits.</summary>
    static RedisCluster WithoutRefusedTls(ClusterObservation seen) =>
        seen is { Cluster.Spec.Tls: not null, WasFormed: true } && TlsFiles.Of(seen.CredentialsSecret).Newest is null
            ? seen.Cluster with { Spec = seen.Cluster.Spec with { Tls = null } }
            : seen.Cluster;

    /// <summary>
    /// While pods with another memory limit replace the old ones, all servers get what the smallest pod can bear.
    /// </summary>
    static decimal? SmallestLimit(ClusterView view)
    {
        var containers =
            from pod in view.Observation.Pods
            select pod.Pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);

        // A kubelet may not have resized its pod yet, and the next pod comes from the template.
        var resized = view.Observation.Pods.Where(pod => ResizeNote.Of(pod) is not null).ToList();
        var templates = resized.Select(pod => view.StatefulSet(pod.Shard)?.Spec?.Template).OfType<V1PodTemplateSpec>();
        var resources = containers.Concat(templates.Select(PodTemplates.RedisOf))
            .Select(container => container?.Resources)
            .Concat(resized.Select(pod => pod.Container?.Resources));
        return resources.Append(view.Spec.Resources).Min(RedisConfig.MemoryLimit);
    }

    static SortedDictionary<string, string> Copy(IReadOnlyDictionary<string, string>? directives) =>
        new(directives?.ToDictionary() ?? [], StringComparer.Ordinal);
}

/// <summary>A directive to set on some servers.</summary>
/// <param name="Name">The directive.</param>
/// <param name="Value">As CONFIG SET takes it.</param>
/// <param name="IsNew">Whether servers had their default so far.</param>
/// <param name="Servers">The servers that lack it.</param>
public sealed record DirectiveChange(string Name, string Value, bool IsNew, IReadOnlyList<ServerReference> Servers);
