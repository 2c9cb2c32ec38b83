using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <content>What clients write.</content>
sealed partial class Store
{
    /// <exception cref="KubernetesApiException">409: it exists; 422.</exception>
    public T Create<T>(T obj, string writer)
        where T : class, IKubernetesObject<T>
    {
        var kind = ObjectKind.Of<T>();
        var json = kind.Write(obj);
        if (kind.HasStatus)
        {
            json.Remove("status");
        }

        return (T)Add(kind, kind.Read(json), FieldOwners.None.Update(writer, [], json), isDryRun: false);
    }

    /// <summary>Changes an object, or its status, by a merge patch.</summary>
    /// <exception cref="KubernetesApiException">404; 409: it has another version than the patch names; 422.</exception>
    public T Patch<T>(string? ns, string name, JsonObject patch, string? subresource, string writer)
        where T : class, IKubernetesObject<T>
    {
        var kind = ObjectKind.Of<T>();
        var before = Get(kind, ns, name);
        if (subresource == V1Pod.Resize)
        {
            return (T)(object)Resize((V1Pod)before.Object, patch);
        }

        var live = kind.Write(before.Object);
        var wanted = (JsonObject)live.DeepClone();
        Merge(wanted, patch);
        return (T)Update(kind, before, live, wanted, subresource, after => before.Owners.Update(writer, live, after), isDryRun: false);
    }

    /// <summary>Replaces a lease.</summary>
    /// <exception cref="KubernetesApiException">404; 409: somebody has written it since.</exception>
    public V1Lease Replace(V1Lease lease, string writer)
    {
        var kind = ObjectKind.Of<V1Lease>();
        var before = Get(kind, lease.Metadata.NamespaceProperty, lease.Metadata.Name!);
        var live = kind.Write(before.Object);
        return (V1Lease)Update(kind, before, live, kind.Write(lease), null, after => before.Owners.Update(writer, live, after), isDryRun: false);
    }

    /// <summary>Server-side apply.</summary>
    /// <exception cref="KubernetesApiException">404: a part of an object that does not exist; 409: another uid or version, or fields of others; 422.</exception>
    public T Apply<T>(T obj, ApplyOptions options)
        where T : class, IKubernetesObject<T>
    {
        var kind = ObjectKind.Of<T>();
        var name = obj.Metadata.Name ?? throw new ArgumentException("an apply needs metadata.name", nameof(obj));
        var configuration = PartOf(kind, kind.Write(obj), options.Subresource);
        var writer = $"{options.FieldManager} {options.Subresource}";
        if (Find(kind, kind.KeyOf(obj.Metadata.NamespaceProperty, name)) is not { } before)
        {
            return options.Subresource is not null ? throw Refusal.NotFound(kind, name)
                : obj.Metadata.Uid is not null ? throw Refusal.Conflict($"{kind.Names.Plural} \"{name}\" with uid {obj.Metadata.Uid} does not exist")
                : (T)Add(kind, kind.Read(configuration), FieldOwners.None.Apply(writer, [], configuration, options.Force).Owners, options.DryRun);
        }

        var live = kind.Write(before.Object);
        var (wanted, owners) = before.Owners.Apply(writer, live, configuration, options.Force);
        return (T)Update(kind, before, live, wanted, options.Subresource, _ => owners, options.DryRun);
    }

    /// <summary>What of a configuration its subresource may write.</summary>
    static JsonObject PartOf(ObjectKind kind, JsonObject configuration, string? subresource)
    {
        foreach (var name in configuration.Select(member => member.Key).Where(name => subresource is null ? kind.HasStatus && name == "status" : name is not ("apiVersion" or "kind" or "metadata") && name != subresource).ToList())
        {
            configuration.Remove(name);
        }

        var metadata = configuration["metadata"]!.AsObject();
        foreach (var name in metadata.Select(member => member.Key).Where(name => subresource is not null && name is not ("name" or "namespace" or "uid" or "resourceVersion")).ToList())
        {
            metadata.Remove(name);
        }

        return configuration;
    }

