using Slotwise.Entities.Validation;

namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>
/// Detects that a restore in the mode Missing may have run before. A recreated cluster has no record of earlier
/// restores, and the same manifest may then resolve to a backup of the new cluster.
/// </summary>
public static class RepeatedRestore
{
    const string NotFixed = "spec.from names neither a fixed id nor a fixed time";

    /// <summary>Labels and annotations that Helm, Argo CD and Flux put on what they apply.</summary>
    static readonly string[] ToolMarkers =
    [
        RedisClusterLabels.ManagedBy, RedisClusterLabels.Instance, "helm.sh/", "argocd.argoproj.io/",
        "toolkit.fluxcd.io/",
    ];

    /// <summary>Returns why the restore may be a repetition and needs an approval; null if it needs none.</summary>
    /// <param name="identity">The ID that separates this cluster's backups from a same-named cluster's.</param>
    public static string? FindApprovalReason(
        RedisRestore restore, RestorePreview preview, RedisCluster cluster, string identity, CompletedRestores? done) =>
        restore.Spec.From switch
        {
            _ when !RestoreSourceId.IsCreatedBy(preview.Source, identity, cluster.Metadata.CreationTimestamp!.Value) =>
                "this cluster has not made the source, and does not know what an earlier cluster has restored",
            _ when done is { IsFull: true } =>
                $"the cluster remembers only its last {CompletedRestores.Capacity} restores",
            { Time: not (null or RestoreTime.Latest) } => null,
            { Id: not (null or RestoreTime.Latest or RedisRestoreSource.BeforeLoss) } => null,
            _ when preview.HasPredecessor => $"the store knows an earlier cluster of this name, and {NotFixed}",
            _ when IsSuccessor(cluster, identity) => $"the cluster may replace an earlier one, and {NotFixed}",
            _ when IsAppliedByTool(restore.Metadata) => $"a deployment tool applies it, and {NotFixed}",
            _ when RestoreSourceId.FindTime(preview.Source) > restore.Metadata.CreationTimestamp =>
                "the source is newer than the RedisRestore",
            _ => null,
        };

    /// <summary>
    /// Whether the cluster may replace an earlier one of the same name, as it was restored, follows a source, or has
    /// inherited its backup identity. The backup store may no longer show that earlier cluster.
    /// </summary>
    static bool IsSuccessor(RedisCluster cluster, string identity) =>
        cluster.Spec is not { RestoreFrom: null, Follow: null }
        || identity != JobSecret.IdentityOf(cluster, live: null);

    static bool IsAppliedByTool(V1ObjectMeta metadata) =>
        (metadata.Labels?.Keys ?? []).Concat(metadata.Annotations?.Keys ?? [])
        .Any(key => ToolMarkers.Any(mark => key.Contains(mark, StringComparison.Ordinal)));
}
