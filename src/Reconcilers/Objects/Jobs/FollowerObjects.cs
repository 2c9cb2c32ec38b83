using System.Text.Json;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The task that is passed to a follower's pod.</summary>
public sealed record FollowTask(string Namespace, string Cluster, string Run, RedisClusterFollow Follow)
{
    /// <summary>
    /// Returns the Secret key of the follower's instructions. It differs for each task, so that the pod of an earlier
    /// task finds none, and idles.
    /// </summary>
    public string OrdersKey() => $"orders-{ContentHash.Of($"{Run} {Follow.SourceName}")}.json";
}

/// <summary>
/// Builds the follower's Deployment and Secret. Only its pod, never the operator, reaches the source.
/// </summary>
public static class FollowerObjects
{
    public const string PasswordFile = "/etc/slotwise/login/password";
    public const string SentinelPasswordFile = "/etc/slotwise/sentinel/password";
    public const string CertificateDirectory = "/etc/slotwise/certificate";
    public const string BindingDirectory = "/etc/slotwise/binding";

    const string Application = "redis-follower";

    /// <summary>Replaces a pod on an unreachable node after 30 s, instead of the default five minutes.</summary>
    internal static V1Toleration LostNodeToleration { get; } = new()
    {
        Key = "node.kubernetes.io/unreachable",
        OperatorProperty = "Exists",
        Effect = "NoExecute",
        TolerationSeconds = 30,
    };

    public static string NameOf(string cluster) => $"{cluster}-slotwise-follower";

    public static string SelectorOf(string cluster) =>
        $"{RedisClusterLabels.Follower}={cluster},{RedisClusterLabels.Name}={Application}";

    public static V1Secret BuildSecret(
        RedisCluster cluster, FollowTask task, FollowOrders orders, JobServers servers, string password) => new()
        {
            Metadata = ClusterMetadata.Owned(cluster, NameOf(task.Cluster)),
            Type = "Opaque",
            Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
            {
                [Credentials.FollowerUser] = Encoding.UTF8.GetBytes(password),
                [JobSecret.ServersKey] = JsonSerializer.SerializeToUtf8Bytes(servers, JobJson.Default.JobServers),
                [task.OrdersKey()] = JsonSerializer.SerializeToUtf8Bytes(orders, FollowJson.Default.FollowOrders),
            },
        };

    /// <summary>
    /// Builds the follower's Deployment. To minimize the gap in replication, a new pod starts beside the old one, and
    /// then locks the old one out of the cluster.
    /// </summary>
    public static V1Deployment BuildDeployment(RedisCluster cluster, FollowTask task, string image)
    {
        var selector = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [RedisClusterLabels.Follower] = task.Cluster,
            [RedisClusterLabels.Name] = Application,
        };
        return new V1Deployment
        {
            Metadata = ClusterMetadata.Owned(cluster, NameOf(task.Cluster)),
            Spec = new V1DeploymentSpec
            {
                Replicas = 1,
                RevisionHistoryLimit = 1,
                Selector = new V1LabelSelector { MatchLabels = selector },
                Template = BuildPod(cluster, task, image, Application, ["run"]),
            },
        };
    }

    /// <summary>Builds the follower's pod. CLI commands use it too, to reach the source in the same way.</summary>
    public static V1PodTemplateSpec BuildPod(
        RedisCluster cluster, FollowTask task, string image, string application, string[] arguments)
    {
        var given = task.Follow.PodLabels?.ToDictionary() ?? [];
        var labels = new SortedDictionary<string, string>(given, StringComparer.Ordinal)
        {
            [RedisClusterLabels.Follower] = task.Cluster,
            [RedisClusterLabels.Follows] =
                task.Follow.Cluster ?? given.GetValueOrDefault(RedisClusterLabels.Follows, ""),
            [RedisClusterLabels.Name] = application,
            [RedisClusterLabels.ManagedBy] = RedisClusterLabels.ManagedByValue,
        };
        labels.Remove(RedisClusterLabels.Cluster);
        var container = new V1Container
        {
            Name = JobObjects.Container,
            Image = image,
            Args = ["follower", .. arguments],
            Env = [JobObjects.EnvVar(JobTask.Variable, JsonSerializer.Serialize(task, JobJson.Default.FollowTask))],
            Resources = task.Follow.Resources ?? JobObjects.Resources("250m", "256Mi"),
        };
        var pod = JobObjects.BuildPod(cluster.Spec, container, [.. VolumesOf(task)], user: null) with
        {
            PriorityClassName = cluster.Spec.Scheduling.PriorityClassName,
            Tolerations = [.. cluster.Spec.Scheduling.Tolerations ?? [], LostNodeToleration],
        };
        return PodOverrides.Apply(cluster.Spec, task.Follow, labels, pod);
    }

    static IEnumerable<(string Path, V1Volume Volume)> VolumesOf(FollowTask task)
    {
        var (follow, tls) = (task.Follow, task.Follow.Tls);
        (string Path, string? Secret, string? Key)[] files =
        [
            (JobObjects.SecretDirectory, NameOf(task.Cluster), null),
            (PasswordFile, follow.PasswordSecret?.Name, follow.PasswordSecret?.Key),
            (SentinelPasswordFile, follow.Sentinel?.PasswordSecret?.Name, follow.Sentinel?.PasswordSecret?.Key),
            (JobObjects.RootsFile, tls?.CaSecret?.Name, tls?.CaSecret?.Key),
            (CertificateDirectory, tls?.CertificateSecret?.Name, null),
            (BindingDirectory, follow.Cluster is { } source ? ClusterNames.BindingSecret(source) : null, null),
        ];
        yield return ("/tmp", new() { Name = "spool", EmptyDir = new() });
        foreach (var (path, secret, key) in files.Where(file => file.Secret is not null))
        {
            yield return key is null
                ? (path, new() { Name = Path.GetFileName(path), Secret = new(secret, null, true) })
                : JobObjects.SecretFileVolume(path, secret!, key);
        }
    }
}
