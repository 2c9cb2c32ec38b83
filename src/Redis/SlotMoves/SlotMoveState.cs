namespace Slotwise.Redis.SlotMoves;

/// <summary>The state of a migration's slots, as both servers report it.</summary>
sealed class SlotMoveState
{
    readonly ClusterNode _source;
    readonly ClusterNode _target;
    readonly SlotSet _migrating;
    readonly SlotSet _importing;

    SlotMoveState(SlotMove move, ClusterNode source, ClusterNode target, SlotSet knownToTarget, bool isTargetValkey)
    {
        IsTargetValkey = isTargetValkey;
        _source = source;
        _target = target;
        _migrating = Towards(source.Migrating, move.Target.Id);
        _importing = Towards(target.Importing, move.Source.Id);
        MigratingElsewhere = move.Slots.Intersect(All(source.Migrating)).Except(_migrating);

        // Redis up to 8.0 shows a slot as migrating until it gets SETSLOT, even if it knows the new owner by gossip.
        var unconfirmed = _migrating.Intersect(target.Slots);
        var ours = move.Slots.Intersect(source.Slots.Union(unconfirmed)).Except(MigratingElsewhere);
        Moved = move.Slots.Intersect(target.Slots).Except(ours).Except(MigratingElsewhere);
        Open = ours.Intersect(_migrating.Union(_importing).Union(target.Slots));
        Closed = ours.Except(Open);
        OwnedByNeither = move.Slots.Except(Moved).Except(MigratingElsewhere).Except(ours);
        UnknownToTarget = ours.Except(knownToTarget);
    }

    public bool IsTargetValkey { get; }

    /// <summary>Whether the target has slots. If not, Redis does not fail it over, even if it holds keys.</summary>
    public bool IsTargetVoter => !_target.Slots.IsEmpty;

    /// <summary>
    /// Slots of the migration that have no owner in the target server's view. The target rejects their keys until an
    /// owner is set.
    /// </summary>
    public SlotSet UnknownToTarget { get; }

    /// <summary>Slots whose migration is complete: the target owns them, and the source no longer does.</summary>
    public SlotSet Moved { get; }

    /// <summary>Slots whose migration has started on either side, or only awaits the source's confirmation.</summary>
    public SlotSet Open { get; }

    /// <summary>Slots that are to be moved, but are not yet marked as MIGRATING or IMPORTING.</summary>
    public SlotSet Closed { get; }

    /// <summary>Slots that the source is migrating to a third server, which may already have some keys.</summary>
    public SlotSet MigratingElsewhere { get; }

    /// <summary>Slots that are to be moved, but belong to neither the source nor the target server.</summary>
    public SlotSet OwnedByNeither { get; }

    public IReadOnlyList<SlotMoveObstacle> Obstacles => Array.FindAll<SlotMoveObstacle>(
        [
            new(
                SlotMoveObstacleKind.NotReady,
                MigratingElsewhere,
                $"slots {MigratingElsewhere} are being moved to another server"),
            new(SlotMoveObstacleKind.NotReady, OwnedByNeither, $"slots {OwnedByNeither} belong to neither server"),
        ],
        obstacle => !obstacle.Slots.IsEmpty);

    /// <summary>Returns false and a reason if no slot can be migrated between these servers now.</summary>
    public static bool TryRead(
        SlotMove move, SlotMoveView source, SlotMoveView target, out SlotMoveState state, out string reason)
    {
        state = null!;
        reason = FindObjection(source, move.Source.Id, move.Target.Id)
            ?? FindObjection(target, move.Target.Id, move.Source.Id)
            ?? FindEpochObjection(source, target)
            ?? "";
        if (reason.Length > 0)
        {
            return false;
        }

        state = new SlotMoveState(
            move, source.Nodes.Myself!, target.Nodes.Myself!, target.Nodes.CoveredSlots, target.Server.IsValkey);
        return true;
    }

    public bool IsOwnedByTarget(int slot) => _target.Slots.Contains(slot);

    public bool IsImporting(int slot) => _importing.Contains(slot);

    public bool IsMigrating(int slot) => _migrating.Contains(slot);

    static string? FindObjection(SlotMoveView view, NodeId id, NodeId other)
    {
        if (view.Nodes.Myself is not { } myself || myself.Id != id)
        {
            return $"the server does not have the expected node ID {id}";
        }

        if (!myself.IsMaster)
        {
            return $"{view.Endpoint} is not a master any more";
        }

        // A target whose cluster_state is not ok rejects the keys, so the migration could not finish and clients would
        // bounce between source and target.
        if (!view.Cluster.IsOk)
        {
            return $"{view.Endpoint} does not serve queries: its cluster_state is not ok";
        }

        return view.Nodes.Find(other) is { IsMaster: true, HasFailed: false }
            ? null
            : $"{view.Endpoint} does not know {other} as a healthy master";
    }

    // The target raises its epoch above all that it knows. If that does not exceed the source's, an older message from
    // the source takes the slot back, and the target deletes the keys that it just received. This was seen when slots
    // moved back and forth within a second.
    static string? FindEpochObjection(SlotMoveView source, SlotMoveView target)
    {
        var epoch = source.Nodes.Myself!.ConfigEpoch;
        if (target.Nodes.Find(source.Nodes.Myself.Id)!.ConfigEpoch < epoch)
        {
            return $"{target.Endpoint} has not yet received the latest config epoch of {source.Endpoint}";
        }

        return target.Nodes.Myself!.ConfigEpoch == epoch
            ? $"{source.Endpoint} and {target.Endpoint} have the same config epoch, "
                + "and have not resolved the collision yet"
            : null;
    }

    static SlotSet Towards(IReadOnlyList<OpenSlot> open, NodeId peer) => SlotSet.Of([.. open.Where(slot => slot.Peer == peer).Select(slot => slot.Slot)]);

    static SlotSet All(IReadOnlyList<OpenSlot> open) => SlotSet.Of([.. open.Select(slot => slot.Slot)]);
}

/// <summary>The cluster as the source or the target of a migration sees it.</summary>
sealed record SlotMoveView(RedisEndpoint Endpoint, ClusterNodesTable Nodes, ClusterInfo Cluster, RedisInfo Server)
{
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");

    public static async Task<(SlotMoveView Source, SlotMoveView Target)> QueryBothAsync(
        SlotMove move, CancellationToken cancellationToken)
    {
        var source = QueryAsync(move.Source.Session, cancellationToken);
        var target = QueryAsync(move.Target.Session, cancellationToken);
        await Task.WhenAll(source, target);
        return (await source, await target);
    }

    static async Task<SlotMoveView> QueryAsync(IRedisSession session, CancellationToken cancellationToken)
    {
        var (nodes, cluster) = (ClusterCommands.Nodes, ClusterCommands.Info);
        var replies = await session.ExecuteAsync([nodes, cluster, Info], ReplyTimeout, cancellationToken);
        return new(session.Endpoint, nodes.Read(replies[0]), cluster.Read(replies[1]), Info.Read(replies[2]));
    }
}
