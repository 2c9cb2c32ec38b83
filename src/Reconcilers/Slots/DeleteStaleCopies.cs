using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Deletes the keys that a promoted replica holds in slots that its former master still owns. A master that is cut off
/// just as it takes over migrated slots keeps them, because its replica is elected without them. The master can become
/// a replica only after these slots have moved, and they must not move onto outdated copies of their keys.
/// </summary>
/// <remarks>
/// The replication IDs prove that the copies are outdated, so this is no guess (law 10). The former master still writes
/// the history from which its replica branched off, so it has the current state of every key in its slots. A
/// server without slots was not elected, but has only stopped replicating, and may hold writes of its own.
/// </remarks>
public static class DeleteStaleCopies
{
    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Of([.. view.Observation.StrayKeys.Keys.Select(id => FindStep(view, id)).OfType<IStep>()]);

    /// <summary>Returns the step for a master with stray keys; null if none of them is known to be outdated.</summary>
    public static DeleteStaleKeys? FindStep(ClusterView view, NodeId holderId) => (
        from holder in view.Masters
        where holder.Id == holderId && holder.Server is { Slots.IsEmpty: false, Info.FormerReplicationId: not null }
        from owner in view.MembersOf(holder.Shard)
        where owner.Server.IsMaster && owner.Server.Info.ReplicationId == holder.Server.Info.FormerReplicationId
        let slots = view.Observation.StrayKeys[holderId].Intersect(owner.Server.Slots)
        where !slots.IsEmpty
        select new DeleteStaleKeys(holder.Reference, owner.MemberRef, slots, owner.Server.Info.ReplicationId!))
        .FirstOrDefault();
}

