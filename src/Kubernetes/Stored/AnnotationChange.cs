namespace Slotwise.Kubernetes.Stored;

/// <summary>
/// A pending write or removal of one annotation on a Kubernetes object. It comes from an <see cref="Annotation{T}"/>,
/// or copies another object's annotation.
/// </summary>
public sealed record AnnotationChange
{
    internal AnnotationChange(string name, string? text)
    {
        Name = name;
        Text = text;
    }

    public string Name { get; }

    /// <summary>The annotation's new value; null removes the annotation.</summary>
    public string? Text { get; }

    /// <summary>Whether applying this change would modify the object.</summary>
    public bool Changes(IKubernetesObject? obj) => obj?.Metadata.Annotations?.GetValueOrDefault(Name) != Text;
}

/// <summary>Applies annotation changes. Of two changes to the same annotation, the later one wins.</summary>
public static class AnnotationChanges
{
    /// <summary>Builds the metadata of a merge patch.</summary>
    /// <param name="resourceVersion">Makes the patch fail on any other version of the object.</param>
    public static JsonObject Patch(IEnumerable<AnnotationChange> changes, string? resourceVersion = null)
    {
        JsonObject metadata = resourceVersion is null ? [] : new() { ["resourceVersion"] = resourceVersion };
        foreach (var change in changes.OrderBy(change => change.Name, StringComparer.Ordinal))
        {
            change.WriteTo(metadata);
        }

        return metadata;
    }

    public static V1ObjectMeta With(this V1ObjectMeta metadata, params IEnumerable<AnnotationChange> changes)
    {
        var annotations = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var change in CopyOf(metadata).Concat(changes))
        {
            if (change.Text is null)
            {
                annotations.Remove(change.Name);
            }
            else
            {
                annotations[change.Name] = change.Text;
            }
        }

        return metadata with { Annotations = annotations.Count == 0 ? null : annotations };
    }

    /// <summary>
    /// Returns changes that copy all of an object's annotations verbatim to another object, including those that only a
    /// later operator release knows.
    /// </summary>
    public static IEnumerable<AnnotationChange> CopyOf(V1ObjectMeta? metadata) =>
        metadata?.Annotations?.Select(annotation => new AnnotationChange(annotation.Key, annotation.Value)) ?? [];

    internal static void WriteTo(this AnnotationChange change, JsonNode metadata)
    {
        metadata["annotations"] ??= new JsonObject();
        metadata["annotations"]![change.Name] = change.Text;
    }
}
