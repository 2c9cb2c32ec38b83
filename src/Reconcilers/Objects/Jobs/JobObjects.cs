using System.Text.Json;

namespace Slotwise.Reconcilers.Objects;

/// <summary>Builds the backup and restore Jobs. The operator itself never accesses a backup store.</summary>
public static class JobObjects
{
    public const string Container = "slotwise";
    public const string SecretDirectory = "/etc/slotwise/job";
    public const string KeyFile = "/etc/slotwise/encryption/key";
    public const string RootsFile = "/etc/slotwise/roots/ca.crt";
    public const string StoreDirectory = "/store";
    public const string LoaderDirectory = "/loader";

    /// <summary>
    /// The option that names the operator's <see cref="Version"/>. An image of another version rejects it, as it might
    /// ignore fields of its task, such as those that protect keys and backups from deletion.
    /// </summary>
    public const string VersionOption = "--operator-version";

    public static readonly string Version = typeof(JobObjects).Assembly.GetName().Version!.ToString(3);

    /// <summary>The user ID of the operator's image.</summary>
    internal const int UserId = 1654;

    /// <summary>The name that all backup Jobs of a cluster share, so that only one can exist at a time.</summary>
    public static string BackupName(string cluster) => $"{cluster}-slotwise-backup";

    public static string RestoreName(string cluster, bool hasLoader) =>
        $"{cluster}-slotwise-{(hasLoader ? "loader" : "restore")}";

    public static string InPlaceName(string cluster) => $"{cluster}-slotwise-inplace";

    public static SortedDictionary<string, string> Selector(RedisCluster cluster) =>
        new(StringComparer.Ordinal) { [RedisClusterLabels.Job] = cluster.Metadata.Name! };

    public static V1Job Build(
        RedisCluster cluster, IKubernetesObject owner, JobTask task, JobSettings settings, bool isOpenShift)
    {
        var labels = LabelsOf(task, settings);
        var name = task.Source is null ? BackupName(task.Cluster)
            : task.InPlace is not null ? InPlaceName(task.Cluster)
            : RestoreName(task.Cluster, task.HasLoader);
        var pod = BuildPod(cluster, name, task, settings, VolumesOf(task), isOpenShift ? null : UserId);
        var undisturbed = settings with { PodAnnotations = JobEvictions.WithDoNotEvict(settings.PodAnnotations) };
        var template =
            StoreAffinity.ForJob(PodOverrides.Apply(cluster.Spec, undisturbed, labels, pod), task, cluster.Spec);
        var controller = ClusterMetadata.Owner(cluster) with
        {
            Kind = owner.Kind,
            Name = owner.Metadata.Name!,
            Uid = owner.Metadata.Uid!,
            Controller = true,
        };
        return new V1Job
        {
            Metadata = new V1ObjectMeta
            {
                Name = name,
                NamespaceProperty = task.Namespace,
                Labels = labels,
                OwnerReferences = [controller],
            }.WithCommon(cluster.Spec),
            Spec = new V1JobSpec(template, BackoffLimit: 4, TimeSpan.SecondsPerDay, JobEvictions.IgnoreDisruptions),
        };
    }

    /// <summary>
    /// Builds a pod for the CLI that accesses a store exactly as a Job does, without Redis passwords.
    /// </summary>
    /// <param name="spec">Null if the cluster has been deleted.</param>
    public static V1Pod BuildRelayPod(
        RedisClusterSpec? spec, JobTask task, JobSettings settings, string[] arguments, bool isOpenShift)
    {
        var pod = BuildPod(
            spec ?? new() { Shards = 1, Image = "" },
            BuildContainer(task, settings, shards: 0) with { Args = arguments },
            [.. VolumesOf(task).Where(one => one.Volume.Name is "store" or "roots")],
            isOpenShift ? null : UserId);
        return BuildCliPod(spec, task, settings, pod);
    }

    /// <summary>
    /// Builds the pod in which the CLI tests a point-in-time restore, by replaying the archived writes exactly as a
    /// restore Job does. It gets no Redis passwords.
    /// </summary>
    public static V1Pod BuildVerifyPod(
        RedisCluster cluster, string name, JobTask task, JobSettings settings, string[] arguments, bool isOpenShift)
    {
        var volumes = VolumesOf(task).Where(one => one.Path != SecretDirectory);
        var pod = BuildPod(cluster, name, task, settings, volumes, isOpenShift ? null : UserId);
        pod = pod with { Containers = [pod.Containers[0] with { Args = arguments }, .. pod.Containers.Skip(1)] };
        return BuildCliPod(cluster.Spec, task, settings, pod with { TerminationGracePeriodSeconds = 1 });
    }

