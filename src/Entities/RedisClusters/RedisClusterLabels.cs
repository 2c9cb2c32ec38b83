namespace Slotwise.Entities;

/// <summary>The labels that identify a RedisCluster's objects, and the operator's field manager.</summary>
public static class RedisClusterLabels
{
    /// <summary>The API group of the custom resource.</summary>
    public const string Group = "redis.slotwise.dev";

    /// <summary>The field manager of everything that the operator applies.</summary>
    public const string FieldManager = "slotwise";

    /// <summary>On every object of a cluster: the cluster's name. Objects without it are never cached.</summary>
    public const string Cluster = "slotwise.dev/cluster";

    /// <summary>On every object of a shard: its index, from 0.</summary>
    public const string Shard = "slotwise.dev/shard";

    /// <summary>
    /// On the objects of spec.access: the cluster's name. Gateway pods have it instead of <see cref="Cluster"/>.
    /// </summary>
    public const string Gateway = "slotwise.dev/gateway";

    /// <summary>On Jobs and their pods, instead of <see cref="Cluster"/>: the cluster's name.</summary>
    public const string Job = "slotwise.dev/job";

    /// <summary>With <see cref="Job"/>, on a pod that gives <c>slotwise backup</c> access to a store.</summary>
    public const string Relay = "slotwise.dev/relay";

    /// <summary>On the binding Secret of a user of <c>spec.users</c>: that user's name.</summary>
    public const string User = "slotwise.dev/user";
    /// <summary>With <see cref="Job"/>, on the pods of spec.backup.continuous: the cluster's name.</summary>
    public const string Archiver = "slotwise.dev/archiver";

    /// <summary>On pods that share a node because of a PVC with backups: a hash of the PVC's name.</summary>
    public const string Store = "slotwise.dev/store";

    /// <summary>On the pods of spec.follow, instead of <see cref="Cluster"/>: the cluster's name.</summary>
    public const string Follower = "slotwise.dev/follower";

    /// <summary>On follower pods: the source RedisCluster, whose network policy admits them.</summary>
    public const string Follows = "slotwise.dev/follows";

    /// <summary>On each RedisBackup that a schedule has made: the cluster's name.</summary>
    public const string Scheduled = "slotwise.dev/scheduled";

    /// <summary>On the RedisBackup that follows a restore in the mode Exact: the cluster's name.</summary>
    public const string AfterRestore = "slotwise.dev/after-restore";

    /// <summary>Recommended label; always <see cref="NameValue"/>.</summary>
    public const string Name = "app.kubernetes.io/name";

    public const string NameValue = "redis-cluster";

    /// <summary>Recommended label; the cluster's name.</summary>
    public const string Instance = "app.kubernetes.io/instance";

    /// <summary>Recommended label; always <see cref="ManagedByValue"/>.</summary>
    public const string ManagedBy = "app.kubernetes.io/managed-by";

    public const string ManagedByValue = "slotwise";

    /// <summary>Set by the StatefulSet controller since Kubernetes 1.28: the pod's ordinal.</summary>
    public const string PodIndex = "apps.kubernetes.io/pod-index";

    /// <summary>
    /// The value of <c>status.selector</c>. It selects exactly one pod per shard, because a HorizontalPodAutoscaler
    /// computes the number of shards from the usage of the selected pods.
    /// </summary>
    public static string ScaleSelector(string clusterName) => $"{Cluster}={clusterName},{PodIndex}=0";
}
