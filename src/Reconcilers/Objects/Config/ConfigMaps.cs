using System.Reflection;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The ConfigMap with redis.conf and the scripts that run in the pods.</summary>
public static class ConfigMaps
{
    public const string RedisConfKey = "redis.conf";

    /// <summary>The script that starts the server, as soon as gate.sh allows it.</summary>
    public const string StartScript = "start.sh";

    /// <summary>The script for the kubelet's probes.</summary>
    public const string ProbeScript = "probe.sh";

    /// <summary>The preStop hook: a master hands over to a replica.</summary>
    public const string PreStopScript = "prestop.sh";

    /// <summary>
    /// Shell variables with a shard's settings and the handover limits, for the probe and the preStop hook. Every set
    /// of scripts that a pod may run sources this file, so no variable may be removed or change its meaning.
    /// </summary>
    public const string ShardScript = "shard.sh";

    /// <summary>The functions for querying servers, which all other scripts source.</summary>
    public const string QueryScript = "query.sh";

    /// <summary>The script that decides when the server can safely start.</summary>
    public const string GateScript = "gate.sh";

    /// <summary>The script that checks the data files on the volume, and whether a server can load them.</summary>
    const string DatasetScript = "dataset.sh";

    /// <summary>The script that measures how full the volume is. The probe uses it too.</summary>
    const string VolumeScript = "volume.sh";

    /// <summary>The script that reserves disk space for nodes.conf. The probe uses it too.</summary>
    const string ReserveScript = "reserve.sh";

    /// <summary>
    /// The longest time until a changed file reaches all pods. Kubelets sync once a minute, and their cached copy of a
    /// ConfigMap or Secret may be as old again.
    /// </summary>
    public static readonly TimeSpan MaxFileSyncDelay = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The scripts of this release. A file name must never change, as the stored sets are read by these names.
    /// </summary>
    public static readonly PodScripts Scripts = new(new(StringComparer.Ordinal)
    {
        [StartScript] = ReadScript(StartScript),
        [GateScript] = ReadScript(GateScript),
        [DatasetScript] = ReadScript(DatasetScript),
        [ProbeScript] = ReadScript(ProbeScript),
        [QueryScript] = ReadScript(QueryScript),
        [PreStopScript] = ReadScript(PreStopScript),
        [VolumeScript] = ReadScript(VolumeScript),
        [ReserveScript] = ReadScript(ReserveScript),
    });

    /// <param name="directives">The directives that the operator does not own; null for those of the spec.</param>
    /// <param name="tls">The content of tls.conf; null for no such file.</param>
    /// <param name="scripts">The script sets; null for only that of this release.</param>
    /// <param name="wantsHostnames">Whether servers announce hostnames even if this configuration needs none.</param>
    /// <param name="addresses">The addresses of the per-pod Services; null for none.</param>
    /// <param name="lacksVolumes">Whether some pods have no PVC yet, so that their hooks must not rely on one.</param>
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
        var hostnames = wantsHostnames || tls is { IsInternal: false } || RedisConfig.RedirectsToHostnames(directives);
        var files = scripts.SelectMany(set => set.Entries).ToDictionary();
        var data = new SortedDictionary<string, string>(files, StringComparer.Ordinal)
        {
            [RedisConfKey] = RedisConfig.Render(cluster, directives),
            [ShardScript] = RenderShardScript(cluster, hostnames, lacksVolumes) + addresses?.Script,
        };
        if (tls is not null)
        {
            data[TlsConfig.Key] = tls.ToString();
        }

        return new V1ConfigMap
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.ConfigMap(cluster.Metadata.Name!))
                .With(ScriptAnnotation.Annotation.To([.. scripts.Select(set => set.Annotation)])),
            Data = data,
        };
    }

    /// <summary>
    /// Returns the directives to query with CONFIG GET: those of the spec, for any memory limit, and those in existing
    /// ConfigMaps.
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
        grace={cluster.Spec.EffectiveGracePeriodSeconds}
        volume={(cluster.Spec.Storage is null || lacksVolumes ? "no" : "yes")}
        node_mark={new PodResolver(NamespacedName.Of(cluster)).ClusterTag}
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
