namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// What an <see cref="IClusterWatcher"/> keeps for each cluster, such as its running loops. Reconciles and background
/// loops use it concurrently, so all callbacks run under one lock and must not block.
/// </summary>
sealed class WatchRegistry<T>
    where T : class
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, T> _entries = [];
    TaskCompletionSource _notEmpty = new();

    /// <summary>Completes once a cluster is registered, so that a shared loop can sleep until then.</summary>
    public Task NotEmpty => _notEmpty.Task;

    /// <summary>Replaces a cluster's entry. For both the old and the new entry, null means none.</summary>
    /// <returns>The old entry.</returns>
    public T? Update(NamespacedName key, Func<T?, T?> replace)
    {
        lock (_lock)
        {
            var old = _entries.GetValueOrDefault(key);
            if (replace(old) is { } entry)
            {
                _entries[key] = entry;
                _notEmpty.TrySetResult();
            }
            else if (_entries.Remove(key) && _entries.Count == 0)
            {
                _notEmpty = new();
            }

            return old;
        }
    }

    /// <returns>The removed entry; null if the cluster had none.</returns>
    public T? Remove(NamespacedName key) => Update(key, _ => null);

    /// <summary>Calls <paramref name="use"/> with a cluster's entry, or with null if it has none.</summary>
    public TResult Use<TResult>(NamespacedName key, Func<T?, TResult> use)
    {
        lock (_lock)
        {
            return use(_entries.GetValueOrDefault(key));
        }
    }

    public bool Any(Func<T, bool> predicate)
    {
        lock (_lock)
        {
            return _entries.Values.Any(predicate);
        }
    }

    public void ForEach(Action<T> action)
    {
        lock (_lock)
        {
            foreach (var entry in _entries.Values)
            {
                action(entry);
            }
        }
    }
}
