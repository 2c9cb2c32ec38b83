using Slotwise.Entities.Validation;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Whether a restore in the mode Missing may have run before. A recreated cluster has no record of that, and the same
/// manifest may then lead to a backup of the new cluster.
/// </summary>
public static class RepeatedRestore
{
    /// <summary>Labels and annotations that Helm, Argo CD and Flux put on what they apply.</summary>
    static readonly string[] ToolMarks =
    [
        RedisClusterLabels.ManagedBy, RedisClusterLabels.Instance, "helm.sh/", "argocd.argoproj.io/",
        "toolkit.fluxcd.io/",
    ];

    /// <summary>Why it needs an approval; null if it needs none.</summary>
    /// <param name="source">The id that its spec has led to.</param>
    /// <param name="isOwn">Whether this very cluster has made the source.</param>
    public static string? FindDoubt(RedisRestore restore, string source, bool isOwn, DoneRestores? done) =>
        restore.Spec.From switch
        {
            _ when !isOwn =>
                "this cluster has not made the source, and does not know what an earlier cluster has restored",
            _ when done is { IsFull: true } => $"the cluster remembers only its last {DoneRestores.Most} restores",
            { Time: not (null or RestoreTime.Latest) } => null,
            { Id: not (null or RestoreTime.Latest or RedisRestoreSource.BeforeLoss) } => null,
            _ when IsAppliedByTool(restore.Metadata) =>
                "a deployment tool applies it, and spec.from names neither a fixed id nor a fixed time",
            _ when SourceOwner.FindTime(source) > restore.Metadata.CreationTimestamp =>
                "the source is newer than the RedisRestore",
            _ => null,
        };

    static bool IsAppliedByTool(V1ObjectMeta metadata) =>
        (metadata.Labels?.Keys ?? []).Concat(metadata.Annotations?.Keys ?? [])
        .Any(key => ToolMarks.Any(mark => key.Contains(mark, StringComparison.Ordinal)));
}
