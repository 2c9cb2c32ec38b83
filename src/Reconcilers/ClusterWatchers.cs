using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Fencing;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>
/// The list of background watchers. It forwards each call to all of them, in the order of the list. A watcher's
/// exception is reported, and stops neither the other watchers nor the reconcile, which may have a master to replace.
/// </summary>
public sealed class ClusterWatchers : IClusterWatcher
{
    readonly IReadOnlyList<IClusterWatcher> _all;
    readonly WatcherFaultHandler _onFault;

    /// <param name="onFault">Null to let exceptions fail the reconcile.</param>
    public ClusterWatchers(IReadOnlyList<IClusterWatcher> watchers, WatcherFaultHandler? onFault = null) =>
        (_all, _onFault) = (watchers, onFault ?? ((_, _, fault) => ExceptionDispatchInfo.Throw(fault)));

    /// <summary>Creates the operator's watchers. A new watcher is registered here, and nowhere else.</summary>
    public ClusterWatchers(
        ClusterCaches caches,
        IKubernetesApi kubernetes,
        IRedisServers redis,
        IPasswordSource passwords,
        IEventRecorder events,
        TimeProvider time,
        ILogger logger)
    {
        _onFault = new WatcherFaults(caches.Clusters.Get, events, time, logger).Report;
        _all =
        [
            new FenceWatch(new(caches, kubernetes, redis, passwords, events, time, logger), _onFault),
            new MemoryGuard(redis, time, RequestReconcile, _onFault),
            new ClosedBusLinks(),
            new SuccessorWatch(),
            new JobWatch(events, _onFault),
            new Heartbeats(redis, time, RequestReconcile, _onFault),
        ];
    }

    /// <summary>Raised when a watcher has found something that a reconcile of the cluster must handle.</summary>
    public event Action<NamespacedName>? ReconcileRequested;

    public void BeforeReconcile(NamespacedName key) => ForEach(key, watcher => watcher.BeforeReconcile(key));

    public ClusterObservation AddFindings(ClusterObservation observation)
    {
        ForEach(observation.Key, watcher => observation = watcher.AddFindings(observation));
        return observation;
    }

    public void BeforePlan(ClusterView view) => ForEach(view.Observation.Key, watcher => watcher.BeforePlan(view));

    public async Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context)
    {
        foreach (var watcher in _all)
        {
            try
            {
                await watcher.BeforeStepsAsync(view, steps, context);
            }
#pragma warning disable CA1031 // no fault of a watcher may keep the steps from running
            catch (Exception e)
#pragma warning restore CA1031
            {
                _onFault(view.Observation.Key, watcher, e);
            }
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

    public void AfterReconcile(ClusterView view) =>
        ForEach(view.Observation.Key, watcher => watcher.AfterReconcile(view));

    public void Forget(NamespacedName key) => ForEach(key, watcher => watcher.Forget(key));

    public Func<CancellationToken, Task> WithBackgroundLoop(Func<CancellationToken, Task> work) =>
        _all.Aggregate(work, (inner, watcher) => watcher.WithBackgroundLoop(inner));

    public Task FinishAsync() => Task.WhenAll(_all.Select(watcher => watcher.FinishAsync()));

    void RequestReconcile(NamespacedName key) => ReconcileRequested?.Invoke(key);

    void ForEach(NamespacedName key, Action<IClusterWatcher> call)
    {
        foreach (var watcher in _all)
        {
            try
            {
                call(watcher);
            }
#pragma warning disable CA1031 // no fault of a watcher may keep a reconcile from planning
            catch (Exception e)
#pragma warning restore CA1031
            {
                _onFault(key, watcher, e);
            }
        }
    }
}
