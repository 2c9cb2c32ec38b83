using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Queues;

namespace Slotwise.Kubernetes.Cache;

public interface IInformer
{
    /// <summary>For messages, such as <c>pods in shop</c>.</summary>
    string Name { get; }

    bool HasSynced { get; }

    /// <summary>Why the copy is behind; null when it is not.</summary>
    string? Trouble { get; }

    /// <summary>Lists and watches until cancelled, and tries again after errors.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Completes when the first complete list is in.</summary>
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
/// Keeps a copy of one kind, like client-go's reflector: lists it once, then follows its changes, and lists again after
/// a gap. <paramref name="random"/> must not be shared with other threads.
/// </summary>
public sealed partial class Informer<T>(IKubernetesApi api, InformerOptions<T> options, TimeProvider time, Random random, ILogger logger) : IObjectCache<T>, IInformer
    where T : class, IKubernetesObject<T>
{
    static readonly TimeSpan ShortestHealthyWatch = TimeSpan.FromSeconds(1);

    readonly ObjectStore<T> _store = new(options.OwnerOf);
    readonly Backoff _backoff = new(time, random);
    readonly List<Action<T?, T?>> _handlers = [];
    readonly Signal _synced = new();
    string _resourceVersion = "";
    volatile string? _trouble = "not started";

    public string Name { get; } = KubernetesKind.Of<T>().Plural + (options.Namespace is null ? "" : $" in {options.Namespace}");

    public bool HasSynced => _synced.IsSet;

    public string? Trouble => _trouble;

    public NamespacedName? OwnerOf(T obj) => options.OwnerOf?.Invoke(obj);

    /// <summary>
    /// Gets each object before and after a change, null before an addition and after a deletion. Add handlers before
    /// <see cref="RunAsync"/>; they must return at once.
    /// </summary>
    public void AddHandler(Action<T?, T?> handler) => _handlers.Add(handler);

    public T? Get(NamespacedName name) => _store.Get(name);

    public IReadOnlyList<T> List() => _store.List();

    public IReadOnlyList<T> OwnedBy(NamespacedName owner) => _store.OwnedBy(owner);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => _synced.WaitAsync(cancellationToken);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        string? listFrom = "0"; // the server's cache: many clients that start at once must not all read from etcd
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await ListAsync(listFrom, cancellationToken);
                await FollowAsync(cancellationToken);
                listFrom = _resourceVersion;
            }
            catch (KubernetesApiException refusal) when (refusal.IsExpired && listFrom is not null)
            {
                LogExpired(logger, Name, refusal.Message);
                listFrom = null; // the newest state: always there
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

    /// <summary>Reads all pages before anything is changed: an object on a page not read yet is not gone.</summary>
    async Task ListAsync(string? from, CancellationToken cancellationToken)
    {
        // the server pages a list from an old version only by reading exactly that version, which etcd may have dropped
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
            Deliver(old, current);
        }

        _trouble = null;
        _synced.Set();
    }

    // If the pages have expired, all is read at once: another try by pages would be no faster.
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

    /// <summary>Watches from where the last watch ended; returns when a new list is needed.</summary>
    async Task FollowAsync(CancellationToken cancellationToken)
    {
        var interrupted = false;
        while (true)
        {
            var started = time.GetTimestamp();
            var events = 0;
            var answers = false;
            var watch = NextWatch();
            try
            {
                if (interrupted)
                {
                    if (await WasSetBackAsync(cancellationToken))
                    {
                        return;
                    }

                    answers = true;
                }

                await foreach (var change in api.WatchAsync<T>(options.Namespace, watch, Trim, cancellationToken))
                {
                    events++;
                    _trouble = null;
                    Take(change);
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
                    await _backoff.WaitAsync(cancellationToken); // the server may expire every version at once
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
                if (events > 0 || (answers && time.GetElapsedTime(started) >= ShortestHealthyWatch))
                {
                    _backoff.Reset(); // the server is well: something on the way cuts connections
                }

                await RecoverAsync(exception, cancellationToken);
            }

            interrupted = time.GetElapsedTime(started) < watch.Timeout;
        }
    }

    // After a restore of etcd the server's state is older than ours. A watch would stay silent until its versions have
    // caught up, so a server that ended a watch before its time is asked for its version first.
    async Task<bool> WasSetBackAsync(CancellationToken cancellationToken)
    {
        var newest = await api.ListAsync<T>(options.Namespace, new ListOptions { Limit = 1 }, cancellationToken);
        return ulong.TryParse(newest.ResourceVersion, out var theirs) && ulong.TryParse(_resourceVersion, out var ours) && theirs < ours;
    }

    WatchOptions NextWatch() => new()
    {
        LabelSelector = options.LabelSelector,
        FieldSelector = options.FieldSelector,
        ResourceVersion = _resourceVersion,
        Timeout = TimeSpan.FromSeconds(random.Next(300, 601)), // so that watches opened together do not end together
    };

    void Take(WatchEvent<T> change)
    {
        switch (change.Type)
        {
            case WatchEventType.Added or WatchEventType.Modified:
                var current = Trim(change.Object!);
                Deliver(_store.Set(current), current);
                break;
            case WatchEventType.Deleted:
                var last = Trim(change.Object!);
                Deliver(_store.Remove(NamespacedName.Of(last)) ?? last, null);
                break;
        }

        if (change.ResourceVersion.Length > 0)
        {
            _resourceVersion = change.ResourceVersion;
        }
    }

    T Trim(T obj) => options.Transform is { } transform ? transform(obj) : obj;

    void Deliver(T? old, T? current)
    {
        foreach (var handler in _handlers)
        {
            handler(old, current);
        }
    }

    async Task RecoverAsync(Exception exception, CancellationToken cancellationToken)
    {
        _trouble = exception.Message;
        LogTrouble(logger, Name, exception.Message);
        await _backoff.WaitAsync(cancellationToken);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot follow {Kind}, will try again: {Reason}")]
    static partial void LogTrouble(ILogger logger, string kind, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Listing {Kind} again: {Reason}")]
    static partial void LogExpired(ILogger logger, string kind, string reason);
}