    static V1Pod BuildCliPod(RedisClusterSpec? spec, JobTask task, JobSettings settings, V1PodSpec pod)
    {
        var labels = LabelsOf(task, settings);
        labels[RedisClusterLabels.Relay] = "true";
        var template = StoreAffinity.ForJob(PodOverrides.Apply(spec, settings, labels, pod), task, spec);
        return new V1Pod
        {
            Metadata = template.Metadata! with { NamespaceProperty = task.Namespace },
            Spec = template.Spec! with
            {
                RestartPolicy = "Never",
                ServiceAccountName = settings.ServiceAccountName,
                ActiveDeadlineSeconds = TimeSpan.SecondsPerDay,
            },
        };
    }

    /// <summary>Builds an unprivileged pod spec without a service account token.</summary>
    /// <param name="user">The user ID; null for that of the image, or the one that OpenShift assigns.</param>
    internal static V1PodSpec BuildPod(
        RedisClusterSpec spec, V1Container container, (string Path, V1Volume Volume)[] volumes, long? user)
    {
        container = container with
        {
            TerminationMessagePolicy = "FallbackToLogsOnError",
            SecurityContext = new(
                AllowPrivilegeEscalation: false, ReadOnlyRootFilesystem: true, Capabilities: new(Drop: ["ALL"])),
            VolumeMounts =
                [.. volumes.Select(one => new V1VolumeMount { Name = one.Volume.Name, MountPath = one.Path })],
        };
        return new V1PodSpec
        {
            AutomountServiceAccountToken = false,
            EnableServiceLinks = false,
            ImagePullSecrets = spec.ImagePullSecrets.Count == 0
                ? null
                : [.. spec.ImagePullSecrets.Select(one => new V1LocalObjectReference { Name = one.Name })],
            SecurityContext = new(RunAsNonRoot: true, RunAsUser: user, RunAsGroup: user, FsGroup: user)
            {
                FsGroupChangePolicy = "OnRootMismatch",
                SeccompProfile = new V1SeccompProfile { Type = "RuntimeDefault" },
            },
            NodeSelector = spec.Scheduling.NodeSelector,
            Tolerations = spec.Scheduling.Tolerations,
            Containers = [container],
            Volumes = [.. volumes.Select(one => one.Volume)],
        };
    }

