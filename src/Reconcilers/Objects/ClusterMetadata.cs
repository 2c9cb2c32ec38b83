namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations, labels and owner references of a cluster's objects.</summary>
/// <remarks>
/// Notes of the operator stand on the StatefulSet of the shard that they are about, and not in one record of the
/// cluster. So a note and the number of pods change in one write, and steps of several shards never write to the same
/// object at once.
/// </remarks>
public static class ClusterMetadata
{
    /// <summary>All annotations of the operator begin with it.</summary>
    public const string AnnotationPrefix = "slotwise.dev/";

    /// <summary>
    /// On the StatefulSet of a shard once the cluster was seen whole. A slot without an owner is lost from then on;
    /// before, it was just not assigned yet.
    /// </summary>
    public const string FormedAnnotation = "slotwise.dev/formed";

    /// <summary>
    /// On the StatefulSet of the first shard while slots are being moved: the reason, and since when
    /// (<c>ScalingOut TIME</c>).
    /// </summary>
    public const string OperationAnnotation = "slotwise.dev/operation";

    /// <summary>Beside it: how much is to move, and for how many shards (<c>SLOTS KEYS BYTES SHARDS</c>).</summary>
    public const string MovingAnnotation = "slotwise.dev/moving";

    /// <summary>
    /// On the StatefulSet of the first shard: what moved last, and in what time (<c>SLOTS KEYS BYTES MILLISECONDS</c>).
    /// </summary>
    public const string MovePaceAnnotation = "slotwise.dev/move-pace";

    /// <summary>
    /// On the StatefulSet of a shard that is to be drained and removed. No slot leaves it for that before this is
    /// written.
    /// </summary>
    public const string DrainingAnnotation = "slotwise.dev/draining";

    /// <summary>On the StatefulSet of a shard that is to be removed: since when it has been seen empty.</summary>
    public const string EmptiedAnnotation = "slotwise.dev/emptied";

    /// <summary>
    /// On the StatefulSet of an emptied shard: the ids of its nodes, separated by commas. All other nodes forget them
    /// before it is deleted.
    /// </summary>
    public const string RetiredNodesAnnotation = "slotwise.dev/retired-nodes";

    /// <summary>
    /// On the StatefulSet of a shard that was scaled to fewer replicas: claims from this ordinal on are to be deleted.
    /// </summary>
    public const string RetiredClaimsAnnotation = "slotwise.dev/retired-claims";

    /// <summary>
    /// On the StatefulSet of a shard whose servers failed to migrate slots on their own: which job, how many failed,
    /// and when to try again (<c>FAILURES JOB TIME</c>).
    /// </summary>
    public const string MoveRetryAnnotation = "slotwise.dev/move-retry";

    /// <summary>
    /// On the StatefulSet of a shard: its failovers of the last four minutes, separated by commas
    /// (<c>NEW-MASTER OLD-MASTER TIME</c>). Those that the operator asks for are written before it asks, others when it
    /// first sees them.
    /// </summary>
    public const string FailoverAnnotation = "slotwise.dev/failover";

    /// <summary>On the StatefulSet of a shard: whether its master is fenced (<c>MASTER [PROOF]</c>).</summary>
    public const string FenceAnnotation = "slotwise.dev/fence";

    /// <summary>
    /// On the StatefulSet of a shard: the pods and hosts in which its nodes ran when they last answered, and which one
    /// was the master, separated by commas (<c>POD POD-UID HOST NODE-ID</c> and marks, see <c>MemberNote</c>). Written
    /// only when one of these changes.
    /// </summary>
    public const string MembersAnnotation = "slotwise.dev/members";

    /// <summary>
    /// On the StatefulSet of a shard with a key so large that the servers block while it moves. For that time
    /// cluster-node-timeout is raised on all nodes. The annotation holds the value to go back to, in milliseconds, and
    /// since when it is raised (<c>15000 since TIME</c>).
    /// </summary>
    public const string RaisedTimeoutAnnotation = "slotwise.dev/raised-timeout";

    /// <summary>
    /// On a pod whose server lost its memory and waits for a replica that may have its keys: the node id of that
    /// server. It gives these keys up and lets the server start empty.
    /// </summary>
    public const string StartEmptyAnnotation = "slotwise.dev/start-empty";

    /// <summary>On a pod: a hash of its files for TLS. A new value has its kubelet update them at once.</summary>
    public const string FilesAnnotation = "slotwise.dev/files";

    /// <summary>On a pod whose server does not start: its restarts, and a hash of its files at that time.</summary>
    public const string FailedWithAnnotation = "slotwise.dev/failed-with";

    /// <summary>On a pod: which credentials its kubelet was asked to bring, and when (<c>STAMP TIME</c>).</summary>
    public const string CredentialsAnnotation = "slotwise.dev/credentials";

    /// <summary>On the ConfigMap: what the servers said about directives.</summary>
    public const string DirectivesAnnotation = "slotwise.dev/directives";

    /// <summary>On the ConfigMap: whether a client needed the hostnames of an earlier release (yes or no).</summary>
    public const string HostnamesAnnotation = "slotwise.dev/hostnames";

    /// <summary>On the ConfigMap: the hash of each set of scripts, and which sets are untried.</summary>
    public const string ScriptsAnnotation = "slotwise.dev/scripts";

    /// <summary>On the ConfigMap: which new values are being tried, have passed, or have done harm (JSON).</summary>
    public const string TrialsAnnotation = "slotwise.dev/trials";

    /// <summary>On the Secret with the credentials: how servers report the rules of users.</summary>
    public const string UserRulesAnnotation = "slotwise.dev/user-rules";

