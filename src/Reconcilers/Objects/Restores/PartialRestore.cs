using System.Text.Json.Serialization;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Records that an <c>Exact</c> RedisRestore may be only partly applied. The keys may then be a mix of old and restored
/// ones, so clients may not even read.
/// </summary>
/// <param name="AcceptToken">The value of the accept-half-restore annotation that accepts the keys as they are.</param>
/// <param name="KeyOptions">
/// The CLI options that select the restored keys (<see cref="RestoreCommands.KeyOptionsOf"/>).
/// </param>
/// <param name="UndoBackup">
/// The backup that has all client writes from before the restore; null if none is known.
/// </param>
public sealed record PartialRestore(
    [property: JsonPropertyName("acceptance")] string AcceptToken,
    [property: JsonPropertyName("choice")] string KeyOptions,
    string? UndoBackup)
{
    /// <summary>
    /// Whether the restore may have changed keys, as when a server was seen with the function library that marks an
    /// incomplete restore. From then on, a missing marker proves nothing: servers may have lost it with their keys.
    /// </summary>
    public bool HasBegun { get; init; }

    public static PartialRestore Begin(string clusterUid, DateTimeOffset now, string keyOptions, string? undoBackup) =>
        new($"yes-{ContentHash.Of($"{clusterUid} {now:O}")[..10]}", keyOptions, undoBackup);

    public bool IsAcceptedBy(RedisCluster cluster) =>
        RedisClusterAnnotations.AcceptHalfRestore.Read(cluster) == AcceptToken;

    public bool IsReplacedBy(RedisRestoreSpec spec) =>
        spec.Mode == RestoreMode.Exact && RestoreCommands.KeyOptionsOf(spec) is var keyOptions
        && (keyOptions == "" || keyOptions == KeyOptions);

    /// <summary>Returns the commands to recover from a half-applied restore: restore, or accept the keys.</summary>
    /// <param name="running">The name of a RedisRestore that is still retrying, and must be deleted first.</param>
    public string DescribeRemedies(NamespacedName cluster, string? running = null) =>
        $"To {(UndoBackup is null ? "restore a backup over it" : "go back to the keys from before")}, run "
        + (running is null ? ""
            : $"kubectl delete redisrestore.redis.slotwise.dev {running} -n {cluster.Namespace} && ")
        + $"{RestoreCommands.Exact(cluster, UndoBackup, KeyOptions)}. To serve the keys as they are, run "
        + $"kubectl annotate rediscluster.redis.slotwise.dev {cluster.Name} -n {cluster.Namespace} --overwrite "
        + $"{RedisClusterAnnotations.AcceptHalfRestore}={AcceptToken}";
}
