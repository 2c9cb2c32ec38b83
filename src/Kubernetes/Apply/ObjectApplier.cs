using System.Security.Cryptography;
using System.Text;
using Slotwise.Kubernetes.Stored;

namespace Slotwise.Kubernetes.Apply;

/// <summary>Writes a desired object only when the live one differs from it.</summary>
public sealed class ObjectApplier(IKubernetesApi api)
{
    public const string FieldManager = "slotwise";

    /// <summary>A hash of the last applied object. It reveals when a field is no longer desired.</summary>
    public static readonly Annotation<string> StampAnnotation =
        new("slotwise.dev/applied", StoredOn.AppliedObject, Lasts.WithObject, Codecs.Text);

    /// <summary>
    /// Applies the desired object if needed. It must have only its name and the fields to own, without resourceVersion
    /// or status. Fields that the cache has trimmed from the live object count as missing.
    /// </summary>
    public Task<Applied<T>> ApplyIfChangedAsync<T>(T desired, T? live, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        ApplyIfChangedAsync(desired, live, Task.FromResult, cancellationToken);

    /// <summary>
    /// Applies the desired object if needed. <c>addAsync</c> adds further fields, but only when the object is written.
    /// They are not part of the hash annotation that detects changes of the desired object.
    /// </summary>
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

        // If the server normalizes a value, the object always looks different although the apply changes nothing.
        return new Applied<T>(applied, Written: live is null || applied.Metadata.ResourceVersion != live.Metadata.ResourceVersion);
    }

    /// <summary>Whether the live object's hash annotation matches the desired one. Later edits are ignored.</summary>
    public static bool WasAppliedFrom<T>(T desired, T live)
        where T : class, IKubernetesObject<T> =>
        StampAnnotation.Read(live) is { } stamp && stamp == StampOf(desired);

    /// <summary>Whether an apply would neither change a field nor remove one that was desired earlier.</summary>
    public static bool IsApplied<T>(T desired, T? live)
        where T : class, IKubernetesObject<T> =>
        live is not null && WasAppliedFrom(desired, live) && DesiredState.IsSatisfiedBy(ToJson(desired), ToJson(live));

    /// <summary>Returns the object with its hash annotation, as it is sent.</summary>
    public static T Stamp<T>(T desired)
        where T : class, IKubernetesObject<T>
    {
        var stamped = ToJson(desired);
        var metadata = stamped["metadata"]!;
        StampAnnotation.To(StampOf(desired)).WriteTo(metadata);
        return stamped.Deserialize(T.JsonTypeInfo)!;
    }

    /// <summary>
    /// Whether the applied object has more labels or annotations than the operator sent (the desired ones and the hash
    /// annotation). Then a namespace restore created it between the cache read and the apply, and the operator must
    /// take over its fields, or could never remove them.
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
    /// <summary>Returns a hash of 16 hexadecimal digits that does not depend on the order of keys.</summary>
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
