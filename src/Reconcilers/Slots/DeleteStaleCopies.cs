using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Deletes <see cref="StaleCopies"/>. They would reappear if their slots moved to that master, and a master without
/// slots can become a replica or be removed only when it is empty.
/// </summary>
public static class DeleteStaleCopies
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from holder in view.Masters
        let slots = StaleCopies.On(view, holder)
        where !slots.IsEmpty
        select Plan(view, holder, slots));

    static RuleResult Plan(ClusterView view, Member holder, SlotSet slots)
    {
        // A master that has just returned rejects writes for some seconds, and may yet become a replica by itself.
        if (!holder.Server.Cluster.IsOk || holder.Server.Slots.Overlaps(view.Owners.Contested))
        {
            var message = $"{holder} has outdated copies of keys, which are deleted once it has rejoined the cluster";
            return RuleResult.Of(new Wait("Settling", message, view.GossipInterval));
        }

        var owners =
            from owner in view.Masters
            let owned = owner.Server.Slots.Intersect(slots)
            where !owned.IsEmpty
            select new CurrentKeys(owner.MemberRef, owned, owner.Server.Info.ReplicationId);
        return RuleResult.Of(
        [
            new DeleteStaleKeys(holder.MemberRef, holder.Server.Info.ReplicationId, [.. owners])
            {
                Imported = SlotSet.Of([.. holder.Server.Myself.Importing.Select(mark => mark.Slot)]),
                MinReplicas = holder.Server.Slots.IsEmpty ? ReadOnlyMarker.Read(holder.Server.Config) : 0,
                IsSearch = holder.Server.HidesForeignKeys && view.Observation.StrayKeys.ContainsKey(holder.Id),
            },
        ]);
    }
}

/// <summary>The master that has the current keys of some slots, with its replication ID.</summary>
public sealed record CurrentKeys(MemberReference Owner, SlotSet Slots, string? History);

