using System.Globalization;
using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.Queues;

namespace Slotwise.Kubernetes.Controllers;

/// <summary>
/// Runs <see cref="IEntityController{T}"/> over every resource that changed, failed or asked for another pass, with one
/// pass over a resource at a time. A resource that fails is tried for ever, later and later.
/// </summary>
public sealed partial class Controller<T>(
    IEntityController<T> reconciler, ControllerOptions options, TimeProvider time, ILogger logger)
    : IDisposable
    where T : class, IKubernetesObject<T>
{
    readonly List<IInformer> _informers = [];
    readonly List<(Informer<T> Informer, Func<T, bool>? IsUrgent)> _primaries = [];
    long _passes;

    public WorkQueue<NamespacedName> Queue { get; } = new(time);

    /// <summary>The informers that must be in sync before the first pass.</summary>
    public IReadOnlyList<IInformer> Informers => _informers;

    /// <summary>
    /// Starts a pass for each change of a resource, urgent resources first. A change that <paramref name="isReport"/>
    /// accepts, such as one of the status, starts none.
    /// </summary>
    public void Watch(Informer<T> informer, Func<T, bool>? isUrgent = null, Func<T, T, bool>? isReport = null)
    {
        _informers.Add(informer);
        _primaries.Add((informer, isUrgent));
        informer.AddHandler((old, current) =>
        {
            if (old is null || current is null || isReport?.Invoke(old, current) != true)
            {
                Enqueue(NamespacedName.Of((current ?? old)!));
            }
        });
    }

    /// <summary>Starts a pass when an object that belongs to a resource changes, or changes its owner.</summary>
    public void WatchOwned<TOwned>(Informer<TOwned> informer, Func<TOwned, TOwned, bool>? isReport = null)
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

            if (after is { } owner && (before != after || isReport?.Invoke(old!, current!) != true))
            {
                Enqueue(owner);
            }
        });
    }

    /// <summary>
    /// Starts passes when an object without an owner changes. <paramref name="concerned"/> gets it before and after,
    /// null before an addition and after a deletion.
    /// </summary>
    public void WatchRelated<TRelated>(Informer<TRelated> informer, Func<TRelated?, TRelated?, IEnumerable<NamespacedName>> concerned)
        where TRelated : class, IKubernetesObject<TRelated>
    {
        _informers.Add(informer);
        informer.AddHandler((old, current) =>
        {
            foreach (var key in concerned(old, current))
            {
                Enqueue(key);
            }
        });
    }

    /// <summary>Holds the first pass back until these informers are complete too.</summary>
    public void WaitFor(IEnumerable<IInformer> informers) => _informers.AddRange(informers);

    /// <summary>Waits for the informers, which run elsewhere. Passes that run when it is cancelled end first.</summary>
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

    void Enqueue(NamespacedName key) => Queue.AddAfter(key, options.Gather, IsUrgent(key));

    bool IsUrgent(NamespacedName key)
    {
        foreach (var (informer, isUrgent) in _primaries)
        {
            if (informer.Get(key) is { } resource)
            {
                return isUrgent?.Invoke(resource) ?? false;
            }
        }

        return true; // a resource that is gone has something to clean up
    }

    async Task WorkAsync(CancellationToken stopping)
    {
        await Task.Yield(); // or a pass that never waits would keep the other workers from starting
        while (await Queue.GetAsync() is { } key)
        {
            try
            {
                await PassAsync(key, stopping);
            }
            finally
            {
                Queue.Done(key);
            }
        }
    }

    async Task PassAsync(NamespacedName key, CancellationToken stopping)
    {
        var id = Interlocked.Increment(ref _passes).ToString(CultureInfo.InvariantCulture);
        using var scope = logger.BeginScope(
            (KeyValuePair<string, object>[])[new("namespace", key.Namespace), new("name", key.Name), new("reconcileId", id)]);
        using var timeout = new CancellationTokenSource(options.PassTimeout ?? Timeout.InfiniteTimeSpan, time);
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
            LogOutrun(logger, key, refusal.Message); // somebody else was faster: the caches will show it
            Queue.AddRateLimited(key, IsUrgent(key));
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            LogTooSlow(logger, key, options.PassTimeout!.Value.TotalSeconds);
            Queue.AddRateLimited(key, IsUrgent(key));
        }
        catch (Exception exception) when (stopping.IsCancellationRequested
            && exception is ObjectDisposedException or OperationCanceledException)
        {
            LogAbandoned(logger, key); // a process that has lost its lease closes its clients at once
        }
#pragma warning disable CA1031 // whatever one pass throws must not end the worker: its resource is tried again
        catch (Exception exception)
#pragma warning restore CA1031
        {
            LogFailed(logger, exception is KubernetesApiException or KubernetesUnreachableException ? null : exception, key, Queue.Failures(key) + 1, exception.Message);
            Queue.AddRateLimited(key, IsUrgent(key), (exception as KubernetesApiException)?.RetryAfter ?? TimeSpan.Zero);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Key}: {Reason}; looking again")]
    static partial void LogOutrun(ILogger logger, NamespacedName key, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Key}: the reconcile was abandoned, as this process ends")]
    static partial void LogAbandoned(ILogger logger, NamespacedName key);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "{Key}: the reconcile took longer than {Seconds} s and was cancelled")]
    static partial void LogTooSlow(ILogger logger, NamespacedName key, double seconds);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Key}: the reconcile failed ({Failures} in a row): {Reason}")]
    static partial void LogFailed(ILogger logger, Exception? exception, NamespacedName key, int failures, string reason);
}
