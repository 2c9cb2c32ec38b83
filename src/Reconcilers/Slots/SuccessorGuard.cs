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
                _marks = [.. (await Task.WhenAll(Successor.Targets.Select(FindMarksAsync))).OfType<RedirectMove>()];
            }

            if (_marks is not [] && !await SendIfUnmarkedAsync(Pause))
            {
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

    /// <summary>Tries once. What is left goes to <see cref="OpenSlots"/>.</summary>
    async Task MarkIfPromotedAsync(RedirectMove[] marks)
    {
        try
        {
            if (marks is not []
                && (await Context.ReadNodesAsync(Successor.Server, default)).Myself is { IsMaster: true } myself)
            {
                Stop();
                foreach (var mark in marks)
                {
                    await (mark with { Slots = mark.Slots.Intersect(myself.Slots) }).ExecuteAsync(Context, default);
                }
            }
        }
        catch (RedisException)
        {
            _marks = [];
        }
    }

    async Task<bool> SendIfUnmarkedAsync(RedisCommand command) =>
        (await Context.ExecuteAsync(Successor.Server, [Info], WhyNotHold, [command], default)).Replies is not null;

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

    /// <summary>Null if the target has no keys of the master's open slots, or does not say.</summary>
    async Task<RedirectMove?> FindMarksAsync(NodeReference target)
    {
        try
        {
            var open = (await Context.ReadNodesAsync(target.Server, default)).Myself?.Importing ?? [];
            var slots = SlotSet.Of([.. open.Where(one => one.Peer == Successor.Source).Select(one => one.Slot)]);
            RedisCommand[] commands = [.. slots.Select(ClusterCommands.CountKeysInSlot)];
            return !slots.IsEmpty
                && await Context.ExecuteAsync(target.Server, _ => null, commands, default) is ({ } counts, _)
                && SlotCounts.WithKeys(slots, counts) is { IsEmpty: false } moved
                    ? new RedirectMove(Successor.Server, moved, target, IsOwner: true) { Broken = Successor.Broken }
                    : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }
}

/// <summary>A replica of the master <paramref name="Source"/>, whose slots move to the targets.</summary>
sealed record Successor(
    ServerReference Server,
    NodeId Source,
    IReadOnlyList<NodeReference> Targets,
    BrokenTransfers Broken,
    StepContext Context);
