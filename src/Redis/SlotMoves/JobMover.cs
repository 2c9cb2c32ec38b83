namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Starts a native slot migration between two masters; <see cref="SlotMoveJob"/> shows its progress. Servers reject one
/// while a slot is open, so open slots are first finished key by key.
/// </summary>
public sealed class JobMover(SlotMoveMethod method, TimeProvider time) : ISlotMover
{
    static readonly RedisCommand<RedisInfo> Stats = ServerCommands.Info("stats");
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> GetMinReplicas =
        ServerCommands.ConfigGet(ReadOnlyMarker.Directive);

    /// <summary>For Valkey only. Redis deletes in the background, so its pause does not grow with the job.</summary>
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
        var end = method == SlotMoveMethod.ValkeyJob ? move.Source : move.Target;
        var reply = method == SlotMoveMethod.ValkeyJob
            ? await AskAsync(end.Session, SlotJobCommands.StartValkeyJob(slots, move.Target.Id), cancellationToken)
            : await StartTaskAsync(end.Session, slots, cancellationToken);
        if (!reply.IsError)
        {
            return result with { Started = slots };
        }

        var kind = reply.ErrorCode == "NOPERM" ? SlotMoveObstacleKind.NoPermission : SlotMoveObstacleKind.Refused;
        var obstacle = new SlotMoveObstacle(
            kind, slots, $"{end.Session.Endpoint} refused to move slots {slots}: {reply.ErrorText}");
        return result with { Obstacles = [.. result.Obstacles, obstacle] };
    }

    /// <summary>
    /// Starts a Redis task, unless a switchover has made the target read-only since planning or does so concurrently.
    /// The task would then lose its keys: see <see cref="ClusterInfo.HasSlotTasks"/>.
    /// </summary>
    static async Task<RespValue> StartTaskAsync(IRedisSession target, SlotSet slots, CancellationToken token)
    {
        if (ReadOnlyMarker.Read(GetMinReplicas.Read(await AskAsync(target, GetMinReplicas, token))) == 0)
        {
            var start = SlotJobCommands.StartRedisTask(slots);
            var replies = await target.ExecuteAsync([start, GetMinReplicas], AnswerWithin, token);
            if (replies[0].IsError || ReadOnlyMarker.Read(GetMinReplicas.Read(replies[1])) == 0)
            {
                return replies[0];
            }

            await AskAsync(target, SlotJobCommands.CancelRedisTask(start.Read(replies[0])), token);
        }

        return RespValue.Error($"it has {ReadOnlyMarker.Directive} set, and could drop the migrated keys");
    }

    static async Task<RespValue> AskAsync(IRedisSession server, RedisCommand command, CancellationToken token) =>
        (await server.ExecuteAsync([command], AnswerWithin, token))[0];

    async Task<SlotSet> TakeSomeAsync(IRedisSession source, SlotSet slots, CancellationToken token)
    {
        var keys = new List<long>();
        foreach (var questions in slots.Select(ClusterCommands.CountKeysInSlot).Chunk(1024))
        {
            var replies = await source.ExecuteAsync(questions, AnswerWithin, token);
            keys.AddRange(replies.Select(reply => Replies.Integer(reply.ThrowIfError())));
        }

        var stats = Stats.Read(await AskAsync(source, Stats, token));
        return Size.TakeNext(slots, keys, stats.LatestFork);
    }
}
