using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Finds the keys that planned moves have too little memory for, before any slot moves. A source is searched only if
/// the memory that its sampled keys leave unexplained could be such a key.
/// </summary>
public static class LargeKeyCheck
{
    /// <summary>Returns a refusal for the known key that needs the highest memory limit; null if all fit.</summary>
    public static Refusal? Refuse(
        ClusterView view, IReadOnlyList<SlotHolder> holders, IReadOnlyList<SlotTransfer> transfers) => (
        from transfer in transfers
        from key in view.Observation.Usage.LargeKeys.In(transfer.Slots)
        select FitOf(view, holders, transfers, transfer)?.FindShortage(key))
        .MaxBy(shortage => shortage?.Limit) is { } worst
            ? new Refusal("KeyTooLarge", $"no slot moves: {worst}")
            : null;

    /// <summary>Whether a known key of this move fits only into a migration job.</summary>
    public static bool NeedsJob(ClusterView view, Member source, Member target) =>
        view.Observation.Usage.LargeKeys is { Keys.Count: > 0 } large
        && SlotPlan.Of(view) is { } plan
        && (from transfer in plan.Transfers
            where plan.Holders[transfer.From].Master == source && plan.Holders[transfer.To].Master == target
            let fit = FitOf(view, plan.Holders, plan.Transfers, transfer)!
            from key in large.In(transfer.Slots)
            select fit.CanRunJob && fit.FindShortage(key, isJob: false) is not null).Contains(true);

    /// <summary>Returns the searches that must finish before slots move, one for each source.</summary>
    public static IReadOnlyList<SearchLargeKeys> FindSearches(ClusterView view, SlotPlan plan)
    {
        if (view.Observation.Usage.LargeKeys is not { Tracker: { } tracker } large)
        {
            return [];
        }

        return
        [
            .. from leaving in plan.Transfers.GroupBy(transfer => plan.Holders[transfer.From].Master)
               let source = leaving.Key
               where source is not null && LargeKeyTracker.ThresholdOf(source) is not null
               let unexplained = FindUnexplained(view, source)
               let threshold = LargeKeyTracker.ThresholdOf(source)!.Value
               where unexplained > threshold && leaving.Any(transfer => IsTooLarge(transfer, unexplained))

               // A search stays valid until the master has gained enough memory for such a key.
               let last = large.Searches.GetValueOrDefault(source.Shard)
               let growth = unexplained - last?.Unexplained
               let search = last is null || (growth > threshold && leaving.Any(one => IsTooLarge(one, growth.Value)))
                   ? new KeySearch(SlotSet.Empty, unexplained)
                   : last
               let slots = SlotSet.UnionOf(leaving.Select(transfer => transfer.Slots)).Except(search.Searched)
               where !slots.IsEmpty
               select new SearchLargeKeys(source.Reference, source.Shard, slots, search, threshold, tracker),
        ];

        bool IsTooLarge(SlotTransfer transfer, long bytes)
        {
            var fit = FitOf(view, plan.Holders, plan.Transfers, transfer)!;
            var isJob = fit.Target is null
                ? fit.CanRunJob
                : MoveMethods.Choose(view, fit.Source, fit.Target) != SlotMoveMethod.SetSlot;
            return fit.FindShortage(new SizedKey([], bytes) { Type = "string" }, isJob) is not null;
        }
    }

    /// <summary>Returns an upper bound for the size of a key that the samples of this master have missed.</summary>
    static long FindUnexplained(ClusterView view, Member master) =>
        Math.Min(master.Server.Info.DatasetMemory, master.Server.Info.KeyMemory)
        - (long)(view.Observation.Usage.Metrics?.SampledBytes?.Of(master.Server.Slots) ?? 0);

    static KeyFit? FitOf(
        ClusterView view, IReadOnlyList<SlotHolder> holders, IReadOnlyList<SlotTransfer> all, SlotTransfer transfer) =>
        holders[transfer.From].Master is { } source
            ? new KeyFit(
                view,
                source,
                holders[transfer.To].Master,
                all.Where(other => other.To == transfer.To)
                    .Sum(other => MoveSize.Of(view, holders[other.From].Master, other.Slots).Bytes))
            : null;
}
