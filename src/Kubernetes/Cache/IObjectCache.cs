namespace Slotwise.Kubernetes.Cache;

/// <summary>An informer's objects, sorted by name. They may be stale, so act idempotently or read again.</summary>
public interface IObjectCache<T>
    where T : class, IKubernetesObject<T>
{
    T? Get(NamespacedName name);

    IReadOnlyList<T> List();

    IReadOnlyList<T> OwnedBy(NamespacedName owner);
}

/// <summary>Joins the caches of several namespaces.</summary>
public sealed class CombinedCache<T>(IReadOnlyList<IObjectCache<T>> caches) : IObjectCache<T>
    where T : class, IKubernetesObject<T>
{
    public T? Get(NamespacedName name) => caches.Select(cache => cache.Get(name)).FirstOrDefault(obj => obj is not null);

    public IReadOnlyList<T> List() => Merge(caches.Select(cache => cache.List()));

    public IReadOnlyList<T> OwnedBy(NamespacedName owner) => Merge(caches.Select(cache => cache.OwnedBy(owner)));

    static IReadOnlyList<T> Merge(IEnumerable<IReadOnlyList<T>> parts) => [.. parts.SelectMany(part => part).OrderBy(obj => NamespacedName.Of(obj))];
}
