using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// A slot migration that may be in progress between two masters. Only these two know of it, and one node or zone
/// failure can take down both, so each reconcile passes its moves on to the next in memory.
/// </summary>
/// <param name="Open">The slots that the target was last seen to import.</param>
/// <param name="Planned">The slots that a step may have opened since.</param>
sealed record OpenMove(NodeId Source, MemberReference Target, int TargetShard, SlotSet Open, SlotSet Planned)
{
    /// <summary>Whether the importing master is lost. The master that replaces it becomes the target.</summary>
    public bool IsTargetLost { get; init; }

    public static List<OpenMove> Find(ClusterView view, IEnumerable<IStep> steps, IEnumerable<OpenMove> earlier)
    {
        var planned = steps.OfType<MoveSlots>().ToList();
        var present =
            from target in view.Masters
            let marks = target.Server.Myself.Importing
            let moves = planned.FindAll(move => move.Target.Id == target.Id)
            from source in marks.Select(mark => mark.Peer).Union(moves.Select(move => move.Source.Id))
            select new OpenMove(
                source,
                target.MemberRef,
                target.Shard,
                ImportedFrom(source, marks),
                SlotSet.UnionOf(moves.Where(move => move.Source.Id == source).Select(move => move.Slots)));
        var remembered =
            from move in earlier
            where move.IsTargetLost || view.Find(move.Target.Id) is not { Server.IsMaster: true }
            where move.MayBeOpen(view)
            select move with
            {
                IsTargetLost = true,
                Target = view.MasterOf(move.TargetShard)?.MemberRef ?? move.Target,
            };
        return view.Spec.Paused ? [] : [.. present.Concat(remembered).DistinctBy(one => (one.Source, one.Target.Id))];
    }

    /// <summary>
    /// Returns the slots of which some keys have already reached the migration's target. If the target does not answer,
    /// returns all slots that may be migrating.
    /// </summary>
    public async Task<SlotSet> FindStartedSlotsAsync(OpenedSlots opened, StepContext context) =>
        (IsTargetLost ? null : await QueryTargetAsync(context)) ?? Open.Union(Planned.Intersect(opened.Slots));

    static SlotSet ImportedFrom(NodeId source, IEnumerable<OpenSlot> marks) =>
        SlotSet.Of([.. marks.Where(mark => mark.Peer == source).Select(mark => mark.Slot)]);

    bool MayBeOpen(ClusterView view) => view.Find(Source) is { } source
        ? source.Server.IsMaster && source.Server.OpenSlots.Overlaps(Open.Union(Planned))
        : view.Members is [] || view.Members.Any(one => one.Server.NodeTable.Find(Source) is { Slots.IsEmpty: false });

    async Task<SlotSet?> QueryTargetAsync(StepContext context)
    {
        try
        {
            var nodes = await context.ReadNodesAsync(Target.Server, default);
            if (nodes.Myself is not { IsMaster: true } myself || myself.Id != Target.Id)
            {
                return null;
            }

            var slots = ImportedFrom(Source, myself.Importing);
            RedisCommand[] commands = [.. slots.Select(ClusterCommands.CountKeysInSlot)];
            return slots.IsEmpty ? slots
                : (await context.ExecuteAsync(Target.Server, _ => null, commands, default)).Replies is { } counts
                    ? SlotCounts.WithKeys(slots, counts)
                : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }
}