    internal static V1ResourceRequirements Resources(string cpu, string memory)
    {
        var limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["memory"] = new(memory) };
        var requests = new SortedDictionary<string, Quantity>(limits, StringComparer.Ordinal) { ["cpu"] = new(cpu) };
        return new V1ResourceRequirements { Requests = requests, Limits = limits };
    }

    static V1PodSpec BuildPod(
        RedisCluster cluster,
        string name,
        JobTask task,
        JobSettings settings,
        IEnumerable<(string, V1Volume)> volumes,
        long? user)
    {
        var shards = Math.Max(cluster.Spec.Shards, cluster.Status?.ShardCount ?? 0);
        task = task.HasLoader ? task with { Replay = ReplayResources.Describe(cluster, task, settings) } : task;
        var container = BuildContainer(task, settings, shards);
        var pod = BuildPod(cluster.Spec, container, [.. volumes], user);
        var main = pod.Containers[0];
        pod = pod with
        {
            RestartPolicy = "Never",
            ServiceAccountName = settings.ServiceAccountName,
            Containers =
                task.HasLoader ? [main, LoaderObjects.BuildSidecar(main, cluster.Spec, task, settings)] : [main],
        };
        return task.HasLoader ? ReplayResources.AddScratch(pod, cluster.Spec, settings, name) : pod;
    }

    internal static SortedDictionary<string, string> LabelsOf(JobTask task, JobSettings settings)
    {
        var given = settings.PodLabels?.ToDictionary() ?? [];
        var labels = new SortedDictionary<string, string>(given, StringComparer.Ordinal)
        {
            [RedisClusterLabels.Job] = task.Cluster,
            [RedisClusterLabels.ManagedBy] = RedisClusterLabels.ManagedByValue,
        };
        labels.Remove(RedisClusterLabels.Cluster);
        if ((task.Store.Azure?.Endpoint ?? task.OwnStore?.Azure?.Endpoint) is not null)
        {
            labels.TryAdd("azure.workload.identity/use", "true");
        }

        return labels;
    }

    internal static V1Container BuildContainer(JobTask task, JobSettings settings, int shards) => new()
    {
        Name = Container,
        Image = settings.Image,
        Args = ["job", $"{VersionOption}={Version}"],
        Env =
        [
            EnvVar(JobTask.Variable, JsonSerializer.Serialize(task, JobJson.Default.JobTask)),
            .. CredentialVariables(task),
        ],
        Resources = settings.Resources ?? Resources("100m", $"{128 + (12 * Math.Max(0, shards - 3))}Mi"),
    };

    internal static IEnumerable<(string Path, V1Volume Volume)> VolumesOf(JobTask task)
    {
        yield return (SecretDirectory, new() { Name = "job", Secret = new(JobSecret.NameOf(task.Cluster)) });
        var ownVolumes = task.OwnStore is { } own ? VolumesOf(own, StoreMount.ForOwnStore(task)) : [];
        foreach (var volume in VolumesOf(task.Store, StoreMount.Primary).UnionBy(ownVolumes, one => one.Path))
        {
            yield return volume;
        }

        if (task.HasLoader || task.Source is { Files.Count: > 0 })
        {
            yield return (LoaderDirectory, new() { Name = "loader", EmptyDir = new() });
        }
    }

    static IEnumerable<(string Path, V1Volume Volume)> VolumesOf(BackupStore store, StoreMount mount)
    {
        if (store.Volume is { ClaimName: var claim })
        {
            var source = new V1PersistentVolumeClaimVolumeSource { ClaimName = claim };
            yield return (mount.Directory, new() { Name = mount.Directory[1..], PersistentVolumeClaim = source });
        }

        if (store.EncryptionSecret is { } key)
        {
            yield return SecretFileVolume(mount.KeyFile, key.Name, key.Key);
        }

        if (store.S3?.CaSecret is { } roots)
        {
            yield return SecretFileVolume(mount.RootsFile, roots.Name, ServerCertificate.AuthoritiesKey);
        }
    }

    /// <summary>
    /// Mounts one key of a Secret as a file. The volume is optional, as a pod with a missing Secret only shows
    /// ContainerCreating, whereas the Job reports the cause.
    /// </summary>
    internal static (string, V1Volume) SecretFileVolume(string path, string secret, string key)
    {
        var parts = path.Split('/');
        var items = new[] { new V1KeyToPath { Key = key, Path = Path.GetFileName(path) } };
        return (string.Join('/', parts[..^1]), new() { Name = parts[^2], Secret = new(secret, null, true, items) });
    }

    static IEnumerable<V1EnvVar> CredentialVariables(JobTask task) => CredentialVariables(task.Store).Concat(
        from login in task.OwnStore is { } own ? CredentialVariables(own) : []
        select login with { Name = StoreMount.ForOwnStore(task).Prefix + login.Name });

    public static IEnumerable<V1EnvVar> CredentialVariables(BackupStore store)
    {
        if (store.S3?.CredentialsSecret is { } s3)
        {
            yield return From(s3.Name, s3.AccessKeyIdKey, "AWS_ACCESS_KEY_ID");
            yield return From(s3.Name, s3.SecretAccessKeyKey, "AWS_SECRET_ACCESS_KEY");
            yield return From(s3.Name, s3.SessionTokenKey, "AWS_SESSION_TOKEN", s3.SessionTokenKey is null);
        }

        if (store.Azure?.CredentialsSecret is { } azure)
        {
            yield return From(azure.Name, azure.ConnectionStringKey, "AZURE_STORAGE_CONNECTION_STRING");
        }

        static V1EnvVar From(string secret, string? key, string variable, bool? isOptional = null) => new()
        {
            Name = variable,
            ValueFrom = new(SecretKeyRef: new() { Name = secret, Key = key ?? variable, Optional = isOptional }),
        };
    }

    internal static V1EnvVar EnvVar(string name, string value) => new() { Name = name, Value = Escape(value) };

    /// <summary>Escapes $, as Kubernetes expands $(NAME) in environment variables and arguments.</summary>
    internal static string Escape(string text) => text.Replace("$", "$$", StringComparison.Ordinal);
}
