using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Gives each replica a <see cref="SuccessorGuard"/> while slots leave its master. The guards run beside the passes, as
/// a pass that waits for a silent master can end after the failover.
/// </summary>
public sealed class SuccessorWatch
{
    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, List<SuccessorGuard>> _guards = [];

    /// <summary>Ends once the replicas of lost masters are held, so that the pass may promote them.</summary>
    public async Task FollowAsync(ClusterView view, IEnumerable<IStep> steps, StepContext context)
    {
        var running = Replace(view.Observation.Key, []);
        List<SuccessorGuard> guards = [];
        foreach (var successor in FindSuccessors(view, steps, context))
        {
            var guard = running.Find(one => one.Successor.Server == successor.Server && !one.Loop.IsCompleted)
                ?? new SuccessorGuard(successor);
            guard.Successor = successor;
            guards.Add(guard);
        }

        Replace(view.Observation.Key, guards);
        running.Except(guards).ToList().ForEach(guard => guard.Stop());
        await Task.WhenAll(
            guards.Where(guard => view.Find(guard.Successor.Source) is null).Select(guard => guard.LookAsync()));

        // A loop that has failed fails this pass.
        await Task.WhenAll(running.Select(guard => guard.Loop).Where(loop => loop.IsFaulted));
    }

    public void Forget(NamespacedName key) => Replace(key, []).ForEach(guard => guard.Stop());

    static IEnumerable<Successor> FindSuccessors(ClusterView view, IEnumerable<IStep> steps, StepContext context)
    {
        var open = from target in view.Masters
                   where !view.Spec.Paused
                   from source in target.Server.Myself.Importing.Select(slot => slot.Peer).Distinct()
                   select (Source: source, Target: target.Node);
        var planned = steps.OfType<MoveSlots>().Select(move => (Source: move.Source.Id, move.Target));
        return from move in open.Concat(planned).DistinctBy(move => (move.Source, move.Target.Id))
               group move.Target by move.Source into targets
               from replica in view.Members
               where replica.Server.Myself.MasterId == targets.Key
               let broken = OpenSlots.BrokenOf(view, replica)
               select new Successor(replica.Reference, targets.Key, [.. targets], broken, context);
    }

    /// <returns>The guards that the cluster had.</returns>
    List<SuccessorGuard> Replace(NamespacedName key, List<SuccessorGuard> guards)
    {
        lock (_lock)
        {
            _guards.Remove(key, out var before);
            if (guards.Count > 0)
            {
                _guards[key] = guards;
            }

            return before ?? [];
        }
    }
}
