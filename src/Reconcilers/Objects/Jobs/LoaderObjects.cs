namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Builds the container for loader.sh. It gets no Secret, store or token: a file may hold any command.
/// </summary>
public static class LoaderObjects
{
    public const string Container = "loader";

    /// <summary>The user ID of the official Redis images.</summary>
    const int UserId = 999;

    /// <summary>Builds the pod for <c>slotwise import</c>, sized for one file with the keys of all shards.</summary>
    public static V1Pod BuildPod(RedisCluster cluster, string name, bool isOpenShift)
    {
        var spec = cluster.Spec;
        var shards = Math.Max(spec.Shards, cluster.Status?.ShardCount ?? 0);
        var container = Configure(new() { Name = Container }, spec, RedisConfig.MemoryLimit(spec.Resources) * shards);
        var volume = new V1Volume { Name = Container, EmptyDir = new() };
        var pod = JobObjects.BuildPod(
            spec, container, [(JobObjects.LoaderDirectory, volume)], isOpenShift ? null : UserId);
        return new V1Pod
        {
            Metadata = new V1ObjectMeta
            {
                Name = name,
                NamespaceProperty = cluster.Metadata.NamespaceProperty,
                Labels = new SortedDictionary<string, string>(StringComparer.Ordinal)
                {
                    [RedisClusterLabels.Name] = "slotwise-replay",
                },
                OwnerReferences = [ClusterMetadata.Owner(cluster) with { BlockOwnerDeletion = null }],
            }.WithCommon(spec),
            Spec = pod with
            {
                RestartPolicy = "Never",
                ActiveDeadlineSeconds = TimeSpan.SecondsPerDay,
                TerminationGracePeriodSeconds = 1,
            },
        };
    }

    /// <summary>
    /// Builds the sidecar in which a Job loads data files into temporary servers. A point-in-time restore into a new
    /// cluster gets the memory of all its shards by default, as one archived shard may be that large.
    /// </summary>
    internal static V1Container BuildSidecar(
        V1Container main, RedisClusterSpec spec, JobTask task, JobSettings settings)
    {
        var memory = task is { Source.Time: not null, InPlace: null }
            ? RedisConfig.MemoryLimit(settings.Resources) ?? RedisConfig.MemoryLimit(spec.Resources) * spec.Shards
            : RedisConfig.MemoryLimit(main.Resources);
        return Configure(main, spec, memory) with
        {
            VolumeMounts = [.. main.VolumeMounts!.Where(mount => mount.MountPath == JobObjects.LoaderDirectory)],
        };
    }

    static V1Container Configure(V1Container container, RedisClusterSpec spec, decimal? memory)
    {
        using var script = new StreamReader(typeof(LoaderObjects).Assembly.GetManifestResourceStream("loader.sh")!);
        return container with
        {
            Name = Container,
            Image = spec.Image,
            ImagePullPolicy = spec.ImagePullPolicy?.ToString(),
            Command = ["sh", "-c"],
            Args = [JobObjects.Escape(script.ReadToEnd())],
            Env = [JobObjects.EnvVar(ModuleVariable.Name, ModuleVariable.Of(spec.Modules))],
            Resources = memory > RedisConfig.MemoryLimit(spec.Resources)
                ? RaiseLimit(spec.Resources!, (long)memory)
                : spec.Resources,
        };
    }

    /// <summary>
    /// Raises the memory limit of the container that loads files for a restore or an import. Its request stays that of
    /// one of the cluster's servers, so that the pod can be scheduled.
    /// </summary>
    static V1ResourceRequirements RaiseLimit(V1ResourceRequirements given, long memory)
    {
        var limits = Copy(given.Limits);
        var requests = Copy(given.Requests);
        requests.TryAdd("memory", limits["memory"]);
        limits["memory"] = $"{memory}";
        return given with { Limits = limits, Requests = requests };
    }

    static SortedDictionary<string, Quantity> Copy(IEnumerable<KeyValuePair<string, Quantity>>? amounts)
    {
        var copy = new SortedDictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var (name, amount) in amounts ?? [])
        {
            copy[name] = amount;
        }

        return copy;
    }
}
