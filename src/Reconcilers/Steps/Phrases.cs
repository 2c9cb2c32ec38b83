using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>The words that several steps share when they explain themselves.</summary>
static class Phrases
{
    public static ForecastAction Repairs(this IStep step) =>
        new(step, ActionKind.Repair, step.Description, "the cluster is not whole");

    public static ForecastAction Configures(this IStep step, string reason, string? text = null) =>
        new(step, ActionKind.Configure, text ?? step.Description, reason);

    public static ForecastAction Changes<T>(this IStep step, string name, string part, string reason)
        where T : class, IKubernetesObject<T> =>
        new(step, ActionKind.Change, $"change {part} of {KubernetesKind.Of<T>().Kind} {name}", reason)
        {
            Target = ProjectedObjects.KeyOf<T>(name),
        };

    public static ForecastAction Applies<T>(
        this IStep step, ClusterView view, T desired, string whyChanged = "it differs from what the spec asks for")
        where T : class, IKubernetesObject<T>
    {
        var (name, seen) = (desired.Metadata.Name!, view.Observation);
        IKubernetesObject?[] live = [.. seen.Objects.All, .. seen.Certificates.Values, seen.Gateway.Deployment];
        var isNew = live.OfType<T>().All(obj => obj.Metadata.Name != name);
        var why = ClusterMetadata.ShardOf(desired.Metadata) is { } shard && view.StatefulSet(shard) is null
            ? Shards(view)
            : isNew && desired is not V1PodDisruptionBudget ? "it is missing" : whyChanged;
        var (kind, verb) = isNew ? (ActionKind.Create, "create") : (ActionKind.Change, "change");
        return new(step, kind, $"{verb} {desired.Kind} {name}", why) { Target = ProjectedObjects.KeyOf<T>(name) };
    }

    /// <summary>Names the pods of a StatefulSet from one ordinal up to another.</summary>
    public static ForecastAction WithPods(this ForecastAction action, string words, string set, int first, int end)
    {
        string[] pods = [.. Enumerable.Range(first, end - first).Select(ordinal => $"{set}-{ordinal}")];
        return action with { Text = $"{words} pod{(pods is [_] ? "" : "s")} {string.Join(", ", pods)}", Pods = pods };
    }

    public static string Shards(ClusterView view) =>
        $"{(view.Spec.Autoscaling is null ? "spec.shards is" : "spec.autoscaling asks for")} {view.Spec.Shards}";

    /// <summary>The field by which the user keeps shards.</summary>
    public static string ShardsField(ClusterView view) =>
        view.Spec.Autoscaling is null ? "spec.shards" : "spec.autoscaling.minShards and maxShards";

    /// <summary>The field that decides how many pods the object's shard has.</summary>
    public static string ShapeOf(ClusterView view, IKubernetesObject obj) =>
        ClusterMetadata.ShardOf(obj.Metadata) >= view.Spec.Shards
            ? Shards(view)
            : $"spec.replicasPerShard is {view.Spec.ReplicasPerShard}";
}
