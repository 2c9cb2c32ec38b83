using System.Diagnostics.CodeAnalysis;

namespace Slotwise.Kubernetes.Cache;

public interface INamedObjects<T>
    where T : class, IKubernetesObject<T>
{
    /// <summary>Returns false until the object has been read. The object is null if it does not exist.</summary>
    bool TryGet(NamespacedName name, out T? obj);
}

/// <summary>
/// Watches individual objects by name, each for as long as a resource references it. No request returns any other
/// object of the kind.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "a source without a timer or a wait handle holds nothing to dispose")]
public sealed class NamedInformers<T>(Func<NamespacedName, Informer<T>> create) : INamedObjects<T>, IInformer
    where T : class, IKubernetesObject<T>
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, Followed> _followed = [];
    readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    bool _isRunning;

    /// <summary>Called for each referencing resource when an object is first read or changes. Set it first.</summary>
    public Action<NamespacedName>? Changed { get; set; }

    public string Name { get; } = $"named {KubernetesKind.Of<T>().Plural}";

    /// <summary>Always true, because each resource waits for its own objects.</summary>
    public bool HasSynced => true;

    public string? Trouble => null;

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public bool TryGet(NamespacedName name, out T? obj)
    {
        lock (_lock)
        {
            var informer = _followed.GetValueOrDefault(name)?.Informer;
            obj = informer?.Get(name);
            return informer is { HasSynced: true };
        }
    }

    /// <summary>Lists the objects for a name that stands for a selector; null until its informer has synced.</summary>
    public IReadOnlyList<T>? List(NamespacedName name)
    {
        lock (_lock)
        {
            return _followed.GetValueOrDefault(name)?.Informer is { HasSynced: true } informer ? informer.List() : null;
        }
    }

    /// <summary>Sets the objects that a resource references. Pass none once the resource is deleted.</summary>
    public void Follow(NamespacedName resource, IEnumerable<NamespacedName> names)
    {
        var wanted = new SortedSet<NamespacedName>(names);
        lock (_lock)
        {
            foreach (var (name, followed) in _followed.Where(other => !wanted.Contains(other.Key)).ToList())
            {
                if (followed.Resources.Remove(resource) && followed.Resources.Count == 0)
                {
                    _followed.Remove(name);
                    followed.Stop.Cancel();
                }
            }

            foreach (var name in wanted)
            {
                if (!_followed.TryGetValue(name, out var followed))
                {
                    _followed[name] = followed = new Followed(create(name));
                    followed.Informer.AddHandler((_, _) => Tell(name));
                    followed.Resources.Add(resource);
                    Start(name, followed);
                }

                followed.Resources.Add(resource);
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _isRunning = true;
            foreach (var (name, followed) in _followed)
            {
                Start(name, followed);
            }
        }

        await using var stop = cancellationToken.UnsafeRegister(_ => Stop(), null);
        await _end.Task;
    }

    // The caller must hold _lock.
    void Start(NamespacedName name, Followed followed)
    {
        if (_isRunning)
        {
            _ = FollowAsync(name, followed);
        }
    }

    async Task FollowAsync(NamespacedName name, Followed followed)
    {
        try
        {
            var running = followed.Informer.RunAsync(followed.Stop.Token);

            // Notify after the initial sync, because an object that does not exist causes no change event.
            await Task.WhenAny(running, followed.Informer.WaitForSyncAsync(followed.Stop.Token));
            Tell(name);
            await running;
        }
        catch (OperationCanceledException) when (followed.Stop.IsCancellationRequested)
        {
            // No resource references the object any more.
        }
#pragma warning disable CA1031 // An informer fails only because of a bug, which RunAsync rethrows.
        catch (Exception defect)
#pragma warning restore CA1031
        {
            _end.TrySetException(defect);
        }
    }

    void Tell(NamespacedName name)
    {
        List<NamespacedName> resources;
        lock (_lock)
        {
            resources = [.. _followed.GetValueOrDefault(name)?.Resources ?? []];
        }

        resources.ForEach(resource => Changed?.Invoke(resource));
    }

    void Stop()
    {
        lock (_lock)
        {
            _isRunning = false;
            foreach (var followed in _followed.Values)
            {
                followed.Stop.Cancel();
            }
        }

        _end.TrySetResult();
    }

    sealed class Followed(Informer<T> informer)
    {
        public Informer<T> Informer => informer;

        public SortedSet<NamespacedName> Resources { get; } = [];

        public CancellationTokenSource Stop { get; } = new();
    }
}
