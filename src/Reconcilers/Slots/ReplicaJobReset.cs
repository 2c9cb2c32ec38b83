using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Makes a target's replicas forget its last migration job, before slots of that job arrive key by key. A replica of
/// Redis 8.4+ remembers that job, and on promotion deletes its keys in those of the job's slots that it does not own.
/// It would so delete the only copies of the keys that have arrived in open slots.
/// </summary>
/// <remarks>
/// No command clears the job. So the target starts and cancels the import of another slot, which replaces it. That
/// reaches the replicas in the replication stream, and so before any key does.
/// </remarks>
/// <param name="Slot">The slot of the cancelled import.</param>
public sealed record ReplicaJobReset(int Slot)
{
    /// <summary>Returns the reset that the target needs before it receives these slots; null if none.</summary>
    /// <param name="incoming">All slots that are still to move to the target.</param>
    public static ReplicaJobReset? For(Member target, SlotSet incoming)
    {
        var atRisk = FindDeletedAtPromotion(target).Intersect(incoming);
        if (atRisk.IsEmpty)
        {
            return null;
        }

        // A target that receives all slots has no other slot to name, so one slot has to move unprotected.
        var others = target.Server.Slots.Union(incoming).Complement();
        return !others.IsEmpty ? new(others.First())
            : atRisk.Count > 1 ? new(atRisk.First())
            : null;
    }

    public async Task<StepOutcome> ExecuteAsync(ServerReference target, StepContext context, CancellationToken token)
    {
        var answer = await context.ExecuteAsync(
            target,
            nodes => nodes.Myself is { IsMaster: true, Importing.Count: 0, Migrating.Count: 0 }
                ? null
                : $"{target} has open slots, or is no longer a master",
            SlotJobCommands.ReplaceLastRedisTask(Slot),
            token);
        return StepOutcome.Of(
            answer,
            $"could not prepare the replicas of {target} for slots that move key by key",
            new StepOutcome(StepResult.Done, $"the replicas of {target} have forgotten its last migration job"));
    }

    /// <summary>Returns the slots of the last job, if that was an unsuccessful import or a completed export.</summary>
    static SlotSet FindDeletedAtPromotion(Member master) =>
        master.Server.Jobs.MaxBy(job => job.UpdatedAt) is { Method: SlotMoveMethod.RedisTask } last
        && last.State is not SlotMoveJobState.InProgress
        && last.IsExport == (last.State == SlotMoveJobState.Done)
            ? last.Slots
            : SlotSet.Empty;
}
