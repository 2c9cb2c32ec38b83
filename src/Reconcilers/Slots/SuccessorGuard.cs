using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Guards a replica whose master is migrating slots away: if the master is lost, pauses the replica's writes until it
/// is promoted and has the same slots marked MIGRATING. Redis replicas do not know of migrations, so clients of a
/// promoted one would recreate keys that have already moved, and hide their values.
/// </summary>
sealed class SuccessorGuard
{
    /// <summary>
    /// How often to poll for the replica's promotion. Reads cannot be paused, so they miss the keys that have already
    /// migrated until the promoted server is set to MIGRATING.
    /// </summary>
    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long the master must be unresponsive before its replica's writes are paused, as that also blocks
    /// replication.
    /// </summary>
    static readonly TimeSpan MinUnresponsive = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The write pause, renewed by every check. It is left to expire, as CLIENT UNPAUSE would also lift other clients'
    /// pauses.
    /// </summary>
    static readonly RedisCommand Pause = new("CLIENT", "PAUSE", 1500, "WRITE");

    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");

    /// <summary>The MIGRATING states to set on the replica once it is promoted; empty while it is not paused.</summary>
    volatile RedirectMove[] _marks = [];
    volatile bool _isStopped;
    Task _refresh = Task.CompletedTask;

    public SuccessorGuard(Successor successor)
    {
        Successor = successor;
        Loop = RunAsync();
    }

    /// <summary>The guarded replica and its master's slot migrations, as of the last reconcile.</summary>
    public Successor Successor { get; set; }

    public Task Loop { get; }

    StepContext Context => Successor.Context;

    public void Stop() => _isStopped = true;

    /// <summary>
    /// Pauses writes on a replica that has lost its master in the middle of a slot migration, if keys have already
    /// moved, so that clients cannot recreate those keys after its promotion.
    /// </summary>
    public async Task CheckAsync()
    {
        try
        {
            if (_marks is [] && await SendIfUnmarkedAsync(ServerCommands.Ping))
            {
                await FindMarksAsync();
            }
            else if (_marks is not [] && _refresh.IsCompleted)
            {
                // The master may be alive, only cut off from this replica, and start migrating more slots. Refresh the
                // list in the background, so that an unresponsive target does not delay the pause.
                _refresh = FindMarksAsync();
            }

            if (_marks is not [] && !await SendIfUnmarkedAsync(Pause))
            {
                await _refresh;
                _marks = [];
            }
        }
        catch (RedisException)
        {
            // The replica does not answer. The regular reconcile reports that.
            _marks = [];
        }
    }

    async Task RunAsync()
    {
        for (var checkedAt = Context.Time.GetTimestamp(); !_isStopped;)
        {
            await Task.Delay(Tick, Context.Time);
            if (Context.Time.GetElapsedTime(checkedAt) >= CheckInterval)
            {
                await CheckAsync();
                checkedAt = Context.Time.GetTimestamp();
            }

            await MarkIfPromotedAsync(_marks);
        }
    }

    async Task MarkIfPromotedAsync(RedirectMove[] marks)
    {
        try
        {
            if (marks is not []
                && (await Context.ReadNodesAsync(Successor.Server, default)).Myself is { IsMaster: true } myself)
            {
                Stop();
                var owned = marks.Select(mark => mark with { Slots = mark.Slots.Intersect(myself.Slots) });
                await Task.WhenAll(owned.Select(mark => SetSlotRetry.RunAsync(() => TryMarkAsync(mark), Context.Time)));
            }
        }
        catch (RedisException)
        {
            // The next poll retries.
        }
    }

    /// <returns>False if setting MIGRATING failed. Writes then stay paused for the next attempt.</returns>
    async Task<bool> TryMarkAsync(RedirectMove mark)
    {
        try
        {
            if ((await mark.ExecuteAsync(Context, default)).Result != StepResult.Failed)
            {
                return true;
            }

            await Context.ExecuteAsync(Successor.Server, _ => null, [Pause], default);
            return false;
        }
        catch (RedisException)
        {
            return false;
        }
    }

    async Task<bool> SendIfUnmarkedAsync(RedisCommand command) =>
        await Context.ExecuteAsync(Successor.Server, [Info], WhyNotPause, [command], default) is not string;

    string? WhyNotPause(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
    {
        var info = Info.Read(answers[0]);
        var isUnresponsive = info.TimeSinceMasterIo >= MinUnresponsive
            && nodes.Find(Successor.Source) is { PingSentMs: > 0 } source
            && info.ClockMilliseconds - source.PingSentMs >= MinUnresponsive.TotalMilliseconds;
        return nodes.Myself is not { Migrating: [] } myself ? "the server knows the open slots"
            : myself.IsMaster ? null
            : myself.MasterId != Successor.Source ? "the replica follows another master"
            : info.IsMasterSyncInProgress || (info.IsMasterLinkUp && !isUnresponsive)
                ? "the replica is connected to its master"
            : null;
    }

    async Task FindMarksAsync()
    {
        var (server, _, moves, opened, context) = Successor;
        var marks = await Task.WhenAll(moves.Select(async move =>
            new RedirectMove(server, await move.FindStartedSlotsAsync(opened, context), move.Target, IsOwner: true)
            {
                Opened = opened,
            }));
        _marks = Array.FindAll(marks, mark => !mark.Slots.IsEmpty);
    }
}

/// <summary>A replica of the master <paramref name="Source"/>, which is migrating slots away.</summary>
sealed record Successor(
    ServerReference Server,
    NodeId Source,
    IReadOnlyList<OpenMove> Moves,
    OpenedSlots Opened,
    StepContext Context);
