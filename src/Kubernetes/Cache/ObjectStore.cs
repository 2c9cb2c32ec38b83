namespace Slotwise.Kubernetes.Cache;

/// <summary>An informer's thread-safe store, written by the watch and read by all workers.</summary>
sealed class ObjectStore<T>(Func<T, NamespacedName?>? ownerOf)
    where T : class, IKubernetesObject<T>
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, SortedDictionary<NamespacedName, T>> _byOwner = [];
    SortedDictionary<NamespacedName, T> _byName = [];

    public T? Get(NamespacedName name)
    {
        lock (_lock)
        {
            return _byName.GetValueOrDefault(name);
        }
    }

    public IReadOnlyList<T> List()
    {
        lock (_lock)
        {
            return [.. _byName.Values];
        }
    }

    public IReadOnlyList<T> OwnedBy(NamespacedName owner)
    {
        lock (_lock)
        {
            return _byOwner.TryGetValue(owner, out var owned) ? [.. owned.Values] : [];
        }
    }

    /// <summary>Adds or replaces a cached object. Returns the replaced object; null if there was none.</summary>
    public T? Set(T obj)
    {
        lock (_lock)
        {
            var name = NamespacedName.Of(obj);
            var old = _byName.GetValueOrDefault(name);
            _byName[name] = obj;
            Unindex(name, old);
            Index(name, obj);
            return old;
        }
    }

    /// <summary>Removes an object from the cache. Returns it; null if it was not cached.</summary>
    public T? Remove(NamespacedName name)
    {
        lock (_lock)
        {
            _byName.Remove(name, out var old);
            Unindex(name, old);
            return old;
        }
    }

    /// <summary>Replaces the contents with a complete list, and returns the changes sorted by name.</summary>
    public IReadOnlyList<(T? Old, T? New)> Replace(IEnumerable<T> objects)
    {
        lock (_lock)
        {
            var old = _byName;
            _byName = [];
            _byOwner.Clear();
            var changes = new SortedDictionary<NamespacedName, (T? Old, T? New)>();
            foreach (var obj in objects)
            {
                var name = NamespacedName.Of(obj);
                _byName[name] = obj;
                old.Remove(name, out var before);
                if (before is null || before.Metadata.ResourceVersion != obj.Metadata.ResourceVersion || before.Metadata.Uid != obj.Metadata.Uid)
                {
                    changes[name] = (before, obj);
                }
            }

            foreach (var (name, obj) in _byName)
            {
                Index(name, obj);
            }

            foreach (var (name, gone) in old)
            {
                changes[name] = (gone, null);
            }

            return [.. changes.Values];
        }
    }

    void Index(NamespacedName name, T obj)
    {
        if (ownerOf?.Invoke(obj) is { } owner)
        {
            if (!_byOwner.TryGetValue(owner, out var owned))
            {
                _byOwner[owner] = owned = [];
            }

            owned[name] = obj;
        }
    }

    void Unindex(NamespacedName name, T? obj)
    {
        if (obj is not null && ownerOf?.Invoke(obj) is { } owner && _byOwner.TryGetValue(owner, out var owned))
        {
            owned.Remove(name);
            if (owned.Count == 0)
            {
                _byOwner.Remove(owner);
            }
        }
    }
}
