using System.Globalization;
using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.Queues;

namespace Slotwise.Kubernetes.Controllers;

/// <summary>
/// Runs <see cref="IEntityController{T}"/> for every resource that changed, failed or was requeued, never concurrently
/// for the same resource. Failures are retried indefinitely with backoff.
/// </summary>
public sealed partial class Controller<T>(
    IEntityController<T> reconciler, ControllerOptions options, TimeProvider time, ILogger logger)
    : IDisposable
    where T : class, IKubernetesObject<T>
{
    readonly List<IInformer> _informers = [];
    readonly List<(Informer<T> Informer, Func<T, bool>? IsUrgent)> _primaries = [];
    long _reconcileCount;

    public WorkQueue<NamespacedName> Queue { get; } = new(time);

    /// <summary>The informers that must sync before the first reconcile.</summary>
    public IReadOnlyList<IInformer> Informers => _informers;

    /// <summary>
    /// Queues a reconcile for each change of a resource, urgent resources first. Changes that match <paramref
    /// name="isIgnored"/>, such as status updates, are ignored.
    /// </summary>
    public void Watch(Informer<T> informer, Func<T, bool>? isUrgent = null, Func<T, T, bool>? isIgnored = null)
    {
        _informers.Add(informer);
        _primaries.Add((informer, isUrgent));
        informer.AddHandler((old, current) =>
        {
            if (old is null || current is null || isIgnored?.Invoke(old, current) != true)
            {
                Enqueue(NamespacedName.Of((current ?? old)!));
            }
        });
    }

    /// <summary>
    /// Queues a reconcile of the owner when an owned object changes, or of both if its owner changes.
    /// </summary>
    public void WatchOwned<TOwned>(Informer<TOwned> informer, Func<TOwned, TOwned, bool>? isIgnored = null)
        where TOwned : class, IKubernetesObject<TOwned>
    {
        _informers.Add(informer);
        informer.AddHandler((old, current) =>
        {
            var before = old is null ? null : informer.OwnerOf(old);
            var after = current is null ? null : informer.OwnerOf(current);
            if (before is { } last && last != after)
            {
                Enqueue(last);
            }

            if (after is { } owner && (before != after || isIgnored?.Invoke(old!, current!) != true))
            {
                Enqueue(owner);
            }
        });
    }

    /// <summary>
    /// Queues reconciles when an object without an owner changes. <paramref name="mapToResources"/> maps the old and
    /// the new object to the affected resources. The old is null for an addition, the new for a deletion.
    /// </summary>
    public void WatchRelated<TRelated>(
        Informer<TRelated> informer, Func<TRelated?, TRelated?, IEnumerable<NamespacedName>> mapToResources)
        where TRelated : class, IKubernetesObject<TRelated>
    {
        _informers.Add(informer);
        informer.AddHandler((old, current) =>
        {
            foreach (var key in mapToResources(old, current))
            {
                Enqueue(key);
            }
        });
    }

    /// <summary>Delays the first reconcile until these informers have synced too.</summary>
    public void WaitFor(IEnumerable<IInformer> informers) => _informers.AddRange(informers);

    /// <summary>Waits for the informers, which run elsewhere. On cancellation, running reconciles finish.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(_informers.Select(informer => informer.WaitForSyncAsync(cancellationToken)));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }

        await using var shutDown = cancellationToken.UnsafeRegister(_ => Queue.Dispose(), null);
        await Task.WhenAll(Enumerable.Range(0, options.Workers).Select(_ => WorkAsync(cancellationToken)));
    }

    public void Dispose() => Queue.Dispose();

    void Enqueue(NamespacedName key) => Queue.AddAfter(key, options.Debounce, IsUrgent(key));

    bool IsUrgent(NamespacedName key)
    {
        foreach (var (informer, isUrgent) in _primaries)
        {
            if (informer.Get(key) is { } resource)
            {
                return isUrgent?.Invoke(resource) ?? false;
            }
        }

        return true; // A deleted resource needs cleanup.
    }

    async Task WorkAsync(CancellationToken stopping)
    {
        await Task.Yield(); // Otherwise a reconcile that never awaits would keep other workers from starting.
        while (await Queue.GetAsync() is { } key)
        {
            try
            {
                await ReconcileAsync(key, stopping);
            }
            finally
            {
                Queue.Done(key);
            }
        }
    }

    async Task ReconcileAsync(NamespacedName key, CancellationToken stopping)
    {
        var id = Interlocked.Increment(ref _reconcileCount).ToString(CultureInfo.InvariantCulture);
        using var scope = logger.BeginScope(
            (KeyValuePair<string, object>[])[new("namespace", key.Namespace), new("name", key.Name), new("reconcileId", id)]);
        using var timeout = new CancellationTokenSource(options.ReconcileTimeout ?? Timeout.InfiniteTimeSpan, time);
        try
        {
            var result = await reconciler.ReconcileAsync(key, timeout.Token);
            Queue.Forget(key);
            if (result.RequeueAfter is { } delay)
            {
                Queue.AddAfter(key, delay, IsUrgent(key));
            }
        }
        catch (KubernetesApiException refusal) when (refusal.IsConflict || refusal.IsNotFound)
        {
            LogOutrun(logger, key, refusal.Message); // Another client was faster; the caches will catch up.
            Queue.AddRateLimited(key, IsUrgent(key));
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            LogTooSlow(logger, key, options.ReconcileTimeout!.Value.TotalSeconds);
            Queue.AddRateLimited(key, IsUrgent(key));
        }
        catch (Exception exception) when (stopping.IsCancellationRequested
            && exception is ObjectDisposedException or OperationCanceledException)
        {
            LogAbandoned(logger, key); // a process that has lost its lease closes its clients at once
        }
#pragma warning disable CA1031 // A failed reconcile must not stop the worker. Its resource is retried.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            LogFailed(logger, exception is KubernetesApiException or KubernetesUnreachableException ? null : exception, key, Queue.Failures(key) + 1, exception.Message);
            Queue.AddRateLimited(key, IsUrgent(key), (exception as KubernetesApiException)?.RetryAfter ?? TimeSpan.Zero);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Key}: {Reason}; requeued")]
    static partial void LogOutrun(ILogger logger, NamespacedName key, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Key}: the reconcile was abandoned, as this process is exiting")]
    static partial void LogAbandoned(ILogger logger, NamespacedName key);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "{Key}: the reconcile took longer than {Seconds} s and was cancelled")]
    static partial void LogTooSlow(ILogger logger, NamespacedName key, double seconds);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Key}: the reconcile failed ({Failures} in a row): {Reason}")]
    static partial void LogFailed(ILogger logger, Exception? exception, NamespacedName key, int failures, string reason);
}
