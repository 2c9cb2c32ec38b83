using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Migrates slots from one master to another for about a second, or starts a server-side migration. The step resumes
/// slots that are open between the two, even if one side has lost its mark, and skips those that have moved. Progress
/// is read from the servers, so the step can be repeated or abandoned.
/// </summary>
/// <param name="Method">The migration method, which both servers must support.</param>
/// <param name="Others">All other members. Their cluster-node-timeout is raised too while a large key moves.</param>
/// <param name="SourceSet">The source's StatefulSet, which records the old timeout in case the operator dies.</param>
public sealed record MoveSlots(
    MemberReference Source,
    MemberReference Target,
    SlotSet Slots,
    SlotMoveMethod Method,
    IReadOnlyList<MemberReference> Others,
    ObjectReference SourceSet) : IStep
{
    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    /// <summary>Whether the target may evict keys, and so lose them, to free memory for the move.</summary>
    public bool AllowEviction { get; init; }

    /// <summary>
    /// The configured cluster-node-timeout. Timeouts are never computed from a server's own higher value, which may be
    /// left over from an earlier large key.
    /// </summary>
    public required TimeSpan NodeTimeout { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Source.Server, Target.Server];

    /// <summary>How many sources may be sending slots to the target at once, sharing its free memory.</summary>
    public int Senders { get; init; } = 1;

    public ServerReference? Shared => Senders > 1 ? Target.Server : null;

    /// <summary>
    /// Whether the step starts new moves to reshape the cluster; false if it finishes interrupted ones.
    /// </summary>
    public bool Reshapes { get; init; }

    /// <summary>
    /// The refusal to report if the target lacks a search index of the source, and the migration does not copy it.
    /// </summary>
    public Refusal? MissingIndexRefusal { get; init; }

    /// <summary>
    /// The search for keys that a move would damage; null for an interrupted move, which must finish.
    /// </summary>
    public FragileKeySearch? Search { get; init; }

    /// <summary>
    /// Sizes server-side slot migration jobs from the source's earlier ones; null when finishing an interrupted move.
    /// </summary>
    public JobSizer? JobSizer { get; init; }

    /// <summary>What the target needs before keys are sent to it. The move then starts in the next reconcile.</summary>
    public ReplicaJobReset? Reset { get; init; }

    /// <summary>Whether writes to the source or target shard were recently throttled for lack of memory.</summary>
    public bool IsThrottled { get; init; }

    public OpenedSlots Opened { get; init; } = new();

    public MoveSafety Safety { get; init; } = MoveSafety.None;

    public string Reason { get; init; } = "an earlier move was interrupted";

    public int Stage => Reshapes ? Stages.Reshaping : Stages.Redis;

    public bool MovesSlots => true;

    public StepLabel Label => new("move-slots", Source.Server.Pod);

    public string Description => $"move {Plural.Of(Slots.Count, "slot")} from {Source} to {Target}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (Reset is not null && Method == SlotMoveMethod.SetSlot)
        {
            return await Reset.ExecuteAsync(Target.Server, context, cancellationToken);
        }

        if (Search is not null)
        {
            var narrowed = await Search.NarrowAsync(this with { Search = null }, context, cancellationToken);
            var (outcome, method) = narrowed switch
            {
                MoveSlots harmless => (await harmless.ExecuteAsync(context, cancellationToken), harmless.Method),
                StepOutcome instead => (instead, (SlotMoveMethod?)null),
            };
            return outcome.Event == "KeyTooLarge" && method != Method
                ? outcome with { Message = $"{outcome.Message}, or {FragileKeySearch.AvoidKeyByKey}" }
                : outcome;
        }

        if (await IndexComparison.RefuseAsync(this, context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        var toSource = await OpenAsync(Source.Server, context, cancellationToken);
        await using var source = toSource.Session;
        if (source is null)
        {
            return StepOutcome.Skipped(toSource.Reason);
        }

        var toTarget = await OpenAsync(Target.Server, context, cancellationToken);
        await using var target = toTarget.Session;
        if (target is null)
        {
            return StepOutcome.Skipped(toTarget.Reason);
        }

        await using var replicas = new ReplicaSessions();
        if (await replicas.OpenAsync(Safety, context, cancellationToken) is { } absence)
        {
            return StepOutcome.Skipped(absence);
        }

        return await MoveAsync(source, target, replicas.Sides, context, cancellationToken);
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Source, Target, (source, target) =>
    {
        var slots = Slots.Intersect(source.Slots);
        var (_, keys, bytes) = MoveSize.Of(cluster.Seen, slots, source.Slots, source.Data.Keys, source.Data.Bytes);
        source.Data = source.Data with { Keys = source.Data.Keys - keys, Bytes = source.Data.Bytes - bytes };
        target.Data = target.Data with { Keys = target.Data.Keys + keys, Bytes = target.Data.Bytes + bytes };
        (source.Slots, target.Slots) = (source.Slots.Except(slots), target.Slots.Union(slots));
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        var (source, target) = (view.Find(Source.Id)!, view.Find(Target.Id)!);
        var size = MoveSize.Of(view, source, Slots);
        var move = new ForecastMove(source.Shard, target.Shard, Slots, size, MemoryHeadroom.OfShard(view, target));
        return [new(this, ActionKind.MoveSlots, move.Text, Reason) { Move = move }];
    }

    /// <summary>
    /// Opens one connection, or several to a Valkey server, where each SETSLOT blocks its connection until the replicas
    /// have acknowledged it.
    /// </summary>
    async Task<Opened> OpenAsync(ServerReference server, StepContext context, CancellationToken cancellationToken)
    {
        var opened = await context.OpenAsync(server, cancellationToken);
        var isQuick = Slots.Count < ParallelSession.MinSlots && !IsThrottled;
        if (opened is not IRedisSession session || Method != SlotMoveMethod.SetSlot || isQuick)
        {
            return opened;
        }

        List<IRedisSession> sessions = [session];
        try
        {
            var answers = await session.ExecuteAsync([ServerInfo], NodeTimeouts.CommandTimeout, cancellationToken);
            while (ServerInfo.Read(answers[0]).IsValkey
                && sessions.Count < ParallelSession.Connections
                && await context.OpenAsync(server, cancellationToken) is IRedisSession another)
            {
                sessions.Add(another);
            }
        }
        catch
        {
            await new ParallelSession(sessions).DisposeAsync();
            throw;
        }

        return sessions.Count > 1 ? new ParallelSession(sessions) : opened;
    }

    async Task<StepOutcome> MoveAsync(
        IRedisSession source,
        IRedisSession target,
        IReadOnlyList<SlotMoveSide> replicas,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var present = await NodeTimeouts.ReadAsync(source, cancellationToken);
        var nodeTimeout = present < NodeTimeout ? present : NodeTimeout;
        var move = new SlotMove
        {
            Source = new SlotMoveSide(source, Source.Id) { Name = $"{Source}", MemoryLimit = Safety.SourceLimit },
            Target = new SlotMoveSide(target, Target.Id) { Name = $"{Target}", MemoryLimit = Safety.TargetLimit },
            TargetReplicas = replicas,
            Unreplicated = Safety.Unreplicated,
            KeyLimit = Safety.KeyLimit,
            Slots = IsThrottled && source is ParallelSession
                ? Slots.Take(ParallelSession.MaxThrottledSlots)
                : Slots,
            Credentials = context.Replication,
            TargetPort = context.EncryptsBus(Source.Server) ? ClusterPorts.Tls : null,
            MaxStall = nodeTimeout / RaisedTimeout.StallFactor,
            AllowEviction = AllowEviction,
            Opened = Opened,
        };
        if (Shared is not { } shared)
        {
            return await AloneAsync();
        }

        var result = await context.Locks.TryRunAsync(shared, isExclusive: false, () =>
            new SetSlotMover(context.Time).MoveAsync(move with { Senders = Senders }, cancellationToken));
        return result is not null && (HasMoved(result) || result.Obstacles.All(IsUnrelatedToSharing))
            ? Explain(result)
            : await context.Locks.TryRunAsync(shared, isExclusive: true, AloneAsync)
                ?? StepOutcome.Skipped($"{Target} is busy with another move");

        Task<StepOutcome> AloneAsync() => MoveAloneAsync(move, nodeTimeout, context, cancellationToken);

        static bool IsUnrelatedToSharing(SlotMoveObstacle obstacle) => obstacle.Kind is not
            (SlotMoveObstacleKind.LargeKey or SlotMoveObstacleKind.NoMemory or SlotMoveObstacleKind.NoPermission);
    }

    async Task<StepOutcome> MoveAloneAsync(
        SlotMove move, TimeSpan nodeTimeout, StepContext context, CancellationToken cancellationToken)
    {
        ISlotMover mover = Method == SlotMoveMethod.SetSlot
            ? new SetSlotMover(context.Time)
            : new NativeSlotMover(Method, context.Time) { Size = JobSizer ?? new() };
        var result = await mover.MoveAsync(move, cancellationToken);

        // Large keys are a risk, so they move only when nothing else can.
        if (!HasMoved(result) && FindMovableLargeKey(result) is { } large)
        {
            return await MoveLargeAsync(move, large, nodeTimeout, context, cancellationToken);
        }

        var denied = result.Obstacles.FirstOrDefault(obstacle => obstacle.Kind == SlotMoveObstacleKind.NoPermission);
        return denied is null
            ? Explain(result)
            : StepOutcome.Refused(
                $"could not {Description}: {denied.Message}; undo changes to the ACL users whose names begin with "
                + "slotwise-, or restart the pods",
                "MissingRights");
    }

    /// <summary>
    /// Of the large keys that held up a slot move, returns the one whose migration would block the servers for the
    /// shortest time; null if none stays within the limit for that.
    /// </summary>
    static SlotMoveObstacle? FindMovableLargeKey(SlotMoveResult result) => result.Obstacles
        .Where(obstacle => obstacle.Kind == SlotMoveObstacleKind.LargeKey && obstacle.Stall <= SlotMove.StallLimit)
        .MinBy(obstacle => obstacle.Stall);

    /// <summary>Moves one slot with a large key while cluster-node-timeout is raised on all servers.</summary>
    async Task<StepOutcome> MoveLargeAsync(
        SlotMove move,
        SlotMoveObstacle large,
        TimeSpan nodeTimeout,
        StepContext context,
        CancellationToken cancellationToken)
    {
        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        var timeouts = new NodeTimeouts(context, SourceSet);
        IReadOnlyList<ServerReference> all = [Source.Server, Target.Server, .. Others.Select(other => other.Server)];
        var raised = large.Stall * RaisedTimeout.StallFactor;
        var refusal = await timeouts.RaiseAsync(all, nodeTimeout, raised, cancellationToken);
        try
        {
            if (refusal is not null)
            {
                return StepOutcome.Failed(
                    $"could not {Description}: {large.Message}; "
                    + $"cluster-node-timeout could not be raised for it: {refusal}");
            }

            var moveLarge = move with { Slots = large.Slots, MaxStall = large.Stall };
            return Explain(await new SetSlotMover(context.Time).MoveAsync(moveLarge, cancellationToken));
        }
        finally
        {
            // If restoring cluster-node-timeout fails, its old value stays in an annotation for the next reconcile.
            await timeouts.RestoreAsync(all, nodeTimeout, cancellationToken);
        }
    }

    static bool HasMoved(SlotMoveResult result) => !result.Moved.IsEmpty || !result.Started.IsEmpty || result.Keys > 0;

    StepOutcome Explain(SlotMoveResult result)
    {
        var found = result.Obstacles.Select(obstacle => obstacle.Key).OfType<SizedKey>();
        Safety.LargeKeys?.Record([.. found.Where(key => key.Bytes > SlotSize.LargeKey)], threshold: 0);
        if (!result.Started.IsEmpty)
        {
            var started = $"{Source} and {Target} started to move {Plural.Of(result.Started.Count, "slot")}";
            return new StepOutcome(StepResult.Done, started);
        }

        if (HasMoved(result) || result.Obstacles.Count == 0)
        {
            var moved = $"moved {Plural.Of(result.Moved.Count, "slot")} with {Plural.Of(result.Keys, "key")} from "
                + $"{Source} to {Target}";
            var overwritten = $"{moved}, and overwrote the copies of {Plural.Of(result.Overwritten, "key")} that an "
                + $"interrupted transfer had left there: clients were using the values on {Source}";
            var done = result.Overwritten > 0
                ? StepOutcome.Done("StaleKeysDeleted", overwritten)
                : new StepOutcome(StepResult.Done, moved);
            return done with { Moved = new(result.Moved, result.Keys, result.Bytes) };
        }

        var first = result.Obstacles.MinBy(obstacle => obstacle.Kind)!;
        return first.Kind switch
        {
            // The next plan may choose a migration job for the key, so this refusal is retried soon.
            SlotMoveObstacleKind.KeyNeedsMemory => StepOutcome.Refused(first.Message, "KeyTooLarge") with
            {
                RetryAfter = TimeSpan.FromSeconds(15),
            },
            SlotMoveObstacleKind.LargeKey => StepOutcome.Refused(
                $"{first.Message}, more than the {SlotMove.StallLimit.TotalSeconds:0} s that are allowed: "
                + "split the key (slotwise keys NAME --all finds it)",
                "KeyTooLarge"),
            SlotMoveObstacleKind.KeyConflict => StepOutcome.Refused(first.Message, "KeyConflict"),
            SlotMoveObstacleKind.NoMemory => StepOutcome.Refused(
                $"{first.Message}: raise the memory limit",
                "InsufficientMemory"),
            SlotMoveObstacleKind.NotReady => StepOutcome.Skipped(first.Message),
            _ => StepOutcome.Failed($"could not {Description}: {first.Message}"),
        };
    }
}

/// <summary>
/// Rotates moves that may need the same server, so that one that always fails does not starve the rest.
/// </summary>
static class RoundRobin
{
    /// <summary>
    /// Returns the items, rotated by an offset that changes every 100 ms. The offset is a hash of the time, so that
    /// reconciles at regular intervals do not start with the same item.
    /// </summary>
    public static IEnumerable<T> Order<T>(DateTimeOffset at, IReadOnlyList<T> all)
    {
        var scattered = unchecked((ulong)(at.ToUnixTimeMilliseconds() / 100) * 0x9E37_79B9_7F4A_7C15) >> 32;
        var first = all.Count == 0 ? 0 : (int)(scattered % (ulong)all.Count);
        return all.Skip(first).Concat(all.Take(first));
    }
}
