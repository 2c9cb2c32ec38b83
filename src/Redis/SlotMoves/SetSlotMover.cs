namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Migrates slots with CLUSTER SETSLOT and MIGRATE, in the safe order: IMPORTING on the target, MIGRATING on the
/// source, the keys, NODE on the target, NODE on the source (redis #7116). Each step waits for the previous reply, so
/// every key stays reachable and the next call can resume.
/// </summary>
public sealed class SetSlotMover(TimeProvider time) : ISlotMover
{
    // Each SETSLOT and COUNTKEYSINSLOT takes microseconds; this many together take some milliseconds.
    const int MaxPipeline = 1024;

    public async Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var views = await SlotMoveView.QueryBothAsync(move, cancellationToken);
        if (!SlotMoveState.TryRead(move, views.Source, views.Target, out var state, out var reason))
        {
            return SlotMoveResult.NotReady(reason);
        }

        var run = new SetSlotRun(move, state, views.Source.Server, time, started);
        await run.AwaitReplicasAsync(cancellationToken);
        await run.MoveOpenAsync(cancellationToken);
        await run.MoveClosedAsync(MaxPipeline, cancellationToken);
        return run.Result;
    }
}
