using System.Reflection;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The ConfigMap with redis.conf and the scripts that run in the pods.</summary>
public static class ConfigMaps
{
    public const string RedisConfKey = "redis.conf";

    /// <summary>Starts the server, as soon as the gate lets it.</summary>
    public const string StartScript = "start.sh";

    /// <summary>Answers the kubelet's probes.</summary>
    public const string ProbeScript = "probe.sh";

    /// <summary>The preStop hook: a master hands over to a replica.</summary>
    public const string StopScript = "prestop.sh";

    /// <summary>
    /// What the spec says of a shard, and the limits of a handover, as variables for the probe and the hook. Scripts
    /// of earlier releases source this file too, so no variable may be removed or change its meaning.
    /// </summary>
    public const string ShardScript = "shard.sh";

    /// <summary>Sourced by all others: how they ask servers.</summary>
    public const string QueryScript = "query.sh";

    /// <summary>Whether the server may start at all.</summary>
    public const string GateScript = "gate.sh";

    /// <summary>What is on the volume, and whether a server can start from it.</summary>
    const string DatasetScript = "dataset.sh";

    /// <summary>How full the volume is; also for the probe.</summary>
    const string VolumeScript = "volume.sh";

    /// <summary>Keeps room on the volume for nodes.conf; also for the probe.</summary>
    const string ReserveScript = "reserve.sh";

    /// <summary>
    /// How long it takes at most until a changed file is in all pods. Kubelets look once a minute, and their copy of a
    /// ConfigMap or a Secret may be as old.
    /// </summary>
    public static readonly TimeSpan FilesAreUpdatedWithin = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The scripts of this release. A name that was released stays: the sets of earlier releases are read by these
    /// names.
    /// </summary>
    public static readonly PodScripts Scripts = new(new(StringComparer.Ordinal)
    {
        [StartScript] = ReadScript(StartScript),
        [GateScript] = ReadScript(GateScript),
        [DatasetScript] = ReadScript(DatasetScript),
        [ProbeScript] = ReadScript(ProbeScript),
        [QueryScript] = ReadScript(QueryScript),
        [StopScript] = ReadScript(StopScript),
        [VolumeScript] = ReadScript(VolumeScript),
        [ReserveScript] = ReadScript(ReserveScript),
    });

    /// <summary>The ConfigMap.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="directives">The directives that the operator does not own; null for those of the spec.</param>
    /// <param name="tls">What servers shall know about TLS; null for nothing.</param>
    /// <param name="scripts">The sets of scripts; null for those of this release alone.</param>
    /// <param name="wantsHostnames">Whether servers announce hostnames even if these files need none.</param>
    /// <param name="addresses">The Services of the pods; null for none.</param>
    /// <param name="lacksVolumes">Whether some pods have no volume yet, whose hooks must not rely on one.</param>
    public static V1ConfigMap Build(
        RedisCluster cluster,
        IReadOnlyDictionary<string, string>? directives = null,
        TlsConfig? tls = null,
        IReadOnlyList<ScriptSet>? scripts = null,
        bool wantsHostnames = false,
        StartAddresses? addresses = null,
        bool lacksVolumes = false)
    {
        scripts ??= [new ScriptSet(0, Scripts)];
        directives ??= RedisConfig.Directives(cluster, RedisConfig.MemoryLimit(cluster.Spec.Resources));
        var hostnames = wantsHostnames || tls is not null || RedisConfig.RedirectsToHostnames(directives);
        var files = scripts.SelectMany(set => set.Entries).ToDictionary();
        var lines = addresses?.ByPod.Count > 0 ? directives.Concat(RollbackDirectives.Defaults) : directives;
        var data = new SortedDictionary<string, string>(files, StringComparer.Ordinal)
        {
            [RedisConfKey] = RedisConfig.Render(cluster, lines),
            [ShardScript] = RenderShardScript(cluster, hostnames, lacksVolumes) + addresses?.Script,
        };
        if (tls is not null)
        {
            data[TlsConfig.Key] = tls.ToString();
        }

        return new V1ConfigMap
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.ConfigMap(cluster.Metadata.Name!))
                .With(ScriptNote.Annotation.To([.. scripts.Select(set => set.Note)])),
            Data = data,
        };
    }

    /// <summary>
    /// The names of the directives that servers are asked about: those of the spec, whatever the pods' memory limits
    /// are, and those of earlier ConfigMaps.
    /// </summary>
    public static string[] DirectiveNames(RedisCluster cluster, IReadOnlyList<V1ConfigMap> maps)
    {
        var names = new SortedSet<string>(RedisConfig.Directives(cluster, memory: null).Keys, StringComparer.Ordinal);
        names.UnionWith(MemoryDefaults.Names);
        var files = maps.Select(map => map.Data?.GetValueOrDefault(RedisConfKey) ?? "");
        names.UnionWith(files.SelectMany(file => RedisConfig.Parse(file).Keys));
        return [.. names];
    }

    static string RenderShardScript(RedisCluster cluster, bool hostnames, bool lacksVolumes) =>
        FormattableString.Invariant($"""
        replicas={cluster.Spec.ReplicasPerShard}
        grace={cluster.Spec.TerminationGracePeriodSeconds}
        volume={(cluster.Spec.Storage is null || lacksVolumes ? "no" : "yes")}
        node_mark={new NodeNames(NamespacedName.Of(cluster)).Mark}
        hostnames={(hostnames ? "yes" : "no")}
        {HandoverLimits.Script}
        {MemoryDefaults.AllocatorScript}

        """);

    static string ReadScript(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"{name} is not embedded in this assembly");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
