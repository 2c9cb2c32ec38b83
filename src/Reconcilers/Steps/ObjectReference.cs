namespace Slotwise.Reconcilers.Steps;

/// <summary>An object to write to. By its uid the API server refuses to write on a successor of that name.</summary>
public sealed record ObjectReference(string Namespace, string Name, string Uid)
{
    public static ObjectReference Of(IKubernetesObject obj) =>
        new(obj.Metadata.NamespaceProperty ?? "", obj.Metadata.Name ?? "", obj.Metadata.Uid ?? "");

    /// <summary>Sets an annotation; null removes it.</summary>
    public Task NoteAsync<T>(IKubernetesApi api, string name, string? value, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var metadata = new JsonObject { ["uid"] = Uid, ["annotations"] = new JsonObject { [name] = value } };
        return api.MergePatchAsync<T>(
            Namespace, Name, new JsonObject { ["metadata"] = metadata }, subresource: null, cancellationToken);
    }

    public override string ToString() => Name;
}
