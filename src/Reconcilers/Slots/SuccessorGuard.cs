using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Replicas of Redis know of no open slots. A promoted one would create the keys anew that have moved, and so hide
/// their contents. So its writes are held from the loss of its master until it is promoted and has the marks.
/// </summary>
sealed class SuccessorGuard
{
    /// <summary>Nothing can hold reads, which miss the moved keys until the promotion is noticed.</summary>
    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    static readonly TimeSpan LooksEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>A pause also holds back what the master sends, so the replica must hear nothing from it.</summary>
    static readonly TimeSpan LeastSilence = TimeSpan.FromSeconds(2);

    /// <summary>Renewed by every look. It ends by itself, as UNPAUSE would end the pauses of others too.</summary>
    static readonly RedisCommand Pause = new("CLIENT", "PAUSE", 1500, "WRITE");

    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");

    /// <summary>What the server needs as a master; empty while it is not held.</summary>
    volatile RedirectMove[] _marks = [];
    volatile bool _isStopped;
    Task _refresh = Task.CompletedTask;

    public SuccessorGuard(Successor successor)
    {
        Successor = successor;
        Loop = RunAsync();
    }

    /// <summary>As the last pass has seen it.</summary>
    public Successor Successor { get; set; }

    public Task Loop { get; }

    StepContext Context => Successor.Context;

    public void Stop() => _isStopped = true;

    /// <summary>Holds the replica's writes if it has lost its master, and keys of open slots have left.</summary>
    public async Task LookAsync()
    {
        try
        {
            if (_marks is [] && await SendIfUnmarkedAsync(ServerCommands.Ping))
            {
                await FindMarksAsync();
            }
            else if (_marks is not [] && _refresh.IsCompleted)
            {
                // A master that has only lost its replica opens other slots. A silent target must not delay the pause.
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
            // The passes report a replica that does not answer.
            _marks = [];
        }
    }

    async Task RunAsync()
    {
        for (var looked = Context.Time.GetTimestamp(); !_isStopped;)
        {
            await Task.Delay(Tick, Context.Time);
            if (Context.Time.GetElapsedTime(looked) >= LooksEvery)
            {
                await LookAsync();
                looked = Context.Time.GetTimestamp();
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
                await Task.WhenAll(owned.Select(mark => MarkRetry.RunAsync(() => TryMarkAsync(mark), Context.Time)));
            }
        }
        catch (RedisException)
        {
            // The next tick asks again.
        }
    }

    /// <returns>False if the mark has failed. The server's writes then stay paused for the next attempt.</returns>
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

    async Task<bool> SendIfUnmarkedAsync(RedisCommand command)
    {
        var replies = await SendAsync(command);
        if (replies is [{ ErrorCode: "NOPERM" }])
        {
            await GuardRights.GrantAsync(SendAsync);
            replies = await SendAsync(command);
        }

        return replies is not null;

        async Task<IReadOnlyList<RespValue>?> SendAsync(RedisCommand one) =>
            (await Context.ExecuteAsync(Successor.Server, [Info], WhyNotHold, [one], default)).Replies;
    }

    string? WhyNotHold(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
    {
        var info = Info.Read(answers[0]);
        var isSilent = info.MasterSilentFor >= LeastSilence
            && nodes.Find(Successor.Source) is { PingSentMs: > 0 } source
            && info.ClockMilliseconds - source.PingSentMs >= LeastSilence.TotalMilliseconds;
        return nodes.Myself is not { Migrating: [] } myself ? "the server knows the open slots"
            : myself.IsMaster ? null
            : myself.MasterId != Successor.Source ? "the replica follows another master"
            : info.IsMasterSyncInProgress || (info.IsMasterLinkUp && !isSilent) ? "the replica hears from its master"
            : null;
    }

    async Task FindMarksAsync()
    {
        var (server, _, moves, broken, context) = Successor;
        var marks = await Task.WhenAll(moves.Select(async move =>
            new RedirectMove(server, await move.FindBegunAsync(broken, context), move.Target, IsOwner: true)
            {
                Broken = broken,
            }));
        _marks = Array.FindAll(marks, mark => !mark.Slots.IsEmpty);
    }
}

/// <summary>A replica of the master <paramref name="Source"/>, whose slots are leaving.</summary>
sealed record Successor(
    ServerReference Server,
    NodeId Source,
    IReadOnlyList<OpenMove> Moves,
    BrokenTransfers Broken,
    StepContext Context);
