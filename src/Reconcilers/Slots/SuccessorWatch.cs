using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Runs a <see cref="SuccessorGuard"/> for each replica of a master that is migrating slots away, to pause its writes
/// during a failover until it is set to MIGRATING too. This runs in the background, because a reconcile that waits for
/// an unresponsive master can outlast the failover.
/// </summary>
public sealed class SuccessorWatch : IClusterWatcher
{
    readonly WatchRegistry<Watched> _clusters = new();

    /// <summary>
    /// Starts and stops the monitoring of replicas whose masters migrate slots. Completes once those that have lost
    /// their master have paused writes, so that steps may promote them.
    /// </summary>
    public async Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context)
    {
        var (earlier, running) = _clusters.Remove(view.Observation.Key) ?? new([], []);
        var moves = OpenMove.Find(view, steps, earlier);

        // Keep monitoring a replica that did not answer in this reconcile, because it may still be elected.
        var guards = running.FindAll(guard => !guard.Loop.IsCompleted
            && view.Unreachable.Contains(guard.Successor.Server.Pod)
            && moves.Exists(move => move.Source == guard.Successor.Source));
        List<Task> checks = [];
        foreach (var successor in FindSuccessors(view, moves, context))
        {
            var guard = running.Find(one => one.Successor.Server == successor.Server && !one.Loop.IsCompleted)
                ?? new SuccessorGuard(successor);
            guard.Successor = successor;
            guards.Add(guard);
            checks.Add(view.Find(successor.Source) is null ? guard.CheckAsync() : Task.CompletedTask);
        }

        _clusters.Update(view.Observation.Key, _ => moves.Count > 0 ? new(moves, guards) : null);
        running.Except(guards).ToList().ForEach(guard => guard.Stop());

        // A loop that has thrown was replaced above. Rethrow its exception, so that it is reported.
        await Task.WhenAll(checks.Concat(running.Select(guard => guard.Loop).Where(loop => loop.IsFaulted)));
    }

    public void Forget(NamespacedName key) => _clusters.Remove(key)?.Guards.ForEach(guard => guard.Stop());

    static IEnumerable<Successor> FindSuccessors(ClusterView view, List<OpenMove> moves, StepContext context) =>
        from leaving in moves.GroupBy(move => move.Source)
        from replica in view.Members
        where replica.Server.Myself.MasterId == leaving.Key
        select new Successor(
            replica.Reference, leaving.Key, [.. leaving], OpenSlots.OpenedBy(view, replica), context);

    sealed record Watched(List<OpenMove> Moves, List<SuccessorGuard> Guards);
}
