using System.Diagnostics;
using System.Globalization;
using Slotwise.Bench.Form;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Bench.Moves;

/// <summary>
/// The controller grows a new cluster from three shards to five. The clock runs from the first pass that wants to move
/// slots, until no source has a slot left to give.
/// </summary>
/// <param name="isByHand">The controller stops at that pass, and each pair of its plan gets one job.</param>
sealed class ScaleOut(IReadOnlyList<string> program, int keys, bool isByHand)
{
    const int Network = 98;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    readonly TaskCompletionSource<(SlotPlan Plan, long At)> _start =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The replicas of each shard.</summary>
    public int Replicas { get; init; } = 1;

    public async Task<ScaleOutFigures> RunAsync(CancellationToken token)
    {
        await using var side = new OperatorSide(Decide) { Program = program };
        await side.PrepareAsync(Network, shards: 3, Replicas, token);
        side.Go();
        await side.WaitUntilSettledAsync(token);
        var seed = new RedisEndpoint(side.Addresses[0], 6379);
        await using (var filler = await PacedClient.ConnectAsync([seed], keys, token))
        {
            await filler.FillAsync(bytes: 100, token);
        }

        using var client = new ClientProcess(seed, keys);
        await client.MeasureAsync(Task.WhenAll(side.GrowAsync(shards: 5, token), _start.Task.WaitAsync(token)), token);
        var (plan, start) = await _start.Task;
        await using var pool = new RedisConnectionPool(new() { ConnectTimeout = Patience, CommandTimeout = Patience });
        var masters = plan.Holders.Select(holder => holder.Master!).ToList();
        var nodes = masters.ConvertAll(master => pool.Get(master.Reference.Endpoint, $"{master}", null));
        var moving = MoveAsync(plan, nodes, start, token);
        var (_, longest) = await client.MeasureAsync(LingerAsync(), token);

        var (found, forks, forkSeconds) = (0L, 0L, 0.0);
        foreach (var node in nodes)
        {
            found += await node.ExecuteAsync(ServerCommands.DbSize, Patience, token);
            var stats = await node.ExecuteAsync(ServerCommands.Info("stats"), Patience, token);
            var own = Number(stats["total_forks"]) - Number(stats["sync_full"]);
            forks += own;
            forkSeconds += own * Number(stats["latest_fork_usec"]) / 1e6;
        }

        return found == keys
            ? new((await moving).TotalSeconds, longest, forks, forkSeconds)
            : throw new InvalidOperationException($"{found} of {keys} keys are there after the move");

        // A source may delete the keys after it has given their slots away.
        async Task LingerAsync()
        {
            await moving;
            await Task.Delay(TimeSpan.FromSeconds(1), token);
        }

        static long Number(string? text) => long.Parse(text!, CultureInfo.InvariantCulture);
    }

    Plan Decide(ClusterView view)
    {
        var plan = Rules.Plan(view);
        if (plan.Steps.Any(step => step is MoveSlots))
        {
            _start.TrySetResult((SlotPlan.Of(view)!, Stopwatch.GetTimestamp()));
        }

        return isByHand && _start.Task.IsCompleted ? Plan.Empty : plan;
    }

    async Task<TimeSpan> MoveAsync(SlotPlan plan, List<IRedisServer> nodes, long start, CancellationToken token)
    {
        var isValkey = plan.Holders[0].Master!.Server.Info.IsValkey;
        var waiting = isByHand ? plan.Transfers.ToList() : [];
        var running = plan.Transfers.Except(waiting).ToList();
        while (waiting.Count + running.Count > 0)
        {
            // Valkey takes all jobs at once, and Redis one for each server.
            while (waiting.Find(one => isValkey || !running.Exists(other => Clash(one, other))) is { } next)
            {
                var (node, command) = isValkey
                    ? (nodes[next.From], SlotJobCommands.StartValkeyJob(next.Slots, plan.Holders[next.To].Master!.Id))
                    : (nodes[next.To], SlotJobCommands.StartRedisTask(next.Slots));
                await node.ExecuteAsync(command, Patience, token);
                waiting.Remove(next);
                running.Add(next);
            }

            await Task.Delay(20, token);
            foreach (var source in running.Select(move => move.From).Distinct().ToList())
            {
                var owned = (await nodes[source].ExecuteAsync(ClusterCommands.Nodes, Patience, token)).Myself!.Slots;
                running.RemoveAll(move => move.From == source && !move.Slots.Overlaps(owned));
            }
        }

        return Stopwatch.GetElapsedTime(start);

        static bool Clash(SlotTransfer one, SlotTransfer other) => one.From == other.From || one.To == other.To;
    }
}

/// <param name="LongestCall">In milliseconds.</param>
sealed record ScaleOutFigures(double Seconds, double LongestCall, long Forks, double ForkSeconds);
