namespace Slotwise.Reconcilers.Objects;

/// <summary>Who may connect to the servers, and how many of them may be evicted.</summary>
public static class Policies
{
    /// <summary>
    /// Admits only the cluster's own pods to the gossip port: gossip accepts any node that greets it, and two clusters
    /// would merge (redis #6174). The ports for clients, of the gate and of the exporter are open to all. They have to
    /// be listed, because a policy closes every port that it does not name, and the operator does not know from where
    /// it connects itself.
    /// </summary>
    public static V1NetworkPolicy BuildNetworkPolicy(RedisCluster cluster)
    {
        var members = new V1LabelSelector { MatchLabels = ClusterMetadata.Selector(cluster) };
        V1NetworkPolicyPort[] exporter = cluster.Spec.Metrics is { Enabled: true } metrics ? [Port(metrics.Port)] : [];
        return new V1NetworkPolicy
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.NetworkPolicy(cluster.Metadata.Name!)),
            Spec = new V1NetworkPolicySpec
            {
                PodSelector = members,
                PolicyTypes = ["Ingress"],
                Ingress =
                [
                    new V1NetworkPolicyIngressRule
                    {
                        Ports = [Port(ClusterPorts.Data), Port(ClusterPorts.Gate), Port(ClusterPorts.Tls), .. exporter],
                    },
                    new V1NetworkPolicyIngressRule
                    {
                        FromProperty = [new V1NetworkPolicyPeer { PodSelector = members }],
                        Ports = [Port(ClusterPorts.Bus(NamespacedName.Of(cluster)))],
                    },
                ],
            },
        };
    }

    /// <summary>
    /// Allows the eviction of one pod of a shard at a time, so that a drain of hosts leaves every shard a copy. There
    /// is none for shards without replicas, where it would only block the drain for ever.
    /// </summary>
    public static V1PodDisruptionBudget? BuildDisruptionBudget(RedisCluster cluster, int shard) =>
        cluster.Spec.ReplicasPerShard == 0 ? null : new V1PodDisruptionBudget
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.Shard(cluster.Metadata.Name!, shard), shard),
            Spec = new V1PodDisruptionBudgetSpec
            {
                MaxUnavailable = 1,
                Selector = new V1LabelSelector { MatchLabels = ClusterMetadata.ShardSelector(cluster, shard) },
            },
        };

    static V1NetworkPolicyPort Port(int port) => new() { Port = port, Protocol = "TCP" };
}