/// <summary>Deletes a master's outdated keys in slots that others own, for about a second.</summary>
/// <param name="History">The holder's replication ID.</param>
public sealed record DeleteStaleKeys(MemberReference Holder, string? History, IReadOnlyList<CurrentKeys> Owners)
    : IRepair
{
    const int SlotsPerPipeline = 16;
    const int KeysPerSlot = 500;

    static readonly TimeSpan TimeBudget = TimeSpan.FromSeconds(1);
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");
    static readonly RedisCommand Asking = new("ASKING");

    /// <summary>The slots that the holder has marked IMPORTING. <see cref="OpenSlots"/> closes them later.</summary>
    public required SlotSet Imported { get; init; }

    /// <summary>
    /// The min-replicas-to-write to suspend for each pipeline; 0 for none. A former master is still fenced, but takes
    /// no write from clients once it has no slots.
    /// </summary>
    public required int MinReplicas { get; init; }

    /// <summary>Whether the holder has stray keys but does not say where, so that they may be in other slots.</summary>
    public required bool IsSearch { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Holder.Server];

    public StepLabel Label => new("delete-stale-keys", Holder.Server.Pod);

    public string Description => $"delete the outdated copies of keys on {Holder}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Each call starts at the first slot again, so the budget begins at the first slot with keys.
        long? start = null;
        var (deleted, affected) = (0, SlotSet.Empty);
        StepOutcome? obstacle = null;
        foreach (var owner in Owners)
        {
            for (var remaining = owner.Slots; !remaining.IsEmpty && obstacle is null && !IsTimeUp();)
            {
                var batch = owner with { Slots = remaining.Take(SlotsPerPipeline) };
                var result = await DeleteBatchAsync(batch, context, cancellationToken);
                if (result is not int[] keys)
                {
                    obstacle = result.Value as StepOutcome;
                    break;
                }

                start ??= keys is [] ? null : context.Time.GetTimestamp();
                deleted += keys.Length;
                affected = affected.Union(SlotSet.Of(keys));
                remaining = keys is [] ? remaining.Except(batch.Slots) : remaining;
            }
        }

        if (deleted > 0)
        {
            var owners = Owners.Where(owner => owner.Slots.Overlaps(affected)).Select(owner => owner.Owner);
            return StepOutcome.Done(
                "StaleKeysDeleted",
                $"deleted {Plural.Of(deleted, "key")} that a failover during a slot move had left on {Holder}, in "
                + $"{Plural.Of(affected.Count, "slot")} from {affected.First()} on: clients use the current keys on "
                + string.Join(" and ", owners));
        }

        return obstacle ?? (IsSearch
            ? StepOutcome.Refused(ReportStrayKeys.ExplainHidden(Holder.Server.Pod), ReportStrayKeys.Reason)
            : StepOutcome.Skipped($"the outdated keys on {Holder} are gone"));

        bool IsTimeUp() => start is { } began && context.Time.GetElapsedTime(began) >= TimeBudget;
    }

    /// <summary>Deletes up to <see cref="KeysPerSlot"/> keys per slot.</summary>
    async Task<Deletion> DeleteBatchAsync(CurrentKeys batch, StepContext context, CancellationToken token)
    {
        var listing = await SendAsync(batch, slot => [ListKeys(slot)], context, token);
        if (FindObstacle(listing) is { } notListed)
        {
            return notListed;
        }

        // The replies to the commands that prepare the holder are between the lists.
        var lists = listing.Replies!.Where(reply => reply.Kind == RespKind.Array);
        var keys = batch.Slots.Zip(lists, (slot, list) => ListKeys(slot).Read(list))
            .SelectMany(names => names)
            .ToLookup(key => SlotHash.Of(key));
        if (keys.Count == 0)
        {
            return Array.Empty<int>();
        }

        if (await context.CheckAsync(
            batch.Owner.Server, [Replication], (nodes, answers) => CheckOwner(batch, nodes, answers), token) is { } why)
        {
            return StepOutcome.Skipped(why);
        }

        // One command per key: an importing server rejects a command with several keys if one of them has expired.
        var deletion = await SendAsync(
            batch, slot => keys[slot].SelectMany(key => new[] { Asking, new("UNLINK", key) }), context, token);
        int[] slots = [.. keys.SelectMany(slot => slot.Select(_ => slot.Key))];
        return FindObstacle(deletion) ?? new Deletion(slots);
    }

    /// <summary>
    /// Sends each slot's commands to the holder while it imports that slot, as it rejects them otherwise. A new mark
    /// must not outlast the pipeline: should the proof be lost, the copies would then pass for migrated keys.
    /// </summary>
    async Task<Answer> SendAsync(
        CurrentKeys batch,
        Func<int, IEnumerable<RedisCommand>> commandsOf,
        StepContext context,
        CancellationToken token)
    {
        var unmarked = batch.Slots.Except(Imported);
        var commands = batch.Slots.SelectMany(slot => unmarked.Contains(slot)
            ? commandsOf(slot)
                .Prepend(ClusterCommands.SetSlotImporting(slot, batch.Owner.Id))
                .Append(ClusterCommands.SetSlotStable(slot))
            : commandsOf(slot));
        if (MinReplicas > 0)
        {
            commands = commands
                .Prepend(ServerCommands.ConfigSet(ReadOnlyMarker.Directive, "0"))
                .Append(ServerCommands.ConfigSet(ReadOnlyMarker.Directive, $"{MinReplicas}"));
        }

        var wasSent = false;
        try
        {
            return await context.ExecuteAsync(Holder.Server, [Replication], Check, [.. commands], token);
        }
        catch (RedisException) when (wasSent && !unmarked.IsEmpty)
        {
            // A CLIENT PAUSE blocks the pipeline at its first deletion, and the rest is dropped with the connection.
            await context.ExecuteAsync(
                Holder.Server, _ => null, [.. unmarked.Select(ClusterCommands.SetSlotStable)], token);
            throw;
        }

        string? Check(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
        {
            wasSent = nodes.Myself is { IsMaster: true } myself
                && (MinReplicas > 0 ? myself.Slots.IsEmpty : !batch.Slots.Overlaps(myself.Slots))
                && !myself.Importing.Any(open => unmarked.Contains(open.Slot))
                && Replication.Read(answers[0]).ReplicationId == History;
            return wasSent ? null : $"{Holder} may have current keys in slots {batch.Slots} by now";
        }
    }

    static RedisCommand<IReadOnlyList<byte[]>> ListKeys(int slot) => ClusterCommands.GetKeysInSlot(slot, KeysPerSlot);

    StepOutcome? FindObstacle(Answer answer) =>
        answer.Replies is null ? StepOutcome.Skipped(answer.Reason)
        : answer.Replies.FirstOrDefault(reply => reply.IsError) is { IsError: true } error
            ? StepOutcome.Failed($"could not {Description}: {error.ErrorText}")
        : null;

    string? CheckOwner(CurrentKeys batch, ClusterNodesTable nodes, IReadOnlyList<RespValue> answers) =>
        nodes.Myself is { IsMaster: true } myself
        && batch.Slots.IsSubsetOf(myself.Slots)
        && !myself.Migrating.Any(open => open.Peer == Holder.Id && batch.Slots.Contains(open.Slot))
        && Replication.Read(answers[0]).ReplicationId == batch.History
            ? null
            : $"{batch.Owner} may no longer have all keys of slots {batch.Slots}";

    /// <summary>The slot of each deleted key, or the outcome that says why none was deleted.</summary>
    union Deletion(int[], StepOutcome);
}
