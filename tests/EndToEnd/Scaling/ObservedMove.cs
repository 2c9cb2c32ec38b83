using System.Diagnostics;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>A slot move that has been seen to carry keys, and the servers that take part in it.</summary>
/// <param name="Nodes">The source's CLUSTER NODES at that moment.</param>
/// <param name="Slots">The open slots, or those of the job.</param>
sealed record ObservedMove(ClusterNodesTable Nodes, NodeId TargetId, SlotSet Slots)
{
    /// <summary>The slots that must have left a source key by key, so that the fault meets moved and open ones.</summary>
    const int MovedSlots = 100;

    /// <summary>The bytes that the target of a job must have received: some hundred keys.</summary>
    const int ReceivedBytes = 50_000;

    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    public ClusterNode this[Party party] => party switch
    {
        Party.Source => Nodes.Myself!,
        Party.Target => Nodes.Find(TargetId)!,
        _ => Nodes.Nodes.Single(node => node.MasterId == this[party == Party.SourceReplica ? Party.Source : Party.Target].Id),
    };

    /// <summary>Polls the masters until one of them is in the middle of a move.</summary>
    public static async Task<ObservedMove> AwaitAsync(IReadOnlyList<RedisConnection> masters, MoveCase moveCase)
    {
        var before = await Task.WhenAll(masters.Select(master => master.ExecuteAsync(ClusterCommands.Nodes)));
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < OneAtATime.ScalesWithin;)
        {
            foreach (var (master, earlier) in masters.Zip(before))
            {
                if (await (moveCase.UsesJobs ? FindJobAsync(master, moveCase) : FindOpenSlotsAsync(master, earlier))
                    is { } move)
                {
                    return move;
                }
            }

            await Task.Delay(Tick);
        }

        throw new TimeoutException("no move was seen");
    }

    /// <summary>Waits until the source has given these slots away, and returns those that it has left.</summary>
    public async Task<SlotSet> AwaitEndAsync(RedisConnection source)
    {
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < OneAtATime.ScalesWithin;)
        {
            if ((await source.ExecuteAsync(ClusterCommands.Nodes)).Myself!.Slots is var owned && !owned.Overlaps(Slots))
            {
                return owned;
            }

            await Task.Delay(Tick);
        }

        throw new TimeoutException($"slots {Slots} do not move");
    }

    static async Task<ObservedMove?> FindOpenSlotsAsync(RedisConnection master, ClusterNodesTable earlier)
    {
        var nodes = await master.ExecuteAsync(ClusterCommands.Nodes);
        if (nodes.Myself is not { Migrating: [var first, ..] } myself
            || earlier.Myself!.Slots.Except(myself.Slots).Count < MovedSlots)
        {
            return null;
        }

        // Empty slots move on their own. Of the others, some must have lost their keys, and some must still have them.
        var slots = SlotSet.Of([.. myself.Migrating.Select(open => open.Slot)]);
        var counts = await master.ExecuteAsync([.. slots.Select(ClusterCommands.CountKeysInSlot)]);
        var moved = counts.Count(count => count == RespValue.Integer(0));
        return moved > 0 && moved < slots.Count ? new(nodes, first.Peer, slots) : null;
    }

    static async Task<ObservedMove?> FindJobAsync(RedisConnection master, MoveCase moveCase)
    {
        var isValkey = moveCase.Image.Contains("valkey", StringComparison.Ordinal);
        var jobs = await master.ExecuteAsync(isValkey ? SlotJobCommands.ValkeyJobs : SlotJobCommands.RedisTasks);
        if (jobs.FirstOrDefault(job => job is { IsExport: true, State: SlotMoveJobState.InProgress }) is not { } job)
        {
            return null;
        }

        var move = new ObservedMove(await master.ExecuteAsync(ClusterCommands.Nodes), job.Target!.Value, job.Slots);
        await using var target = await ShakenCluster.ConnectAsync(move[Party.Target]);
        var (enough, start) = (await ReadMemoryAsync() + ReceivedBytes, Stopwatch.GetTimestamp());
        while (await ReadMemoryAsync() < enough)
        {
            if (Stopwatch.GetElapsedTime(start) > TimeSpan.FromSeconds(1))
            {
                return null;
            }

            await Task.Delay(Tick);
        }

        return move;

        async Task<long> ReadMemoryAsync() =>
            (await target.ExecuteAsync(ServerCommands.Info("memory"))).Number("used_memory");
    }
}
