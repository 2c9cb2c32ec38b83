namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Starts a server's own job for slots of a pair; <see cref="SlotMoveJob"/> shows its progress. Servers start none
/// while a slot is open, so open slots are finished key by key first.
/// </summary>
public sealed class JobMover(SlotMoveMethod method, TimeProvider time) : ISlotMover
{
    static readonly RedisCommand<RedisInfo> Stats = ServerCommands.Info("stats");
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    /// <summary>For Valkey. Redis deletes in the background, so its pause does not grow with the job.</summary>
    public JobSize Size { get; init; } = new();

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

    async Task<SlotSet> TakeSomeAsync(IRedisSession source, SlotSet slots, CancellationToken token)
    {
        var keys = new List<long>();
        foreach (var questions in slots.Select(ClusterCommands.CountKeysInSlot).Chunk(1024))
        {
            var replies = await source.ExecuteAsync(questions, AnswerWithin, token);
            keys.AddRange(replies.Select(reply => Replies.Integer(reply.ThrowIfError())));
        }

        var stats = Stats.Read((await source.ExecuteAsync([Stats], AnswerWithin, token))[0]);
        return Size.TakeNext(slots, keys, stats.LatestFork);
    }
}
