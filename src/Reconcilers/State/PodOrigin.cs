namespace Slotwise.Reconcilers.State;

/// <summary>For which RedisCluster a pod or a pod template was made, as its server's variables tell.</summary>
/// <param name="ClusterUid">The uid by which its scripts and the operator recognize the servers of the cluster.</param>
/// <param name="IsFromHere">False for a copy from another namespace, which still has the names of the original.</param>
public sealed record PodOrigin(string ClusterUid, bool IsFromHere)
{
    const string UidVariable = "CLUSTER_UID";
    const string HostVariable = "STABLE_HOST";

    /// <summary>Whether the origin is read from this variable.</summary>
    public static bool Needs(V1EnvVar variable) => variable.Name is UidVariable or HostVariable;

    /// <summary>Null for a pod that the operator did not make.</summary>
    public static PodOrigin? Of(V1PodSpec? pod, NamespacedName cluster)
    {
        var variables = pod?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer)?.Env;
        return Read(UidVariable) is { } uid && Read(HostVariable) is { } host
            ? new(uid, host.EndsWith(ClusterNames.StableHost(cluster, pod: ""), StringComparison.Ordinal))
            : null;

        string? Read(string name) => variables?.FirstOrDefault(variable => variable.Name == name)?.Value;
    }

    /// <summary>
    /// The uid under which the servers of a cluster run. A resource that is restored, or applied again over its
    /// orphans, has a new uid. Its pods keep the former one, and so must all later pods: servers of two uids would
    /// neither wait for each other's keys nor hand over to each other.
    /// </summary>
    /// <remarks>
    /// The oldest pod decides, so that nothing which is restored into a running cluster can displace its servers. A
    /// copy from another namespace does not count, as the original may still run (law 6).
    /// </remarks>
    public static string FindServersUid(
        RedisCluster cluster, IReadOnlyList<V1StatefulSet> sets, IReadOnlyList<V1Pod> pods)
    {
        var (key, uid) = (NamespacedName.Of(cluster), cluster.Metadata.Uid!);
        var living = pods.Where(pod => pod.Metadata.DeletionTimestamp is null).Select(pod => (pod.Metadata, pod.Spec));
        var templates = sets
            .Where(set => set.Metadata.IsControlledBy(uid) || set.Metadata.IsOrphanOf(key.Name))
            .Select(set => (set.Metadata, set.Spec?.Template.Spec));
        return FindOldest(living) ?? FindOldest(templates) ?? uid;

        string? FindOldest(IEnumerable<(V1ObjectMeta Metadata, V1PodSpec? Spec)> candidates) => (
            from candidate in candidates
            let origin = Of(candidate.Spec, key)
            where origin is { IsFromHere: true }
            orderby candidate.Metadata.CreationTimestamp, origin.ClusterUid != uid
            select origin.ClusterUid).FirstOrDefault();
    }
}
