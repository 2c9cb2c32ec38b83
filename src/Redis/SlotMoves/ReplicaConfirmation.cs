namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Waits until the target's replicas have all that the target has. The source has deleted the moved keys, so they are
/// lost if a replica is promoted without them.
/// </summary>
/// <remarks>
/// WAIT cannot do this: from Redis 7.2 on it covers only the writes of its own connection, and it counts backups and
/// archivers as replicas.
/// </remarks>
sealed class ReplicaConfirmation(SlotMove move, SlotMoveObstacles obstacles, TimeProvider time)
{
    /// <summary>The polls without a delay. A healthy replica needs one or two.</summary>
    const int QuickPolls = 5;

    /// <summary>How long replicas may take for small keys. A failover may be waiting for this reconcile.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    ReplicationPoint _confirmed;

    /// <summary>Returns whether all replicas have caught up in time; if not, stops the migration.</summary>
    /// <param name="sent">The slots of which keys have left the source since the last call.</param>
    /// <param name="bytes">The size of those keys.</param>
    public async Task<bool> AwaitAsync(SlotSet sent, long bytes, CancellationToken cancellationToken)
    {
        if (move.TargetReplicas.Count == 0)
        {
            return true;
        }

        // Until the target has answered, it is only known that the keys follow the last confirmed offset.
        if (!sent.IsEmpty)
        {
            move.Unreplicated.Record(sent, _confirmed with { Offset = _confirmed.Offset + 1 }, isExact: false);
        }

        var (started, limit) = (time.GetTimestamp(), Patience + (MigratePace.ExpectedStall(bytes) * 2));
        var goal = ReadGoalAsync();
        var lags = await Task.WhenAll(move.TargetReplicas.Select(FindLagAsync));
        if (Array.Find(lags, lag => lag is not null) is { } reason)
        {
            obstacles.Stop(new SlotMoveObstacle(
                SlotMoveObstacleKind.Postponed,
                SlotSet.Empty,
                $"no further key moves until the replicas of {move.Target.Name} have caught up: {reason}"));
            return false;
        }

        _confirmed = await goal;
        move.Unreplicated.Confirm(_confirmed);
        return true;

        async Task<ReplicationPoint> ReadGoalAsync()
        {
            var point = ReplicationPoint.Of(await ReadAsync(move.Target));
            if (!sent.IsEmpty)
            {
                move.Unreplicated.Record(sent, point, isExact: true);
            }

            return point;
        }

        // The first poll runs beside that of the target, so a healthy replica costs one round trip.
        async Task<string?> FindLagAsync(SlotMoveSide replica)
        {
            for (var poll = 1; ; poll++)
            {
                var info = await TryReadAsync(replica);
                if (await goal is var point && info is not null && point.IsReachedBy(info))
                {
                    return null;
                }

                if (info is not { IsMasterLinkUp: true } || time.GetElapsedTime(started) >= limit)
                {
                    return $"{replica.Name} {(info is null ? "does not answer" : "is behind")}";
                }

                if (poll >= QuickPolls)
                {
                    await Task.Delay(PollInterval, time, cancellationToken);
                }
            }
        }

        async Task<RedisInfo?> TryReadAsync(SlotMoveSide replica)
        {
            try
            {
                return await ReadAsync(replica);
            }
            catch (RedisException)
            {
                return null;
            }
        }

        async Task<RedisInfo> ReadAsync(SlotMoveSide side) =>
            Replication.Read((await side.Session.ExecuteAsync([Replication], limit, cancellationToken))[0]);
    }
}
