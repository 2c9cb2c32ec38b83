using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Queues;

namespace Slotwise.Kubernetes.Cache;

public interface IInformer
{
    /// <summary>What the informer watches, for messages, such as <c>pods in shop</c>.</summary>
    string Name { get; }

    bool HasSynced { get; }

    /// <summary>Why the cache is out of date; null if it is healthy.</summary>
    string? LastError { get; }

    /// <summary>Lists and watches until cancelled, and retries after errors.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Completes once the initial list is in the cache.</summary>
    Task WaitForSyncAsync(CancellationToken cancellationToken);
}

public sealed record InformerOptions<T>
    where T : class, IKubernetesObject<T>
{
    /// <summary>Null: all namespaces.</summary>
    public string? Namespace { get; init; }

    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    /// <summary>Removes unneeded fields before an object is kept, to save memory. It may run twice.</summary>
    public Func<T, T>? Transform { get; init; }

    /// <summary>The resource that a transformed object belongs to; null for none.</summary>
    public Func<T, NamespacedName?>? OwnerOf { get; init; }
}

/// <summary>
/// Caches the objects of one kind, like client-go's reflector: it lists, then watches, and lists again after a gap.
/// <paramref name="random"/> must not be shared with other threads.
/// </summary>
public sealed partial class Informer<T>(IKubernetesApi api, InformerOptions<T> options, TimeProvider time, Random random, ILogger logger) : IObjectCache<T>, IInformer
    where T : class, IKubernetesObject<T>
{
    static readonly TimeSpan ShortestHealthyWatch = TimeSpan.FromSeconds(1);

    readonly ObjectStore<T> _store = new(options.OwnerOf);
    readonly WatchBackoff _backoff = new(time, random);
    readonly List<Action<T?, T?>> _handlers = [];
    readonly Signal _synced = new();
    string _resourceVersion = "";
    volatile string? _lastError = "not started";

    public string Name { get; } = KubernetesKind.Of<T>().Plural + (options.Namespace is null ? "" : $" in {options.Namespace}");

    public bool HasSynced => _synced.IsSet;

    public string? LastError => _lastError;

    public NamespacedName? OwnerOf(T obj) => options.OwnerOf?.Invoke(obj);

    /// <summary>
    /// Adds a handler that receives the old and the new object; the old is null for an addition, the new for a
    /// deletion. Add handlers before <see cref="RunAsync"/>. They must not block.
    /// </summary>
    public void AddHandler(Action<T?, T?> handler) => _handlers.Add(handler);

    public T? Get(NamespacedName name) => _store.Get(name);

    public IReadOnlyList<T> List() => _store.List();

    public IReadOnlyList<T> OwnedBy(NamespacedName owner) => _store.OwnedBy(owner);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => _synced.WaitAsync(cancellationToken);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? listFrom = "0"; // Use the server's cache, so clients that start together do not overload etcd.
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await ListAsync(listFrom, cancellationToken);
                await WatchLoopAsync(cancellationToken);
                listFrom = _resourceVersion;
            }
            catch (KubernetesApiException refusal) when (refusal.IsExpired && listFrom is not null)
            {
                LogExpired(logger, Name, refusal.Message);
                listFrom = null; // The latest state cannot have expired.
            }
            catch (Exception exception) when (exception is KubernetesApiException or KubernetesUnreachableException)
            {
                await RecoverAsync(exception, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>Reads all pages before it updates the cache, so objects on later pages do not look deleted.</summary>
    async Task ListAsync(string? from, CancellationToken cancellationToken)
    {
        // Page only a list that asks for no specific resourceVersion. The API server would read the pages at exactly
        // that version, which etcd may have compacted.
        var page = new ListOptions
        {
            LabelSelector = options.LabelSelector,
            FieldSelector = options.FieldSelector,
            ResourceVersion = from,
            Limit = from is null or "0" ? 500 : null,
        };
        var objects = new List<T>();
        var list = await api.ListAsync<T>(options.Namespace, page, Trim, cancellationToken);
        objects.AddRange(list.Items);
        while (list.Continue is { } next)
        {
            list = await NextPageAsync(page, next, objects, cancellationToken);
        }

        _resourceVersion = list.ResourceVersion;
        foreach (var (old, current) in _store.Replace(objects))
        {
            Notify(old, current);
        }

        _lastError = null;
        _synced.Set();
    }

    // If the continue token has expired, list without paging: another paged attempt would be no faster.
    async Task<KubernetesList<T>> NextPageAsync(ListOptions first, string next, List<T> objects, CancellationToken cancellationToken)
    {
        KubernetesList<T> list;
        try
        {
            list = await api.ListAsync<T>(options.Namespace, first with { Continue = next, ResourceVersion = null }, Trim, cancellationToken);
        }
        catch (KubernetesApiException refusal) when (refusal.IsExpired)
        {
            LogExpired(logger, Name, refusal.Message);
            list = await api.ListAsync<T>(options.Namespace, first with { Limit = null, ResourceVersion = null }, Trim, cancellationToken);
            objects.Clear();
        }

        objects.AddRange(list.Items);
        return list;
    }

    /// <summary>Watches from the last resource version, and returns when a new list is needed.</summary>
    async Task WatchLoopAsync(CancellationToken cancellationToken)
    {
        var interrupted = false;
        while (true)
        {
            var started = time.GetTimestamp();
            var events = 0;
            var hasResponded = false;
            var watch = NextWatch();
            try
            {
                if (interrupted)
                {
                    if (await WasEtcdRestoredAsync(cancellationToken))
                    {
                        return;
                    }

                    hasResponded = true;
                }

                await foreach (var change in api.WatchAsync<T>(options.Namespace, watch, Trim, cancellationToken))
                {
                    events++;
                    _lastError = null;
                    ApplyEvent(change);
                }

                if (events == 0 && time.GetElapsedTime(started) < ShortestHealthyWatch)
                {
                    await RecoverAsync(new KubernetesUnreachableException("the server closed the watch at once"), cancellationToken);
                }
            }
            catch (KubernetesApiException refusal) when (refusal.IsExpired)
            {
                LogExpired(logger, Name, refusal.Message);
                if (events == 0 && time.GetElapsedTime(started) < ShortestHealthyWatch)
                {
                    await _backoff.WaitAsync(cancellationToken); // Avoid a hot loop if every version expires.
                }

                return;
            }
            catch (KubernetesApiException refusal) when (refusal.Code != System.Net.HttpStatusCode.TooManyRequests)
            {
                await RecoverAsync(refusal, cancellationToken);
                return;
            }
            catch (Exception exception) when (exception is KubernetesApiException or KubernetesUnreachableException)
            {
                if (events > 0 || (hasResponded && time.GetElapsedTime(started) >= ShortestHealthyWatch))
                {
                    _backoff.Reset(); // The server is healthy; something in between drops connections.
                }

                await RecoverAsync(exception, cancellationToken);
            }

            interrupted = time.GetElapsedTime(started) < watch.Timeout;
        }
    }

    // After a restore of etcd, the server's state is older than the cache, and a watch would deliver nothing until the
    // resource versions catch up. So the server's version is checked whenever a watch closes early.
    async Task<bool> WasEtcdRestoredAsync(CancellationToken cancellationToken)
    {
        var newest = await api.ListAsync<T>(options.Namespace, new ListOptions { Limit = 1 }, cancellationToken);
        return ulong.TryParse(newest.ResourceVersion, out var theirs) && ulong.TryParse(_resourceVersion, out var ours) && theirs < ours;
    }

    WatchOptions NextWatch() => new()
    {
        LabelSelector = options.LabelSelector,
        FieldSelector = options.FieldSelector,
        ResourceVersion = _resourceVersion,
        Timeout = TimeSpan.FromSeconds(random.Next(300, 601)), // Jitter keeps watches from closing together.
    };

    void ApplyEvent(WatchEvent<T> change)
    {
        switch (change.Type)
        {
            case WatchEventType.Added or WatchEventType.Modified:
                var current = Trim(change.Object!);
                Notify(_store.Set(current), current);
                break;
            case WatchEventType.Deleted:
                var last = Trim(change.Object!);
                Notify(_store.Remove(NamespacedName.Of(last)) ?? last, null);
                break;
        }

        if (change.ResourceVersion.Length > 0)
        {
            _resourceVersion = change.ResourceVersion;
        }
    }

    T Trim(T obj) => options.Transform is { } transform ? transform(obj) : obj;

    void Notify(T? old, T? current)
    {
        foreach (var handler in _handlers)
        {
            handler(old, current);
        }
    }

    async Task RecoverAsync(Exception exception, CancellationToken cancellationToken)
    {
        _lastError = exception.Message;
        LogTrouble(logger, Name, exception.Message);
        await _backoff.WaitAsync(cancellationToken);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot watch {Kind}, will try again: {Reason}")]
    static partial void LogTrouble(ILogger logger, string kind, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Listing {Kind} again: {Reason}")]
    static partial void LogExpired(ILogger logger, string kind, string reason);
}
