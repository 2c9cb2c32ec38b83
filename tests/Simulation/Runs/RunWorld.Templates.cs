using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Runs;

/// <summary>What pods are made from, and what those that there are were made from.</summary>
public sealed partial class RunWorld
{
    /// <summary>The stamp of the template that a StatefulSet is to get; null where the write says nothing of it.</summary>
    public static string? TemplateOf(ObjectWrite write) =>
        write.Kind == "StatefulSet" && write.Body?["spec"] is JsonObject spec ? spec["template"]?["metadata"]?["annotations"]?[PodAnnotations.TemplateStamp.Name]?.GetValue<string>() : null;

    /// <summary>The StatefulSet of a shard, by its uid, and the stamp of its template; null if there is none.</summary>
    public (string Uid, string? Stamp)? TemplateOf(int shard) =>
        Kubernetes.Caches.StatefulSets.Get(new NamespacedName(Key.Namespace, ClusterNames.Shard(Key.Name, shard))) is { Metadata.DeletionTimestamp: null } set ? (set.Metadata.Uid!, PodTemplates.StampOf(set.Spec!.Template.Metadata)) : null;

    /// <summary>Whether every pod that the resource asks for in a shard is there and ready.</summary>
    public bool IsReady(int shard) => WantedPods(shard).All(pod => pod is not null && IsReady(pod));

    /// <summary>Whether every pod that the resource asks for in a shard was made from a template.</summary>
    public bool IsMadeFrom(int shard, string? stamp) => WantedPods(shard).All(pod => pod is not null && PodTemplates.StampOf(pod.Metadata) == stamp);

    IEnumerable<V1Pod?> WantedPods(int shard) =>
        Enumerable.Range(0, Cluster?.Spec.ServersPerShard ?? 0).Select(ordinal => PodOf(ClusterNames.Pod(Key.Name, shard, ordinal)));
}
