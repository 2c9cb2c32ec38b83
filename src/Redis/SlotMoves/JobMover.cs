namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Starts a server's own job for slots of a pair; <see cref="SlotMoveJob"/> shows its progress. Servers start none
/// while a slot is open, so open slots are finished key by key first.
/// </summary>
public sealed class JobMover(SlotMoveMethod method, TimeProvider time) : ISlotMover
{
    /// <summary>At the end of a job, Valkey deletes its keys in one go, and serves nobody meanwhile.</summary>
    const int MostKeys = 30_000;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    public async Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken)
    {
        var views = await SlotMoveView.AskBothAsync(move, cancellationToken);
        if (!SlotSituation.TryRead(move, views.Source, views.Target, out var situation, out var reason))
        {
            return SlotMoveResult.NotReady(reason);
        }

        if (!situation.Open.IsEmpty)
        {
            return await new SetSlotMover(time).MoveAsync(move with { Slots = situation.Open }, cancellationToken);
        }

        var result = new SlotMoveResult(situation.Moved, 0, situation.Obstacles);
        if (situation.Closed.IsEmpty)
        {
            return result;
        }

        var slots = method == SlotMoveMethod.ValkeyJob
            ? await TakeSomeAsync(move.Source.Session, situation.Closed, cancellationToken)
            : situation.Closed;
        var (end, command) = method == SlotMoveMethod.ValkeyJob
            ? (move.Source, (RedisCommand)SlotJobCommands.StartValkeyJob(slots, move.Target.Id))
            : (move.Target, SlotJobCommands.StartRedisTask(slots));
        var reply = (await end.Session.ExecuteAsync([command], AnswerWithin, cancellationToken))[0];
        if (!reply.IsError)
        {
            return result with { Started = slots };
        }

        var kind = reply.ErrorCode == "NOPERM" ? SlotMoveObstacleKind.NoPermission : SlotMoveObstacleKind.Refused;
        var obstacle = new SlotMoveObstacle(
            kind, slots, $"{end.Session.Endpoint} refused to move slots {slots}: {reply.ErrorText}");
        return result with { Obstacles = [.. result.Obstacles, obstacle] };
    }

    static async Task<SlotSet> TakeSomeAsync(IRedisSession source, SlotSet slots, CancellationToken token)
    {
        var (taken, keys) = (0, 0L);
        var questions = slots.Select(ClusterCommands.CountKeysInSlot).Chunk(1024);
        foreach (var counts in questions.TakeWhile(_ => keys <= MostKeys))
        {
            taken += (await source.ExecuteAsync(counts, AnswerWithin, token))
                .Count(reply => (keys += Replies.Integer(reply.ThrowIfError())) <= MostKeys);
        }

        return slots.Take(Math.Max(1, taken));
    }
}
