using System.Text.Json;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// A StatefulSet that is being recreated for other volumes, as Kubernetes allows no change of its claim template.
/// It is saved on the ConfigMap before the old one is deleted, so that after a crash the operator can still create it,
/// with the notes of the old one. Formats up to 21 saved it on a claim.
/// </summary>
/// <param name="Set">The StatefulSet to create, with the notes and the uid of the old one.</param>
/// <param name="Holder">The object on which it is saved.</param>
public sealed record SavedStatefulSet(V1StatefulSet Set, IKubernetesObject Holder)
{
    public static readonly Annotation<V1StatefulSet> Annotation = new(
        "slotwise.dev/statefulset",
        Carrier.ConfigMap | Carrier.Claim,
        Lasts.WhileNeeded,
        new(Parse, set => JsonSerializer.Serialize(set, V1StatefulSet.JsonTypeInfo)));

    /// <summary>
    /// The annotations to restore. They are written separately, so that they do not become part of what is applied.
    /// </summary>
    public IEnumerable<NoteChange> Notes => NoteChanges.CopyOf(Set.Metadata).Where(note => IsKept(note.Name));

    /// <summary>The object to apply.</summary>
    public V1StatefulSet Desired => Set with
    {
        Metadata = (Set.Metadata with { Uid = null, Annotations = null })
            .With(NoteChanges.CopyOf(Set.Metadata).Except(Notes)),
    };

    /// <summary>The StatefulSet that is saved for a shard of this cluster; null if there is none.</summary>
    public static SavedStatefulSet? Find(ClusterObservation observation, int shard)
    {
        var name = ClusterNames.Shard(observation.Key.Name, shard);
        return All(observation).FirstOrDefault(saved => saved.Set.Metadata.Name == name);
    }

    /// <summary>All that are saved for this cluster, and not for an earlier one of the same name.</summary>
    public static IEnumerable<SavedStatefulSet> All(ClusterObservation observation) =>
        from holder in HoldersIn(observation)
        let set = Annotation.Read(holder)
        where set is not null && set.Metadata.IsControlledBy(observation.Cluster.Metadata.Uid)
        select new SavedStatefulSet(set, holder);

    /// <summary>The objects that have the annotation, whatever it says.</summary>
    public static IEnumerable<IKubernetesObject> HoldersIn(ClusterObservation observation) =>
        observation.Objects.ConfigMaps.Concat<IKubernetesObject>(observation.Objects.Claims).Where(Annotation.IsOn);

    /// <summary>The note that saves it.</summary>
    /// <param name="desired">The StatefulSet to create.</param>
    /// <param name="live">The one that exists, with its notes.</param>
    public static NoteChange NoteFor(V1StatefulSet desired, V1StatefulSet live)
    {
        var kept = NoteChanges.CopyOf(live.Metadata).Where(note => IsKept(note.Name));
        var saved = desired with { Metadata = desired.Metadata.With(kept) with { Uid = live.Metadata.Uid } };
        return Annotation.To(saved);
    }

    /// <summary>
    /// Notes about the old template do not hold for the new one, and annotations of others, such as those by which
    /// tools track their objects, are not ours to write.
    /// </summary>
    static bool IsKept(string annotation) =>
        annotation.StartsWith(ClusterMetadata.AnnotationPrefix, StringComparison.Ordinal)
        && annotation != ObjectApplier.StampAnnotation.Name
        && annotation != ShardNotes.SeenTemplate.Name;

    /// <summary>Other clients may write there as well, so text that cannot be read is ignored.</summary>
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
