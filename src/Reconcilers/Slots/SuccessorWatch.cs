using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Gives each replica a <see cref="SuccessorGuard"/> while slots leave its master. The guards run beside the passes, as
/// a pass that waits for a silent master can end after the failover.
/// </summary>
public sealed class SuccessorWatch : IClusterWatcher
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, Watched> _clusters = [];

    /// <summary>Ends once the replicas of lost masters are held, so that the pass may promote them.</summary>
    public async Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context)
    {
        var (earlier, running) = Replace(view.Observation.Key, Watched.Nothing);
        var moves = OpenMove.Find(view, steps, earlier);

        // A replica that has missed one question may still be elected.
        var guards = running.FindAll(guard => !guard.Loop.IsCompleted
            && view.Unreachable.Contains(guard.Successor.Server.Pod)
            && moves.Exists(move => move.Source == guard.Successor.Source));
        List<Task> looks = [];
        foreach (var successor in FindSuccessors(view, moves, context))
        {
            var guard = running.Find(one => one.Successor.Server == successor.Server && !one.Loop.IsCompleted)
                ?? new SuccessorGuard(successor);
            guard.Successor = successor;
            guards.Add(guard);
            looks.Add(view.Find(successor.Source) is null ? guard.LookAsync() : Task.CompletedTask);
        }

        Replace(view.Observation.Key, new(moves, guards));
        running.Except(guards).ToList().ForEach(guard => guard.Stop());

        // A loop that has failed fails this pass.
        await Task.WhenAll(looks.Concat(running.Select(guard => guard.Loop).Where(loop => loop.IsFaulted)));
    }

    public void Forget(NamespacedName key) => Replace(key, Watched.Nothing).Guards.ForEach(guard => guard.Stop());

    static IEnumerable<Successor> FindSuccessors(ClusterView view, List<OpenMove> moves, StepContext context) =>
        from leaving in moves.GroupBy(move => move.Source)
        from replica in view.Members
        where replica.Server.Myself.MasterId == leaving.Key
        select new Successor(replica.Reference, leaving.Key, [.. leaving], OpenSlots.BrokenOf(view, replica), context);

    /// <returns>What the cluster had.</returns>
    Watched Replace(NamespacedName key, Watched watched)
    {
        lock (_lock)
        {
            _clusters.Remove(key, out var before);
            if (watched.Moves.Count > 0)
            {
                _clusters[key] = watched;
            }

            return before ?? Watched.Nothing;
        }
    }

    sealed record Watched(List<OpenMove> Moves, List<SuccessorGuard> Guards)
    {
        public static readonly Watched Nothing = new([], []);
    }
}
