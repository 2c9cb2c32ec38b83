using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Runs a <see cref="JobGuard"/> for each migration job whose target has replicas. This runs in the background, because
/// a reconcile that waits for an unresponsive replica outlasts most jobs.
/// </summary>
public sealed class JobWatch(IEventRecorder events, WatcherFaultHandler onFault) : IClusterWatcher
{
    readonly WatchRegistry<List<JobGuard>> _clusters = new();

    public void BeforePlan(ClusterView view) => UnreplicatedMoves.Of(view).Observe(view);

    /// <summary>Starts guards for running jobs and for those that the steps start, and stops the others.</summary>
    public Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context)
    {
        var running = _clusters.Remove(view.Observation.Key) ?? [];
        var guards = new List<JobGuard>();
        foreach (var (source, target, slots) in view.Spec.Paused ? [] : FindJobs(view, steps))
        {
            // A running guard keeps the replicas that it began with, even if one of them no longer answers.
            var guard = running.Find(one => one.Job.Target.Id == target.Id && one.Job.Slots.Overlaps(slots));
            if (guard is not null)
            {
                guard.Job = guard.Job with { Slots = slots };
                guards.Add(guard);
            }
            else if (Describe(view, source, target, slots) is { Replicas.Count: > 0 } job)
            {
                var (cluster, key) = (view.Observation.Cluster, view.Observation.Key);
                guards.Add(new JobGuard(
                    job,
                    context,
                    message => events.Record(cluster, EventType.Warning, "MoveCancelled", "Cancel", message),
                    fault => onFault(key, this, fault)));
            }
        }

        _clusters.Update(view.Observation.Key, _ => guards.Count > 0 ? guards : null);
        running.Except(guards).ToList().ForEach(guard => guard.Stop());
        return Task.CompletedTask;
    }

    public void Forget(NamespacedName key) => _clusters.Remove(key)?.ForEach(guard => guard.Stop());

    static IEnumerable<(Member Source, Member Target, SlotSet Slots)> FindJobs(
        ClusterView view, IReadOnlyList<IStep> steps)
    {
        var reported =
            from master in view.Masters
            from job in master.Server.Jobs
            where job.State == SlotMoveJobState.InProgress
            select (Source: job.Source, Target: job.Target, job.Slots);
        var planned =
            from move in steps.OfType<MoveSlots>()
            where move.Method != SlotMoveMethod.SetSlot
            select (Source: (NodeId?)move.Source.Id, Target: (NodeId?)move.Target.Id, move.Slots);
        return
            from job in reported.Concat(planned).DistinctBy(job => job.Target)
            let source = job.Source is { } id ? view.Find(id) : null
            let target = job.Target is { } id ? view.Find(id) : null
            where source is not null && target is not null
            select (source, target, job.Slots);
    }

    static GuardedJob Describe(ClusterView view, Member source, Member target, SlotSet slots) => new(
        target.MemberRef,
        target.Server.MoveMethod,
        slots,
        [.. MoveSafety.ReplicasOf(view, target).Select(replica => replica.Reference)],
        view.Observation.Usage.LargeKeys.In(slots).Select(key => key.CommandBytes).DefaultIfEmpty().Max(),
        UnreplicatedMoves.Of(view).Between(source.Shard, target.Shard));
}
