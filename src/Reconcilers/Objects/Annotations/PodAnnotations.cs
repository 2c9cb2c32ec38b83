namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations of pods and their templates whose values have no type of their own.</summary>
public static class PodAnnotations
{
    /// <summary>The template's stamp: a hash of its content, which shows whether a pod is up to date.</summary>
    public static readonly Annotation<string> TemplateStamp =
        new("slotwise.dev/template", StoredOn.PodTemplate | StoredOn.Pod, Lasts.WithObject, Codecs.Text);

    /// <summary>The <see cref="PodTemplates.Format"/> of a pod or template; absent before format 26.</summary>
    public static readonly Annotation<int?> Format =
        new("slotwise.dev/format", StoredOn.PodTemplate | StoredOn.Pod, Lasts.WithObject, Codecs.Count);

    /// <summary>Marks a template without runAsUser, as the platform (OpenShift) assigns the user ID.</summary>
    public static readonly Annotation<bool> OmitsRunAsUser =
        new("slotwise.dev/user", StoredOn.PodTemplate, Lasts.WhileNeeded, Codecs.Flag("assigned"));

    /// <summary>
    /// The value of <c>spec.image</c>, recorded on pod templates that load modules, as an admission webhook may rewrite
    /// the container's image.
    /// </summary>
    public static readonly Annotation<string> Image =
        new("slotwise.dev/image", StoredOn.PodTemplate, Lasts.WhileNeeded, Codecs.Text);

    /// <summary>Distinguishes the operator's exporter from a same-named container in <c>spec.podTemplate</c>.</summary>
    public static readonly Annotation<bool> Exporter =
        new("slotwise.dev/exporter", StoredOn.PodTemplate, Lasts.WhileNeeded, Codecs.Flag("true"));

    /// <summary>
    /// Counts rotations of the exporter's password, which is read only at startup and needs new pods.
    /// </summary>
    public static readonly Annotation<int?> ExporterRotations =
        new("slotwise.dev/exporter-passwords", StoredOn.PodTemplate, Lasts.WhileNeeded, Codecs.Count);

    /// <summary>Since when an updated pod has been running but stuck unready, while its old master is fine.</summary>
    public static readonly Annotation<DateTimeOffset?> UnreadySince =
        new("slotwise.dev/unready-since", StoredOn.Pod, Lasts.WhileNeeded, Codecs.RoundedTime);

    /// <summary>The user's request to delete the pod and its volume. The request disappears with the pod.</summary>
    public static readonly Annotation<bool> Replace = new(
        "slotwise.dev/replace",
        StoredOn.Pod,
        Lasts.WithObject,
        new(text => text == "true", isRequested => isRequested ? "true" : null));

    /// <summary>
    /// The node ID of a server that lost its data and waits for a replica that may have its keys. Setting it abandons
    /// those keys, and lets the server start empty.
    /// </summary>
    public static readonly Annotation<NodeId?> StartEmpty = new(
        "slotwise.dev/start-empty",
        StoredOn.Pod,
        Lasts.WhileNeeded,
        new(text => NodeId.TryParse(text, out var id) ? id : null, id => $"{id}"));

    public static string ReplaceCommand(V1Pod pod) =>
        $"kubectl annotate pod {pod.Metadata.Name} -n {pod.Metadata.NamespaceProperty} {Replace}=true";
}
