using System.Text.Json;

namespace Slotwise.Reconcilers.Objects;

/// <summary>Builds the archiver's Deployment and Secret. Its pod has the same access as a backup Job's pod.</summary>
public static class ArchiverObjects
{
    /// <summary>The <c>slotwise job</c> subcommand that runs the archiver of continuous backups.</summary>
    public const string Command = "archiver";

    public const string OrdersKey = "orders.json";

    /// <summary>The directory with one file for each environment variable of the store's credentials.</summary>
    public const string LoginDirectory = "/etc/slotwise/login";

    /// <summary>
    /// The Secret key with the cluster's UID, which the archiver requires as a token in requests for its progress. That
    /// suffices, as whoever can read the UID can also read that progress in the RedisCluster's status.
    /// </summary>
    public const string UidKey = "uid";

    /// <summary>How long a deleted pod keeps archiving, so that its successor starts without a gap.</summary>
    public static readonly TimeSpan ShutdownDelay = TimeSpan.FromSeconds(20);

    const int LastUploadSeconds = 30;
    const long MemoryPerBlock = 256 << 20;
    const int ShardsPerBlock = 30;

    public static string NameOf(string cluster) => $"{cluster}-slotwise-archiver";

    public static SortedDictionary<string, string> Selector(string cluster) =>
        new(StringComparer.Ordinal) { [RedisClusterLabels.Archiver] = cluster };

    public static V1Secret BuildSecret(
        RedisCluster cluster, string identity, ArchiveOrders orders, JobServers servers, string password) => new()
        {
            Metadata = ClusterMetadata.Owned(cluster, NameOf(cluster.Metadata.Name!)),
            Type = "Opaque",
            Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
            {
                [Credentials.ArchiverUser] = Encoding.UTF8.GetBytes(password),
                [JobSecret.IdentityKey] = Encoding.UTF8.GetBytes(identity),
                [JobSecret.ServersKey] = JsonSerializer.SerializeToUtf8Bytes(servers, JobJson.Default.JobServers),
                [OrdersKey] = JsonSerializer.SerializeToUtf8Bytes(orders, ArchiveJson.Default.ArchiveOrders),
                [UidKey] = Encoding.UTF8.GetBytes(cluster.Metadata.Uid!),
            },
        };

    /// <param name="claim">The PVC that serves as the backup store, if it exists.</param>
    public static V1Deployment BuildDeployment(
        RedisCluster cluster, JobSettings settings, V1PersistentVolumeClaim? claim, bool isOpenShift)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var task = new JobTask(ns, name, cluster.Spec.Backup!.Store)
        {
            ClusterCreatedAt = cluster.Metadata.CreationTimestamp!.Value,
        };
        var labels = JobObjects.LabelsOf(task, settings);
        labels[RedisClusterLabels.Archiver] = name;
        var annotations = ServiceMesh.ExcludeInbound(
            settings.PodAnnotations, $"{ClusterPorts.ArchiveReport},{ClusterPorts.ArchiverReady}");
        var pod = BuildPod(cluster, task, settings, isOpenShift ? null : JobObjects.UserId);
        var template = PodOverrides.Apply(cluster.Spec, settings with { PodAnnotations = annotations }, labels, pod);
        return new V1Deployment
        {
            Metadata = ClusterMetadata.Owned(cluster, NameOf(name)),
            Spec = new V1DeploymentSpec
            {
                Replicas = 1,
                RevisionHistoryLimit = 1,
                Strategy = new V1DeploymentStrategy("RollingUpdate", new(MaxSurge: 1, MaxUnavailable: 0)),
                Selector = new V1LabelSelector { MatchLabels = Selector(name) },
                Template = StoreAffinity.ForArchiver(template, task.Store, claim),
            },
        };
    }

    static V1PodSpec BuildPod(RedisCluster cluster, JobTask task, JobSettings settings, long? user)
    {
        var spec = cluster.Spec;
        var container = JobObjects.BuildContainer(task, settings, spec.Shards) with
        {
            Args = ["job", Command, cluster.Metadata.Uid!],
            Resources = ResourcesOf(settings.Resources, spec.Shards),
            ReadinessProbe = new(TcpSocket: new() { Port = ClusterPorts.ArchiverReady }, PeriodSeconds: 5),
        };
        (string, V1Volume)[] volumes =
        [
            (JobObjects.SecretDirectory, new() { Name = "job", Secret = new(NameOf(task.Cluster)) }),
            ("/tmp", new() { Name = "spool", EmptyDir = new() }),
            .. JobObjects.VolumesOf(task).Where(one => one.Path != JobObjects.SecretDirectory),
            .. CredentialVolumes(task.Store),
        ];
        return JobObjects.BuildPod(spec, container, volumes, user) with
        {
            ServiceAccountName = settings.ServiceAccountName,
            TerminationGracePeriodSeconds = (long)ShutdownDelay.TotalSeconds + LastUploadSeconds,
            PriorityClassName = spec.Scheduling.PriorityClassName,
            Tolerations = [.. spec.Scheduling.Tolerations ?? [], FollowerObjects.LostNodeToleration],
        };
    }

    /// <summary>
    /// Mounts the store's credentials as files. The pod also keeps them as environment variables, as only those make
    /// Kubernetes report a missing Secret or key.
    /// </summary>
    static IEnumerable<(string, V1Volume)> CredentialVolumes(BackupStore store) =>
        from login in JobObjects.CredentialVariables(store)
        let source = login.ValueFrom!.SecretKeyRef!
        group new V1KeyToPath { Key = source.Key, Path = login.Name } by source.Name into files
        select (LoginDirectory, new V1Volume { Name = "login", Secret = new(files.Key, null, true, [.. files]) });

    /// <summary>Returns the backup Job's resources, with the memory limit raised if the archiver needs more.</summary>
    static V1ResourceRequirements ResourcesOf(V1ResourceRequirements? given, int shards)
    {
        var needed = MemoryPerBlock * (1 + ((shards - 1) / ShardsPerBlock));
        var memory = $"{needed >> 20}Mi";
        if (given is null || RedisConfig.MemoryLimit(given) is not { } limit || limit >= needed)
        {
            return given ?? JobObjects.Resources("100m", memory);
        }

        var limits = new SortedDictionary<string, Quantity>(given.Limits!.ToDictionary(), StringComparer.Ordinal)
        {
            ["memory"] = new(memory),
        };
        return given with { Limits = limits };
    }
}
