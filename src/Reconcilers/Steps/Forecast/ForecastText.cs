using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Shared wording with which steps describe themselves for <c>slotwise plan</c>.</summary>
static class ForecastText
{
    public static ForecastAction AsRepair(this IStep step) =>
        new(step, ActionKind.Repair, step.Description, "the cluster needs a repair");

    public static ForecastAction AsConfigure(this IStep step, string reason, string? text = null) =>
        new(step, ActionKind.Configure, text ?? step.Description, reason);

    public static ForecastAction AsChange<T>(this IStep step, string name, string part, string reason)
        where T : class, IKubernetesObject<T> =>
        new(step, ActionKind.Change, $"change {part} of {KubernetesKind.Of<T>().Kind} {name}", reason)
        {
            Target = ProjectedObjects.KeyOf<T>(name),
        };

    public static ForecastAction AsApply<T>(
        this IStep step, ClusterView view, T desired, string whyChanged = "it differs from what the spec asks for")
        where T : class, IKubernetesObject<T>
    {
        var (name, seen) = (desired.Metadata.Name!, view.Observation);
        IKubernetesObject?[] live = [.. seen.Objects.All, .. seen.Certificates.Values, seen.Gateway.Deployment];
        var isNew = live.OfType<T>().All(obj => obj.Metadata.Name != name);
        var why = ClusterMetadata.ShardOf(desired.Metadata) is { } shard && view.StatefulSet(shard) is null
            ? ShardsReason(view)
            : isNew && desired is not V1PodDisruptionBudget ? "it is missing" : whyChanged;
        var (kind, verb) = isNew ? (ActionKind.Create, "create") : (ActionKind.Change, "change");
        return new(step, kind, $"{verb} {desired.Kind} {name}", why) { Target = ProjectedObjects.KeyOf<T>(name) };
    }

    /// <summary>Adds to the action the names of a StatefulSet's pods in a range of ordinals.</summary>
    public static ForecastAction WithPods(this ForecastAction action, string verb, string set, int first, int end)
    {
        string[] pods = [.. Enumerable.Range(first, end - first).Select(ordinal => $"{set}-{ordinal}")];
        return action with { Text = $"{verb} pod{(pods is [_] ? "" : "s")} {string.Join(", ", pods)}", Pods = pods };
    }

    public static string ShardsReason(ClusterView view) =>
        $"{(view.Spec.Autoscaling is null ? "spec.shards is" : "spec.autoscaling asks for")} {view.Spec.Shards}";

    /// <summary>Returns the spec field that the user changes to keep shards from being removed.</summary>
    public static string ShardsField(ClusterView view) =>
        view.Spec.Autoscaling is null ? "spec.shards" : "spec.autoscaling.minShards and maxShards";

    /// <summary>
    /// Returns the reason that <c>slotwise plan</c> shows for a change in a shard's pod count: the deciding spec field,
    /// with its value.
    /// </summary>
    public static string SizeReasonOf(ClusterView view, IKubernetesObject obj) =>
        ClusterMetadata.ShardOf(obj.Metadata) >= view.Spec.Shards
            ? ShardsReason(view)
            : $"spec.replicasPerShard is {view.Spec.ReplicasPerShard}";
}
