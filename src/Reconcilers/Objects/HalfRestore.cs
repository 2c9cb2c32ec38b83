using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>Says that the keys may be half an exact restore, so that clients may not even read them.</summary>
/// <param name="Acceptance">The word with which the user takes the keys as they are.</param>
/// <param name="Choice">See <see cref="RestoreCommands.ChoiceOf"/>.</param>
/// <param name="UndoBackup">It has every write of clients; null if no backup is known to.</param>
public sealed record HalfRestore(string Acceptance, string Choice, string? UndoBackup)
{
    /// <summary>
    /// Whether a <see cref="HalfMark"/> was seen. From then on, missing marks prove nothing: servers may have lost
    /// them with their keys.
    /// </summary>
    public bool HasBegun { get; init; }

    public static HalfRestore Begin(string clusterUid, DateTimeOffset now, string choice, string? undoBackup) =>
        new($"yes-{ContentHash.Of($"{clusterUid} {now:O}")[..10]}", choice, undoBackup);

    public bool IsAcceptedBy(RedisCluster cluster) =>
        RedisClusterAnnotations.AcceptHalfRestore.Read(cluster) == Acceptance;

    public bool IsReplacedBy(RedisRestoreSpec spec) =>
        spec.Mode == RestoreMode.Exact && RestoreCommands.ChoiceOf(spec) is var choice
        && (choice == "" || choice == Choice);

    /// <param name="running">A RedisRestore that still tries.</param>
    public string DescribeWaysOut(NamespacedName cluster, string? running = null) =>
        $"To {(UndoBackup is null ? "restore a backup over it" : "go back to the keys from before")}, run "
        + (running is null ? ""
            : $"kubectl delete redisrestore.redis.slotwise.dev {running} -n {cluster.Namespace} && ")
        + $"{RestoreCommands.Exact(cluster, UndoBackup, Choice)}. To serve the keys as they are, run "
        + $"kubectl annotate rediscluster.redis.slotwise.dev {cluster.Name} -n {cluster.Namespace} --overwrite "
        + $"{RedisClusterAnnotations.AcceptHalfRestore}={Acceptance}";
}
