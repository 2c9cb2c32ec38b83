using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Projection;

/// <summary>An in-memory stand-in for the API server that holds a cluster's objects, except its pods.</summary>
public sealed class ProjectedObjects
{
    readonly SortedDictionary<string, IKubernetesObject> _objects = new(StringComparer.Ordinal);
    (int Writes, ClusterObjects Objects)? _read;

    public ProjectedObjects(ClusterObjects live)
    {
        foreach (var obj in live.All)
        {
            _objects[$"{obj.Kind}/{obj.Metadata.Name}"] = obj;
        }
    }

    public int Writes { get; private set; }

    public ClusterObjects Read()
    {
        if (_read?.Writes != Writes)
        {
            _read = (Writes, SortByKind());
        }

        return _read.Value.Objects;
    }

    public T? Find<T>(string name)
        where T : class, IKubernetesObject<T> => (T?)_objects.GetValueOrDefault(KeyOf<T>(name));

    /// <summary>
    /// Creates or updates an object. An existing one keeps its UID, generation and other annotations.
    /// </summary>
    public void Apply<T>(T desired)
        where T : KubernetesObject<T>, IKubernetesObject<T>
    {
        var stamped = ObjectApplier.Stamp(desired);
        var live = Find<T>(desired.Metadata.Name!)?.Metadata;
        Put(stamped, stamped.Metadata with
        {
            Uid = live?.Uid ?? $"forecast-{Writes}",
            Generation = live?.Generation ?? 1,
            Annotations = With(live?.Annotations, stamped.Metadata.Annotations!),
        });
    }

    /// <summary>Modifies a simulated Kubernetes object. Does nothing if the object does not exist.</summary>
    public void Change<T>(string name, Func<T, T> change)
        where T : KubernetesObject<T>, IKubernetesObject<T>
    {
        if (Find<T>(name) is { } live && change(live) is var changed)
        {
            Put(changed, changed.Metadata);
        }
    }

    /// <summary>Sets or removes annotations.</summary>
    public void Annotate<T>(string name, params IEnumerable<AnnotationChange> changes)
        where T : KubernetesObject<T>, IKubernetesObject<T>
    {
        if (Find<T>(name) is { } live)
        {
            Put(live, live.Metadata.With(changes));
        }
    }

    public void Delete<T>(string name)
        where T : class, IKubernetesObject<T> => Writes += _objects.Remove(KeyOf<T>(name)) ? 1 : 0;

    public static string KeyOf<T>(string name)
        where T : class, IKubernetesObject<T> => $"{KubernetesKind.Of<T>().Kind}/{name}";

    /// <summary>Returns a copy of the entries with the changes applied. A null value removes its entry.</summary>
    public static SortedDictionary<string, string> With(
        IReadOnlyDictionary<string, string>? entries, IEnumerable<KeyValuePair<string, string?>> changes)
    {
        var changed = new SortedDictionary<string, string>(entries?.ToDictionary() ?? [], StringComparer.Ordinal);
        foreach (var (name, value) in changes)
        {
            if (value is null)
            {
                changed.Remove(name);
            }
            else
            {
                changed[name] = value;
            }
        }

        return changed;
    }

    ClusterObjects SortByKind() => new()
    {
        Services = All<V1Service>(),
        ConfigMaps = All<V1ConfigMap>(),
        Secrets = All<V1Secret>(),
        NetworkPolicies = All<V1NetworkPolicy>(),
        DisruptionBudgets = All<V1PodDisruptionBudget>(),
        StatefulSets = All<V1StatefulSet>(),
        Claims = All<V1PersistentVolumeClaim>(),
    };

    List<T> All<T>() => [.. _objects.Values.OfType<T>()];

    /// <summary>
    /// Stores an object with a new resourceVersion, as the rules cache derived values by that version.
    /// </summary>
    void Put<T>(T obj, V1ObjectMeta metadata)
        where T : KubernetesObject<T>, IKubernetesObject<T> =>
        _objects[KeyOf<T>(metadata.Name!)] =
            obj with { Metadata = metadata with { ResourceVersion = $"forecast-{++Writes}" } };
}
