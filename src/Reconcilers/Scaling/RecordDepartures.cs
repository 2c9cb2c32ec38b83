using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>Keeps the <see cref="Departure"/>s in step with the planned moves.</summary>
static class RecordDepartures
{
    /// <summary>Returns the annotation as it should be. It changes with the plan, not with each moved slot.</summary>
    public static AnnotationChange Of(ClusterView view, SlotPlan plan) => Departure.Annotation.To(
        plan.Remaining > 0 ? Extend(view, plan)
        : Departure.All(view) is [_, ..] all && HasNoCopies(view)
            ? [.. all.GroupBy(departure => departure.Shard).Select(shard => Retire(view, shard)).OfType<Departure>()]
        : Departure.All(view));

    static List<Departure> Extend(ClusterView view, SlotPlan plan)
    {
        var moves = plan.Transfers.Select(move => (move.From, move.To, move.Slots))
            .Concat(plan.Jobs.Select(job => (job.From, job.To, job.Slots)))
            .Select(move => (From: plan.Holders[move.From], To: plan.Holders[move.To], move.Slots))
            .ToList();

        // The keys of a slot that returns to a shard, as after a revert, are not left over from its departure. But the
        // record stays until the copies that it proves outdated are gone, and no slot moves before that.
        var arrivals = moves.Where(move => move.From.Shard != move.To.Shard && HasNoStrayKeys(view))
            .ToLookup(move => move.To.Shard);
        var departures = Departure.All(view).Select(departure => departure with
        {
            Slots = departure.Slots.Except(SlotSet.UnionOf(arrivals[departure.Shard].Select(move => move.Slots))),
        }).ToList();

        var open = SlotSet.UnionOf(view.Masters.Select(master => master.Server.OpenSlots));
        foreach (var leaving in moves.GroupBy(move => move.From.Master?.Id, (_, all) => all.ToList()))
        {
            if (leaving[0].From.Master is { Server.Info.ReplicationId: { } history } source)
            {
                var recorded = departures.FindAll(departure => departure.IsFrom(source)).Select(one => one.Slots);
                var foreign = open.Intersect(source.Server.Slots).Except(OpenSlots.OpenedBy(view, source).Slots);
                var slots = SlotSet.UnionOf(recorded.Concat(leaving.Select(move => move.Slots))).Except(foreign);
                departures.RemoveAll(departure => departure.IsFrom(source));
                departures.Add(new(source.Shard, history, slots));
            }
        }

        return
        [
            .. departures.Where(departure => !departure.Slots.IsEmpty)
                .OrderBy(departure => departure.Shard)
                .ThenBy(departure => departure.History, StringComparer.Ordinal),
        ];
    }

    /// <summary>Whether all servers answer, and no master has keys in slots of others.</summary>
    static bool HasNoCopies(ClusterView view) =>
        view.Unreachable.Count == 0 && HasNoStrayKeys(view) && !view.Masters.Any(master => master.Server.IsMovingSlots);

    static bool HasNoStrayKeys(ClusterView view) =>
        view.Observation is { StrayKeys.Count: 0, UnsearchedMasters.Count: 0 };

    /// <summary>
    /// Returns what must stay recorded for a shard whose slots have left; null once its replicas have replicated that.
    /// Under load they are always a little behind, so they are compared with the offset of an earlier reconcile.
    /// </summary>
    static Departure? Retire(ClusterView view, IGrouping<int, Departure> shard)
    {
        if (view.LeaderOf(shard.Key) is not { Server.Info.ReplicationId: { } history } master)
        {
            return null;
        }

        var end = shard.ToList() is [{ End: { } recorded } only] && only.IsFrom(master)
            ? recorded
            : master.Server.Info.MasterOffset;
        return view.ReplicasOf(master.Id).Select(replica => replica.Server.Info)
            .All(replica => replica.ReplicationId == history && replica.ReplicaOffset >= end)
                ? null
                : new(shard.Key, history, SlotSet.UnionOf(shard.Select(departure => departure.Slots)), end);
    }
}
