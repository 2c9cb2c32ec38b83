namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Starts a native slot migration between two masters; <see cref="SlotMoveJob"/> shows its progress. Servers reject one
/// while a slot is open, so open slots are first finished key by key.
/// </summary>
public sealed class NativeSlotMover(SlotMoveMethod method, TimeProvider time) : ISlotMover
{
    static readonly RedisCommand<RedisInfo> Stats = ServerCommands.Info("stats");
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> GetMinReplicas =
        ServerCommands.ConfigGet(ReadOnlyMarker.Directive);

    /// <summary>
    /// Limits the keys per slot migration job on Valkey, which blocks while it deletes them. Redis deletes them in the
    /// background, and needs no limit.
    /// </summary>
    public JobSizer Size { get; init; } = new();

    public async Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken)
    {
        var views = await SlotMoveView.QueryBothAsync(move, cancellationToken);
        if (!SlotMoveState.TryRead(move, views.Source, views.Target, out var state, out var reason))
        {
            return SlotMoveResult.NotReady(reason);
        }

        if (!state.Open.IsEmpty)
        {
            return await new SetSlotMover(time).MoveAsync(move with { Slots = state.Open }, cancellationToken);
        }

        var result = new SlotMoveResult(state.Moved, 0, state.Obstacles);
        if (state.Closed.IsEmpty)
        {
            return result;
        }

        var lags = new SlotMoveObstacles(result.Obstacles);
        if (!await new ReplicaConfirmation(move, lags, time).AwaitAsync(SlotSet.Empty, bytes: 0, cancellationToken))
        {
            return result with { Obstacles = lags.All };
        }

        var slots = method == SlotMoveMethod.ValkeyJob
            ? await SelectJobSlotsAsync(move.Source.Session, state.Closed, cancellationToken)
            : state.Closed;
        var side = method == SlotMoveMethod.ValkeyJob ? move.Source : move.Target;
        var reply = method == SlotMoveMethod.ValkeyJob
            ? await SendAsync(side.Session, SlotJobCommands.StartValkeyJob(slots, move.Target.Id), cancellationToken)
            : await StartTaskAsync(side.Session, slots, cancellationToken);
        if (!reply.IsError)
        {
            return result with { Started = slots };
        }

        var kind = reply.ErrorCode == "NOPERM" ? SlotMoveObstacleKind.NoPermission : SlotMoveObstacleKind.Refused;
        var obstacle = new SlotMoveObstacle(
            kind, slots, $"{side.Session.Endpoint} refused to move slots {slots}: {reply.ErrorText}");
        return result with { Obstacles = [.. result.Obstacles, obstacle] };
    }

    /// <summary>
    /// Starts a native Redis slot import, unless a switchover to a standby has made the target read-only since
    /// planning, or does so concurrently. The import would then lose its keys: see
    /// <see cref="ClusterInfo.HasSlotTasks"/>.
    /// </summary>
    static async Task<RespValue> StartTaskAsync(IRedisSession target, SlotSet slots, CancellationToken token)
    {
        if (ReadOnlyMarker.Read(GetMinReplicas.Read(await SendAsync(target, GetMinReplicas, token))) == 0)
        {
            var start = SlotJobCommands.StartRedisTask(slots);
            var replies = await target.ExecuteAsync([start, GetMinReplicas], ReplyTimeout, token);
            if (replies[0].IsError || ReadOnlyMarker.Read(GetMinReplicas.Read(replies[1])) == 0)
            {
                return replies[0];
            }

            await SendAsync(target, SlotJobCommands.CancelRedisTask(start.Read(replies[0])), token);
        }

        return RespValue.Error($"it has {ReadOnlyMarker.Directive} set, and could drop the migrated keys");
    }

    static async Task<RespValue> SendAsync(IRedisSession server, RedisCommand command, CancellationToken token) =>
        (await server.ExecuteAsync([command], ReplyTimeout, token))[0];

    async Task<SlotSet> SelectJobSlotsAsync(IRedisSession source, SlotSet slots, CancellationToken token)
    {
        var keys = new List<long>();
        foreach (var queries in slots.Select(ClusterCommands.CountKeysInSlot).Chunk(1024))
        {
            var replies = await source.ExecuteAsync(queries, ReplyTimeout, token);
            keys.AddRange(replies.Select(reply => Replies.Integer(reply.ThrowIfError())));
        }

        var stats = Stats.Read(await SendAsync(source, Stats, token));
        return Size.TakeNext(slots, keys, stats.LatestFork);
    }
}
