namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Moves slots by CLUSTER SETSLOT and MIGRATE. The order makes it safe: importing on the target, migrating on the
/// source, the keys, the owner on the target, the owner on the source (redis #7116). Each step waits for the answer to
/// the one before, so no key is ever out of reach and the next call sees where to go on.
/// </summary>
public sealed class SetSlotMover(TimeProvider time) : ISlotMover
{
    // Each SETSLOT and COUNTKEYSINSLOT takes microseconds; this many together take some milliseconds.
    const int MaxPipeline = 1024;

    public async Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var views = await SlotMoveView.AskBothAsync(move, cancellationToken);
        if (!SlotSituation.TryRead(move, views.Source, views.Target, out var situation, out var reason))
        {
            return SlotMoveResult.NotReady(reason);
        }

        move.Broken.Observe(views.Source.Server);
        var run = new SetSlotRun(move, situation, time, started);
        await run.MoveOpenAsync(cancellationToken);
        await run.MoveClosedAsync(MaxPipeline, cancellationToken);
        return run.Result;
    }
}
