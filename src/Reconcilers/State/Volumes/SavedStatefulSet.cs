using System.Text.Json;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// A StatefulSet that is being recreated for different volumes, as its PVC template is immutable. It is saved in an
/// annotation on the ConfigMap before the old one is deleted, so that the operator can still create it, with the old
/// annotations, after a crash. Formats up to 21 saved it on a PVC.
/// </summary>
/// <param name="Set">The StatefulSet to create, with the annotations and the uid of the old one.</param>
/// <param name="Holder">The ConfigMap or PVC on which it is saved.</param>
public sealed record SavedStatefulSet(V1StatefulSet Set, IKubernetesObject Holder)
{
    public static readonly Annotation<V1StatefulSet> Annotation = new(
        "slotwise.dev/statefulset",
        StoredOn.ConfigMap | StoredOn.Claim,
        Lasts.WhileNeeded,
        new(Parse, set => JsonSerializer.Serialize(set, V1StatefulSet.JsonTypeInfo)));

    /// <summary>
    /// The annotations that a recreated StatefulSet takes over from the old one. They are written separately, so that
    /// they do not become part of its server-side apply.
    /// </summary>
    public IEnumerable<AnnotationChange> KeptAnnotations =>
        AnnotationChanges.CopyOf(Set.Metadata).Where(change => IsKept(change.Name));

    /// <summary>
    /// The StatefulSet to recreate, without the old one's uid and the annotations that are patched in separately.
    /// </summary>
    public V1StatefulSet Desired => Set with
    {
        Metadata = (Set.Metadata with { Uid = null, Annotations = null })
            .With(AnnotationChanges.CopyOf(Set.Metadata).Except(KeptAnnotations)),
    };

    /// <summary>The StatefulSet that is saved for a shard of this cluster; null if there is none.</summary>
    public static SavedStatefulSet? Find(ClusterObservation observation, int shard)
    {
        var name = ClusterNames.Shard(observation.Key.Name, shard);
        return All(observation).FirstOrDefault(saved => saved.Set.Metadata.Name == name);
    }

    /// <summary>
    /// Whether a shard's StatefulSet is being recreated, and does not have its annotations back yet. Until then, a
    /// missing annotation means nothing. A rule must not remove one either, as removing and restoring could alternate
    /// forever.
    /// </summary>
    public static bool AwaitsAnnotations(ClusterView view, int shard) =>
        Find(view.Observation, shard) is { } saved
        && (view.StatefulSet(shard) is not { } live
            || (live.Metadata.Uid != saved.Set.Metadata.Uid && saved.FindMissingAnnotations(live) is not []));

    public List<AnnotationChange> FindMissingAnnotations(V1StatefulSet live) =>
    [
        .. KeptAnnotations.ExceptBy(
            AnnotationChanges.CopyOf(live.Metadata).Select(annotation => annotation.Name),
            annotation => annotation.Name),
    ];

    /// <summary>Returns the StatefulSets saved for this cluster, not for an earlier one of the same name.</summary>
    public static IEnumerable<SavedStatefulSet> All(ClusterObservation observation) =>
        from holder in HoldersIn(observation)
        let set = Annotation.Read(holder)
        where set is not null && set.Metadata.IsControlledBy(observation.Cluster.Metadata.Uid)
        select new SavedStatefulSet(set, holder);

    /// <summary>Returns the ConfigMaps and PVCs with an annotation that saves a StatefulSet, valid or not.</summary>
    public static IEnumerable<IKubernetesObject> HoldersIn(ClusterObservation observation) =>
        observation.Objects.ConfigMaps.Concat<IKubernetesObject>(observation.Objects.Claims).Where(Annotation.IsOn);

    /// <summary>
    /// Returns the annotation that saves a StatefulSet before it is deleted and recreated: the desired definition, with
    /// the live one's uid and the annotations to carry over.
    /// </summary>
    public static AnnotationChange AnnotationFor(V1StatefulSet desired, V1StatefulSet live)
    {
        var kept = AnnotationChanges.CopyOf(live.Metadata).Where(change => IsKept(change.Name));
        var saved = desired with { Metadata = desired.Metadata.With(kept) with { Uid = live.Metadata.Uid } };
        return Annotation.To(saved);
    }

    /// <summary>
    /// Whether an annotation carries over to the new StatefulSet. Ours do, except those about the old template. Those
    /// of other tools, such as tracking annotations, are not ours to write.
    /// </summary>
    static bool IsKept(string annotation) =>
        annotation.StartsWith(ClusterMetadata.AnnotationPrefix, StringComparison.Ordinal)
        && annotation != ObjectApplier.StampAnnotation.Name
        && annotation != ShardAnnotations.SeenTemplate.Name;

    /// <summary>
    /// Parses a StatefulSet saved as JSON in an annotation; null if invalid, as any API client can write it.
    /// </summary>
    static V1StatefulSet? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, V1StatefulSet.JsonTypeInfo) is { Spec: not null } set ? set : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
