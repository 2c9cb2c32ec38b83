namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations of pods and their templates whose values have no type of their own.</summary>
public static class PodNotes
{
    /// <summary>A stamp of the template's content.</summary>
    public static readonly Annotation<string> Template =
        new("slotwise.dev/template", Carrier.PodTemplate | Carrier.Pod, Lasts.WithObject, Codecs.Text);

    /// <summary>See <see cref="TemplateExtras.LeavesUserOpen"/>.</summary>
    public static readonly Annotation<bool> LeavesUserOpen =
        new("slotwise.dev/user", Carrier.PodTemplate, Lasts.WhileNeeded, Codecs.Mark("assigned"));

    /// <summary>With modules: <c>spec.image</c>, which a webhook may replace in the container.</summary>
    public static readonly Annotation<string> Image =
        new("slotwise.dev/image", Carrier.PodTemplate, Lasts.WhileNeeded, Codecs.Text);

    /// <summary>Tells the operator's exporter from a container of the same name in <c>spec.podTemplate</c>.</summary>
    public static readonly Annotation<bool> Exporter =
        new("slotwise.dev/exporter", Carrier.PodTemplate, Lasts.WhileNeeded, Codecs.Mark("true"));

    /// <summary>An exporter reads its password only when it starts, so another password needs other pods.</summary>
    public static readonly Annotation<int?> ExporterPasswords =
        new("slotwise.dev/exporter-passwords", Carrier.PodTemplate, Lasts.WhileNeeded, Codecs.Count);

    /// <summary>The user gives up the pod with its volume. The request ends with the pod.</summary>
    public static readonly Annotation<bool> Replace = new(
        "slotwise.dev/replace",
        Carrier.Pod,
        Lasts.WithObject,
        new(text => text == "true", isRequested => isRequested ? "true" : null));

    /// <summary>
    /// Names a server that lost its memory and waits for a replica that may have its keys. It gives these keys up and
    /// lets the server start empty.
    /// </summary>
    public static readonly Annotation<NodeId?> StartEmpty = new(
        "slotwise.dev/start-empty",
        Carrier.Pod,
        Lasts.WhileNeeded,
        new(text => NodeId.TryParse(text, out var id) ? id : null, id => $"{id}"));

    public static string ReplaceCommand(V1Pod pod) =>
        $"kubectl annotate pod {pod.Metadata.Name} -n {pod.Metadata.NamespaceProperty} {Replace}=true";
}
