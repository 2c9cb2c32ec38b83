namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Starts a server's own job for slots of a pair; <see cref="SlotMoveJob"/> shows its progress. Servers start none
/// while a slot is open, so open slots are finished key by key first.
/// </summary>
public sealed class JobMover(SlotMoveMethod method, TimeProvider time) : ISlotMover
{
    /// <summary>
    /// At the end of a job, Valkey holds writes back until the target has caught up, and then deletes the job's keys
    /// in one go. Both take longer with every key.
    /// </summary>
    const int KeysPerJob = 8000;

    /// <summary>Each job forks the source. A large server stands still for that as long as for more keys.</summary>
    const int ForkedBytesPerKey = 200_000;

    static readonly RedisCommand<RedisInfo> Memory = ServerCommands.Info("memory");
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
        var memory = Memory.Read((await source.ExecuteAsync([Memory], AnswerWithin, token))[0]).UsedMemory;
        var (taken, keys, most) = (0, 0L, Math.Max(KeysPerJob, memory / ForkedBytesPerKey));
        var questions = slots.Select(ClusterCommands.CountKeysInSlot).Chunk(256);
        foreach (var counts in questions.TakeWhile(_ => keys <= most))
        {
            taken += (await source.ExecuteAsync(counts, AnswerWithin, token))
                .Count(reply => (keys += Replies.Integer(reply.ThrowIfError())) <= most);
        }

        return slots.Take(Math.Max(1, taken));
    }
}
