using System.Security.Cryptography;
using System.Text;
using Slotwise.Kubernetes.Stored;

namespace Slotwise.Kubernetes.Apply;

/// <summary>Writes a desired object only when the live one differs from it.</summary>
public sealed class ObjectApplier(IKubernetesApi api)
{
    public const string FieldManager = "slotwise";

    /// <summary>A hash of the object as last applied: it shows that a field is no longer desired.</summary>
    public static readonly Annotation<string> StampAnnotation =
        new("slotwise.dev/applied", Carrier.AppliedObject, Lasts.WithObject, Codecs.Text);

    /// <summary>
    /// The desired object has its name and the fields to own, no resourceVersion and no status. Fields that the cache
    /// does not keep of the live one count as missing.
    /// </summary>
    public Task<Applied<T>> ApplyIfChangedAsync<T>(T desired, T? live, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        ApplyIfChangedAsync(desired, live, Task.FromResult, cancellationToken);

    /// <summary>The same, with additions that are made only for a write, and that the stamp leaves out.</summary>
    public async Task<Applied<T>> ApplyIfChangedAsync<T>(
        T desired, T? live, Func<T, Task<T>> addAsync, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        if (live is not null && IsApplied(desired, live))
        {
            return new Applied<T>(live, Written: false);
        }

        var sent = await addAsync(Stamp(desired));
        var applied = await api.ApplyAsync(sent, new ApplyOptions { FieldManager = FieldManager }, cancellationToken);
        if (live is null && HasMoreMetadata(applied.Metadata, desired.Metadata))
        {
            await TakeFieldsAsync<T>(applied.Metadata, cancellationToken);
        }

        // the server may write a value in another form: then the object looks different for ever and nothing changes
        return new Applied<T>(applied, Written: live is null || applied.Metadata.ResourceVersion != live.Metadata.ResourceVersion);
    }

    /// <summary>The live object was last applied from this desired one, whatever others have changed since.</summary>
    public static bool IsMadeFrom<T>(T desired, T live)
        where T : class, IKubernetesObject<T> =>
        StampAnnotation.Read(live) is { } stamp && stamp == StampOf(desired);

    /// <summary>Applying would change nothing, nor remove a field that was desired earlier.</summary>
    public static bool IsApplied<T>(T desired, T? live)
        where T : class, IKubernetesObject<T> =>
        live is not null && IsMadeFrom(desired, live) && DesiredState.IsSatisfiedBy(ToJson(desired), ToJson(live));

    /// <summary>The object as it is sent, with its hash.</summary>
    public static T Stamp<T>(T desired)
        where T : class, IKubernetesObject<T>
    {
        var stamped = ToJson(desired);
        var metadata = stamped["metadata"]!;
        StampAnnotation.To(StampOf(desired)).WriteTo(metadata);
        return stamped.Deserialize(T.JsonTypeInfo)!;
    }

    /// <summary>
    /// A restore of the namespace may create an object between the look and the apply, and would then keep its fields
    /// from ever being removed. Such a copy has the tool's labels, or notes beyond the stamp.
    /// </summary>
    static bool HasMoreMetadata(V1ObjectMeta applied, V1ObjectMeta desired) =>
        applied.Labels?.Count > (desired.Labels?.Count ?? 0)
        || applied.Annotations?.Count > (desired.Annotations?.Count ?? 0) + 1;

    async Task TakeFieldsAsync<T>(V1ObjectMeta applied, CancellationToken token)
        where T : class, IKubernetesObject<T>
    {
        var (ns, name) = (applied.NamespaceProperty!, applied.Name!);
        if (FieldManagers.TakeFromOthers(await api.GetFieldManagersAsync<T>(ns, name, token)) is { } taken)
        {
            var metadata = new JsonObject { ["uid"] = applied.Uid, ["managedFields"] = taken };
            await api.MergePatchAsync<T>(ns, name, new() { ["metadata"] = metadata }, subresource: null, token);
        }
    }

    static string StampOf<T>(T desired)
        where T : class, IKubernetesObject<T> => ContentHash.Of(ToJson(desired));

    static JsonObject ToJson<T>(T obj)
        where T : class, IKubernetesObject<T> => JsonSerializer.SerializeToNode(obj, T.JsonTypeInfo)!.AsObject();
}

public readonly record struct Applied<T>(T Object, bool Written);

public static class ContentHash
{
    /// <summary>16 hexadecimal digits, whatever the order of keys.</summary>
    public static string Of(JsonNode value) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Sorted(value)!.ToJsonString())))[..16];

    static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(
            from field in fields.OrderBy(field => field.Key, StringComparer.Ordinal)
            select KeyValuePair.Create(field.Key, Sorted(field.Value))),
        JsonArray elements => new JsonArray([.. elements.Select(Sorted)]),
        _ => node?.DeepClone(),
    };
}