    /// <summary>On the Secret with the credentials: how far the last search for keys of modules has come.</summary>
    public const string ModuleSearchAnnotation = "slotwise.dev/module-search";

    /// <summary>On a pod template and every pod made from it: a stamp of its content.</summary>
    public const string TemplateAnnotation = "slotwise.dev/template";

    /// <summary>On the StatefulSet of a shard, for people: why its pod template was last changed.</summary>
    public const string UpdateAnnotation = "slotwise.dev/update";

    /// <summary>
    /// On the StatefulSet of a shard: the stamp of its pod template, and a hash of what the API server made of that
    /// (<c>STAMP HASH</c>).
    /// </summary>
    public const string SeenTemplateAnnotation = "slotwise.dev/seen-template";

    /// <summary>
    /// On the StatefulSet of a shard whose pods the first release made: their stamp, and the stamp of their template
    /// today (<c>FORMER TODAY</c>).
    /// </summary>
    public const string FormerStampAnnotation = "slotwise.dev/former-stamp";

    /// <summary>
    /// On the StatefulSet of the first shard while masters share hosts or zones: a hash of who the masters are, and
    /// since when (<c>HASH TIME</c>).
    /// </summary>
    public const string RespreadAnnotation = "slotwise.dev/respread";

    /// <summary>On the StatefulSet of a shard: since when the API server refuses a pod that the shard lacks.</summary>
    public const string PodRefusedAnnotation = "slotwise.dev/pod-refused";

    /// <summary>On a RedisBackup: its <see cref="JobReport"/>.</summary>
    public const string ResultAnnotation = "slotwise.dev/result";

    /// <summary>On a Job: what it was made from. A correction starts another Job.</summary>
    public const string MadeFromAnnotation = "slotwise.dev/made-from";

    /// <summary>On the Job of a backup that also deletes old backups: a hash of what it spares.</summary>
    public const string DeletesAnnotation = "slotwise.dev/deletes";

    /// <summary>On a claim that may hold half a restore. A later cluster on that claim starts closed.</summary>
    public const string RestoringAnnotation = "slotwise.dev/restoring";

    /// <summary>On a claim: why its keys must not be written to, also under a later cluster.</summary>
    public const string WritesAnnotation = "slotwise.dev/writes";

    /// <summary>On the Secret with the credentials: when keys were last lost.</summary>
    public const string KeysLostAnnotation = "slotwise.dev/keys-lost";

    /// <summary>On pods whose servers serve, while the Service of clients cannot go by the readiness of pods.</summary>
    public const string ServingLabel = "slotwise.dev/serving";

    /// <summary>The labels that select every pod of the cluster.</summary>
    public static SortedDictionary<string, string> Selector(RedisCluster cluster) => new(StringComparer.Ordinal)
    {
        [RedisClusterLabels.Cluster] = cluster.Metadata.Name!,
    };

    /// <summary>The labels that select every pod of a shard.</summary>
    public static SortedDictionary<string, string> ShardSelector(RedisCluster cluster, int shard)
    {
        var labels = Selector(cluster);
        labels[RedisClusterLabels.Shard] = shard.ToString(CultureInfo.InvariantCulture);
        return labels;
    }

    public static SortedDictionary<string, string> Labels(RedisCluster cluster, int? shard = null)
    {
        var labels = shard is { } index ? ShardSelector(cluster, index) : Selector(cluster);
        labels[RedisClusterLabels.Name] = RedisClusterLabels.NameValue;
        labels[RedisClusterLabels.Instance] = cluster.Metadata.Name!;
        labels[RedisClusterLabels.ManagedBy] = RedisClusterLabels.ManagedByValue;
        return labels;
    }

    /// <summary>
    /// The labels of objects that outlive the cluster. They lack <see cref="RedisClusterLabels.Instance"/>: Argo CD
    /// recognizes its own objects by that label, and would delete those that have no owner.
    /// </summary>
    public static SortedDictionary<string, string> KeptLabels(RedisCluster cluster, int shard)
    {
        var labels = Labels(cluster, shard);
        labels.Remove(RedisClusterLabels.Instance);
        return labels;
    }

    /// <summary>Metadata of an object that is deleted with the cluster.</summary>
    public static V1ObjectMeta Owned(RedisCluster cluster, string name, int? shard = null) => new()
    {
        Name = name,
        NamespaceProperty = cluster.Metadata.NamespaceProperty,
        Labels = Labels(cluster, shard),
        OwnerReferences = [Owner(cluster) with { Controller = true }],
    };

    /// <summary>
    /// Has an object deleted with the cluster. The cluster is not its controller, so this also fits objects that a
    /// StatefulSet made.
    /// </summary>
    public static V1OwnerReference Owner(RedisCluster cluster) => new()
    {
        ApiVersion = cluster.ApiVersion,
        Kind = cluster.Kind,
        Name = cluster.Metadata.Name!,
        Uid = cluster.Metadata.Uid!,
        BlockOwnerDeletion = true,
    };

    /// <summary>The index of the shard that an object belongs to; null for an object of no shard.</summary>
    public static int? ShardOf(V1ObjectMeta metadata) =>
        metadata.Labels is { } labels
        && labels.TryGetValue(RedisClusterLabels.Shard, out var text)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            ? shard
            : null;

    /// <summary>Whether the object is deleted with this very cluster.</summary>
    public static bool IsOwnedBy(this V1ObjectMeta metadata, string? clusterUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Uid == clusterUid) == true;

    /// <summary>
    /// Whether the object is controlled by this very cluster, not by an earlier one of the same name.
    /// </summary>
    public static bool IsControlledBy(this V1ObjectMeta metadata, string? ownerUid) =>
        metadata.OwnerReferences?.Any(owner => owner.Controller == true && owner.Uid == ownerUid) == true;
}
