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
    readonly SortedDictionary<NamespacedName, Watched> _watched = [];
    readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    bool _isRunning;

    /// <summary>
    /// Called for each resource that references an object, when that object is first read or changes. Set this callback
    /// before any object is watched.
    /// </summary>
    public Action<NamespacedName>? Changed { get; set; }

    public string Name { get; } = $"named {KubernetesKind.Of<T>().Plural}";

    /// <summary>
    /// Always true: startup does not wait for this cache. Each resource waits only for the objects that it references.
    /// </summary>
    public bool HasSynced => true;

    public string? LastError => null;

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public bool TryGet(NamespacedName name, out T? obj)
    {
        lock (_lock)
        {
            var informer = _watched.GetValueOrDefault(name)?.Informer;
            obj = informer?.Get(name);
            return informer is { HasSynced: true };
        }
    }

    /// <summary>
    /// Lists the objects of an informer that watches by selector instead of by name; null until it has synced.
    /// </summary>
    public IReadOnlyList<T>? List(NamespacedName name)
    {
        lock (_lock)
        {
            return _watched.GetValueOrDefault(name)?.Informer is { HasSynced: true } informer ? informer.List() : null;
        }
    }

    /// <summary>Sets the objects that a resource references. Pass none once the resource is deleted.</summary>
    public void SetReferences(NamespacedName resource, IEnumerable<NamespacedName> names)
    {
        var wanted = new SortedSet<NamespacedName>(names);
        lock (_lock)
        {
            foreach (var (name, watched) in _watched.Where(other => !wanted.Contains(other.Key)).ToList())
            {
                if (watched.Resources.Remove(resource) && watched.Resources.Count == 0)
                {
                    _watched.Remove(name);
                    watched.Stop.Cancel();
                }
            }

            foreach (var name in wanted)
            {
                if (!_watched.TryGetValue(name, out var watched))
                {
                    _watched[name] = watched = new Watched(create(name));
                    watched.Informer.AddHandler((_, _) => Notify(name));
                    watched.Resources.Add(resource);
                    Start(name, watched);
                }

                watched.Resources.Add(resource);
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _isRunning = true;
            foreach (var (name, watched) in _watched)
            {
                Start(name, watched);
            }
        }

        await using var stop = cancellationToken.UnsafeRegister(_ => Stop(), null);
        await _stopped.Task;
    }

    // The caller must hold _lock.
    void Start(NamespacedName name, Watched watched)
    {
        if (_isRunning)
        {
            _ = RunInformerAsync(name, watched);
        }
    }

    async Task RunInformerAsync(NamespacedName name, Watched watched)
    {
        try
        {
            var running = watched.Informer.RunAsync(watched.Stop.Token);

            // Notify after the initial sync, because an object that does not exist causes no change event.
            await Task.WhenAny(running, watched.Informer.WaitForSyncAsync(watched.Stop.Token));
            Notify(name);
            await running;
        }
        catch (OperationCanceledException) when (watched.Stop.IsCancellationRequested)
        {
            // No resource references the object any more.
        }
#pragma warning disable CA1031 // An informer fails only because of a bug, which RunAsync rethrows.
        catch (Exception defect)
#pragma warning restore CA1031
        {
            _stopped.TrySetException(defect);
        }
    }

    void Notify(NamespacedName name)
    {
        List<NamespacedName> resources;
        lock (_lock)
        {
            resources = [.. _watched.GetValueOrDefault(name)?.Resources ?? []];
        }

        resources.ForEach(resource => Changed?.Invoke(resource));
    }

    void Stop()
    {
        lock (_lock)
        {
            _isRunning = false;
            foreach (var watched in _watched.Values)
            {
                watched.Stop.Cancel();
            }
        }

        _stopped.TrySetResult();
    }

    sealed class Watched(Informer<T> informer)
    {
        public Informer<T> Informer => informer;

        public SortedSet<NamespacedName> Resources { get; } = [];

        public CancellationTokenSource Stop { get; } = new();
    }
}
