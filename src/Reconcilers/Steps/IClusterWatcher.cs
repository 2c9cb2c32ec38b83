using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Watches the servers of every cluster in the background, for work that cannot wait for the next reconcile. A watcher
/// implements only the members that it needs. A reconcile calls them in the order in which they are declared, up to
/// <see cref="AfterReconcile"/>. Reconciles of one cluster never overlap, but those of different clusters do.
/// </summary>
public interface IClusterWatcher
{
    /// <summary>A reconcile begins. The cluster may have been deleted.</summary>
    void BeforeReconcile(NamespacedName key)
    {
    }

    /// <summary>Adds the watcher's own findings to what the reconcile has observed.</summary>
    ClusterObservation AddFindings(ClusterObservation observation) => observation;

    /// <summary>Gives the watcher the cluster's current spec and servers.</summary>
    void BeforePlan(ClusterView view)
    {
    }

    /// <summary>Gives the watcher the planned steps. None of them starts until the task has completed.</summary>
    Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context) => Task.CompletedTask;

    /// <summary>
    /// Called before a step interrupts the replication of these servers, so that the watcher can first lift the setting
    /// that makes their master refuse writes without a replica.
    /// </summary>
    /// <returns>False if the interruption would make a master refuse writes.</returns>
    Task<bool> TryPrepareInterruptionAsync(
        NamespacedName key, IReadOnlyList<ServerReference> servers, CancellationToken cancellationToken) =>
        Task.FromResult(true);

    /// <summary>The reconcile has reported its status. A reconcile that throws does not call this.</summary>
    void AfterReconcile(ClusterView view)
    {
    }

    /// <summary>Stops watching a cluster that was deleted.</summary>
    void Forget(NamespacedName key);

    /// <summary>
    /// Wraps <paramref name="work"/> so that the watcher's background polling of the servers runs for as long as it
    /// does.
    /// </summary>
    Func<CancellationToken, Task> WithBackgroundLoop(Func<CancellationToken, Task> work) => work;

    /// <summary>The operator is shutting down, and waits for this task before it exits.</summary>
    Task FinishAsync() => Task.CompletedTask;
}
