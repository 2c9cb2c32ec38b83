namespace Slotwise.Kubernetes.Stored;

/// <summary>Sets or removes an annotation. It comes from an <see cref="Annotation{T}"/>, or is a copy.</summary>
public sealed record NoteChange
{
    internal NoteChange(string name, string? text)
    {
        Name = name;
        Text = text;
    }

    public string Name { get; }

    /// <summary>Null removes the annotation.</summary>
    public string? Text { get; }

    /// <summary>Whether applying this change would modify the object.</summary>
    public bool Changes(IKubernetesObject? obj) => obj?.Metadata.Annotations?.GetValueOrDefault(Name) != Text;
}

/// <summary>Applies annotation changes. Of two changes to the same annotation, the later one wins.</summary>
public static class NoteChanges
{
    /// <summary>Builds the metadata of a merge patch.</summary>
    /// <param name="resourceVersion">Makes the patch fail on any other version of the object.</param>
    public static JsonObject Patch(IEnumerable<NoteChange> changes, string? resourceVersion = null)
    {
        JsonObject metadata = resourceVersion is null ? [] : new() { ["resourceVersion"] = resourceVersion };
        foreach (var change in changes.OrderBy(change => change.Name, StringComparer.Ordinal))
        {
            change.WriteTo(metadata);
        }

        return metadata;
    }

    public static V1ObjectMeta With(this V1ObjectMeta metadata, params IEnumerable<NoteChange> changes)
    {
        var notes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var change in CopyOf(metadata).Concat(changes))
        {
            if (change.Text is null)
            {
                notes.Remove(change.Name);
            }
            else
            {
                notes[change.Name] = change.Text;
            }
        }

        return metadata with { Annotations = notes.Count == 0 ? null : notes };
    }

    /// <summary>Copies all annotations verbatim, so that those of a later release survive too.</summary>
    public static IEnumerable<NoteChange> CopyOf(V1ObjectMeta? metadata) =>
        metadata?.Annotations?.Select(note => new NoteChange(note.Key, note.Value)) ?? [];

    internal static void WriteTo(this NoteChange change, JsonNode metadata)
    {
        metadata["annotations"] ??= new JsonObject();
        metadata["annotations"]![change.Name] = change.Text;
    }
}
