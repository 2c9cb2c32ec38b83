using System.Text.Json;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Detects manual edits of a StatefulSet's pod template, by an annotation with the hash of the admitted template.
/// Webhooks mutate templates (another registry, rounded resources), so the live one may never equal what was applied.
/// Only a difference from the recorded hash is a manual edit, and is reverted.
/// </summary>
public static class TemplateDrift
{
    /// <summary>Returns the annotation with a hash of a StatefulSet's pod template, to detect manual edits.</summary>
    public static AnnotationChange AnnotationFor(V1StatefulSet set) =>
        ShardAnnotations.SeenTemplate.To((StampOf(set) ?? "", HashOf(set)));

    /// <summary>
    /// Whether the hash by which manual edits are detected has yet to be recorded for the StatefulSet's current pod
    /// template.
    /// </summary>
    public static bool IsUnrecorded(V1StatefulSet set) => StampOf(set) is { } stamp && Read(set)?.Stamp != stamp;

    /// <summary>Whether the template was changed by hand since it was applied.</summary>
    public static bool WasEdited(ClusterView view, V1StatefulSet set) => view.Cache.GetOrCompute(
        $"{nameof(TemplateDrift)} {set.Metadata.Name}",
        (set.Metadata.Uid, set.Metadata.ResourceVersion),
        () => Read(set) is var (stamp, hash) && stamp == StampOf(set) && hash != HashOf(set));

    static (string Stamp, string Hash)? Read(V1StatefulSet set) => ShardAnnotations.SeenTemplate.Read(set);

    static string? StampOf(V1StatefulSet set) => PodTemplates.StampOf(set.Spec?.Template.Metadata);

    /// <summary>Hashes the template fields that the API models know, as the caches keep no others.</summary>
    static string HashOf(V1StatefulSet set)
    {
        var known = set.Spec!.Template with { RawJson = null };
        return ContentHash.Of(JsonSerializer.SerializeToNode(known, KubernetesJson.Default.V1PodTemplateSpec)!);
    }
}
