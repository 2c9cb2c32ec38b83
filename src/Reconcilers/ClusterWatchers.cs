using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Fencing;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>The list of background watchers. It forwards each call to all of them, in the order of the list.</summary>
public sealed class ClusterWatchers : IClusterWatcher
{
    readonly IReadOnlyList<IClusterWatcher> _all;

    public ClusterWatchers(IReadOnlyList<IClusterWatcher> watchers) => _all = watchers;

    /// <summary>Creates the operator's watchers. A new watcher is registered here, and nowhere else.</summary>
    public ClusterWatchers(
        ClusterCaches caches,
        IKubernetesApi kubernetes,
        IRedisServers redis,
        IPasswordSource passwords,
        IEventRecorder events,
        TimeProvider time,
        ILogger logger) => _all =
    [
        new FenceWatch(new(caches, kubernetes, redis, passwords, events, time, logger)),
        new MemoryGuard(redis, time, RequestReconcile),
        new SuccessorWatch(),
        new Heartbeats(redis, time, RequestReconcile),
    ];

    /// <summary>Raised when a watcher has found something that a reconcile of the cluster must handle.</summary>
    public event Action<NamespacedName>? ReconcileRequested;

    public void BeforeReconcile(NamespacedName key) => ForEach(watcher => watcher.BeforeReconcile(key));

    public ClusterObservation AddFindings(ClusterObservation observation) =>
        _all.Aggregate(observation, (found, watcher) => watcher.AddFindings(found));

    public void BeforePlan(ClusterView view) => ForEach(watcher => watcher.BeforePlan(view));

    public async Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context)
    {
        foreach (var watcher in _all)
        {
            await watcher.BeforeStepsAsync(view, steps, context);
        }
    }

    public async Task<bool> TryPrepareInterruptionAsync(
        NamespacedName key, IReadOnlyList<ServerReference> servers, CancellationToken cancellationToken)
    {
        // Call the remaining watchers even after one has refused, because some steps interrupt the servers anyway.
        var isPrepared = true;
        foreach (var watcher in _all)
        {
            isPrepared &= await watcher.TryPrepareInterruptionAsync(key, servers, cancellationToken);
        }

        return isPrepared;
    }

    public void AfterReconcile(ClusterView view) => ForEach(watcher => watcher.AfterReconcile(view));

    public void Forget(NamespacedName key) => ForEach(watcher => watcher.Forget(key));

    public Func<CancellationToken, Task> WithBackgroundLoop(Func<CancellationToken, Task> work) =>
        _all.Aggregate(work, (inner, watcher) => watcher.WithBackgroundLoop(inner));

    public Task FinishAsync() => Task.WhenAll(_all.Select(watcher => watcher.FinishAsync()));

    void RequestReconcile(NamespacedName key) => ReconcileRequested?.Invoke(key);

    void ForEach(Action<IClusterWatcher> call)
    {
        foreach (var watcher in _all)
        {
            call(watcher);
        }
    }
}