/// <summary>Deletes a master's keys in slots that its former master owns, for about a second.</summary>
/// <param name="Holder">The promoted replica.</param>
/// <param name="Owner">The former master.</param>
/// <param name="ReplicationId">The history that the former master continues, and the holder branched from.</param>
public sealed record DeleteStaleKeys(ServerReference Holder, MemberReference Owner, SlotSet Slots, string ReplicationId)
    : IRepair
{
    const int SlotsPerPipeline = 16;
    const int KeysPerSlot = 500;

    static readonly TimeSpan TimeBudget = TimeSpan.FromSeconds(1);
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");
    static readonly RedisCommand Asking = new("ASKING");

    public IReadOnlyList<ServerReference> Servers => [Holder, Owner.Server];

    public StepLabel Label => new("delete-stale-keys", Holder.Pod);

    public string Description => $"delete the outdated copies of {Owner}'s keys on {Holder}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var deleted = 0;
        StepOutcome? obstacle = null;
        var remaining = Slots;
        while (!remaining.IsEmpty && obstacle is null && !IsTimeUp())
        {
            var slots = remaining.Take(SlotsPerPipeline);
            (var count, obstacle) = await DeleteBatchAsync(slots, context, cancellationToken);
            deleted += count;
            remaining = count == 0 ? remaining.Except(slots) : remaining;
        }

        if (deleted > 0)
        {
            return StepOutcome.Done(
                "StaleKeysDeleted",
                $"deleted {Plural.Of(deleted, "key")} on {Holder} in slots {Slots}: its former master {Owner} took "
                + "over these slots while it was cut off, and has the current keys");
        }

        // Redis 8.4+ does not report the slots of stray keys, so they may turn out to be elsewhere.
        return obstacle ?? StepOutcome.Refused(ReportStrayKeys.ExplainHidden(Holder.Pod), ReportStrayKeys.Reason);

        // Each call starts at the first slot again, so the budget must not expire before a slot with keys is reached.
        bool IsTimeUp() => deleted > 0 && context.Time.GetElapsedTime(start) >= TimeBudget;
    }

    /// <summary>Deletes up to <see cref="KeysPerSlot"/> keys in each slot. Returns how many, or why none.</summary>
    async Task<(int Count, StepOutcome? Obstacle)> DeleteBatchAsync(
        SlotSet slots, StepContext context, CancellationToken token)
    {
        var listing = await SendAsync(slots, slot => [ListKeys(slot)], context, token);
        if (FindObstacle(listing) is { } notListed)
        {
            return (0, notListed);
        }

        // Each slot has three replies, of which the second is the list.
        var keys = slots.Zip(listing.Replies!.Chunk(3), (slot, replies) => ListKeys(slot).Read(replies[1]))
            .SelectMany(names => names)
            .ToLookup(key => SlotHash.Of(key));
        if (keys.Count == 0)
        {
            return (0, null);
        }

        if (await context.CheckAsync(Owner.Server, [Replication], CheckOwner, token) is { } objection)
        {
            return (0, StepOutcome.Skipped(objection));
        }

        // One command per key: an importing server rejects a command with several keys if one of them has expired.
        var deletion = await SendAsync(
            slots, slot => keys[slot].SelectMany(key => new[] { Asking, new("UNLINK", key) }), context, token);
        if (deletion.Replies?.Any(reply => reply.ErrorCode == "NOPERM") == true)
        {
            await GuardPermissions.GrantAsync(
                async command => (await context.ExecuteAsync(Holder, _ => null, [command], token)).Replies);
        }

        return FindObstacle(deletion) is { } notDeleted ? (0, notDeleted) : (keys.Sum(slot => slot.Count()), null);
    }

    /// <summary>
    /// Sends each slot's commands to the holder while it imports that slot, as it rejects them otherwise. The mark must
    /// not outlast the pipeline, or <see cref="OpenSlots"/> would take the copies for keys that have been migrated.
    /// </summary>
    async Task<(IReadOnlyList<RespValue>? Replies, string Reason)> SendAsync(
        SlotSet slots, Func<int, IEnumerable<RedisCommand>> commandsOf, StepContext context, CancellationToken token)
    {
        var commands = slots.SelectMany(slot => commandsOf(slot)
            .Prepend(ClusterCommands.SetSlotImporting(slot, Owner.Id))
            .Append(ClusterCommands.SetSlotStable(slot)));
        var wasSent = false;
        try
        {
            return await context.ExecuteAsync(Holder, [Replication], Check, [.. commands], token);
        }
        catch (RedisException) when (wasSent)
        {
            // A CLIENT PAUSE blocks the pipeline at its first deletion, and the rest is dropped with the connection.
            await context.ExecuteAsync(Holder, _ => null, [.. slots.Select(ClusterCommands.SetSlotStable)], token);
            throw;
        }

        string? Check(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
        {
            var objection = CheckHolder(nodes, answers);
            wasSent = objection is null;
            return objection;
        }
    }

    static RedisCommand<IReadOnlyList<byte[]>> ListKeys(int slot) => ClusterCommands.GetKeysInSlot(slot, KeysPerSlot);

    StepOutcome? FindObstacle((IReadOnlyList<RespValue>? Replies, string Reason) answer) =>
        answer.Replies is null ? StepOutcome.Skipped(answer.Reason)
        : answer.Replies.FirstOrDefault(reply => reply.IsError) is { IsError: true } error
            ? StepOutcome.Failed($"could not {Description}: {error.ErrorText}")
        : null;

    string? CheckOwner(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers) =>
        nodes.Myself is { IsMaster: true } myself
        && Slots.IsSubsetOf(myself.Slots)
        && !myself.Migrating.Any(open => Slots.Contains(open.Slot))
        && Replication.Read(answers[0]).ReplicationId == ReplicationId
            ? null
            : $"{Owner} may no longer have all keys of slots {Slots}";

    string? CheckHolder(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers) =>
        nodes.Myself is { IsMaster: true } myself
        && !Slots.Overlaps(myself.Slots)
        && !myself.Importing.Any(open => Slots.Contains(open.Slot))
        && Replication.Read(answers[0]).FormerReplicationId == ReplicationId
            ? null
            : $"{Holder} may have current keys in slots {Slots} by now";
}
