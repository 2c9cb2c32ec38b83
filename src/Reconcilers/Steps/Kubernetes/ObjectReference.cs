namespace Slotwise.Reconcilers.Steps;

/// <summary>An object to patch. The uid makes the API server reject a patch of a recreated object.</summary>
public sealed record ObjectReference(string Namespace, string Name, string Uid)
{
    public static ObjectReference Of(IKubernetesObject obj) => Of(obj.Metadata);

    public static ObjectReference Of(V1ObjectMeta metadata) =>
        new(metadata.NamespaceProperty ?? "", metadata.Name ?? "", metadata.Uid ?? "");

    /// <summary>Sets or removes an annotation.</summary>
    public Task AnnotateAsync<T>(IKubernetesApi api, AnnotationChange change, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        PatchAsync<T>(api, AnnotationChanges.Patch([change]), spec: null, cancellationToken);

    /// <summary>
    /// Merge-patches the referenced object's metadata and, if given, its spec, provided its uid matches.
    /// </summary>
    public Task<T> PatchAsync<T>(IKubernetesApi api, JsonObject metadata, JsonObject? spec, CancellationToken token)
        where T : class, IKubernetesObject<T>
    {
        metadata["uid"] = Uid;
        JsonObject patch = spec is null ? [] : new() { ["spec"] = spec };
        patch["metadata"] = metadata;
        return api.MergePatchAsync<T>(Namespace, Name, patch, subresource: null, token);
    }

    public override string ToString() => Name;
}