    /// <summary>The one way in which clients change an object.</summary>
    /// <param name="kind">Of the object.</param>
    /// <param name="before">The object, and who owns its fields.</param>
    /// <param name="live">The object as JSON.</param>
    /// <param name="wanted">What it shall be.</param>
    /// <param name="subresource">Null, or the one part of it that is written.</param>
    /// <param name="own">Says who owns its fields afterwards.</param>
    /// <param name="isDryRun">Whether only to find out if it would be refused.</param>
    IKubernetesObject Update(ObjectKind kind, Entry before, JsonObject live, JsonObject wanted, string? subresource, Func<JsonObject, FieldOwners> own, bool isDryRun)
    {
        var known = before.Object.Metadata;
        var asked = wanted["metadata"]!.AsObject();
        if (asked["uid"]?.GetValue<string>() is { } uid && uid != known.Uid)
        {
            throw Refusal.Invalid(kind, known.Name, "metadata.uid", "field is immutable");
        }

        if (asked["resourceVersion"]?.GetValue<string>() is { } version && version != known.ResourceVersion)
        {
            throw Refusal.Conflict($"Operation cannot be fulfilled on {kind.Names.Plural} \"{known.Name}\": the object has been modified");
        }

        var obj = WithAddress(before.Object, Read(kind, known.Name, kind.HasStatus ? WithPart(live, wanted, subresource) : wanted));
        obj = kind.With(obj, obj.Metadata with
        {
            Uid = known.Uid,
            ResourceVersion = known.ResourceVersion,
            Generation = known.Generation,
            CreationTimestamp = known.CreationTimestamp,
            DeletionTimestamp = known.DeletionTimestamp,
            DeletionGracePeriodSeconds = known.DeletionGracePeriodSeconds,
        });
        var after = kind.Write(obj);
        var owners = own(after);
        if (ReferenceEquals(owners, before.Owners) && JsonNode.DeepEquals(live, after))
        {
            return before.Object;
        }

        if (subresource is null)
        {
            RefuseNewFinalizers(kind, known, obj.Metadata);
            Check(kind, before.Object, obj);
            if (kind.HasGeneration && !JsonNode.DeepEquals(live["spec"], after["spec"]))
            {
                obj = kind.With(obj, obj.Metadata with { Generation = known.Generation + 1 });
            }
        }

        return isDryRun ? obj : Settle(kind, before, obj, owners);
    }

    /// <summary>Status alone, or all but status.</summary>
    static JsonObject WithPart(JsonObject live, JsonObject wanted, string? subresource)
    {
        var (kept, written) = subresource is null ? (wanted, live) : ((JsonObject)live.DeepClone(), wanted);
        if (written["status"] is { } status)
        {
            kept["status"] = status.DeepClone();
        }
        else
        {
            kept.Remove("status");
        }

        return kept;
    }

    static IKubernetesObject Read(ObjectKind kind, string? name, JsonObject json)
    {
        try
        {
            return kind.Read(json);
        }
        catch (JsonException e)
        {
            throw Refusal.Invalid(kind, name, e.Path?.TrimStart('$', '.') ?? "", "has a value of another type");
        }
    }

    static void RefuseNewFinalizers(ObjectKind kind, V1ObjectMeta before, V1ObjectMeta after)
    {
        if (before.DeletionTimestamp is not null && (after.Finalizers ?? []).Except(before.Finalizers ?? []).Any())
        {
            throw Refusal.Invalid(kind, before.Name, "metadata.finalizers", "no new finalizers can be added if the object is being deleted");
        }
    }

    /// <summary>JSON Merge Patch, RFC 7386.</summary>
    static void Merge(JsonObject target, JsonObject patch)
    {
        foreach (var (name, value) in patch)
        {
            if (value is null)
            {
                target.Remove(name);
            }
            else if (value is JsonObject changes)
            {
                if (target[name] is not JsonObject below)
                {
                    target[name] = below = [];
                }

                Merge(below, changes);
            }
            else
            {
                target[name] = value.DeepClone();
            }
        }
    }
}
