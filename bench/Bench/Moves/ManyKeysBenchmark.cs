namespace Slotwise.Bench.Moves;

/// <summary>
/// A fourth master gets its share of ten million keys in nine equal parts: three for each way of moving, in turn.
/// </summary>
static class ManyKeysBenchmark
{
    const int Keys = 10_000_000;
    const int SlotsOfEach = 150;

    public static async Task RunAsync(CancellationToken token)
    {
        await using var masters = await MovingMasters.StartAsync(network: 99, owners: 3, token);
        await using var filler = await PacedClient.ConnectAsync(masters.Endpoints, Keys, token);
        await filler.FillAsync(bytes: 100, token);
        using var client = new ClientProcess(masters.Endpoints[0], Keys);
        await client.MeasureAsync(Task.Delay(TimeSpan.FromSeconds(5), token), token);
        await masters.MoveAsync(most: 15, token);
        var runs = new List<(int Pipeline, double Seconds, double P99)>();
        foreach (var pipeline in Enumerable.Repeat<int[]>([0, 10, 1000], 3).SelectMany(ways => ways))
        {
            var moving = pipeline == 0
                ? masters.MoveAsync(SlotsOfEach, token)
                : masters.ReshardByRedisCliAsync(3 * SlotsOfEach, pipeline, token);
            var (p99, _) = await client.MeasureAsync(moving, token);
            runs.Add((pipeline, (await moving).TotalSeconds, p99));
        }

        await masters.CheckAsync(Keys, token);
        foreach (var (pipeline, peer) in new[] { (10, "redis-cli as it is"), (1000, "a pipeline of 1000") })
        {
            Report.Line($"450 slots of ten million keys, {peer}", Median(0).Seconds, Median(pipeline).Seconds, "s");
            Report.Line($"client's p99 meanwhile, {peer}", Median(0).P99, Median(pipeline).P99, "ms");
        }

        (double Seconds, double P99) Median(int pipeline)
        {
            var own = runs.FindAll(run => run.Pipeline == pipeline);
            return (own.OrderBy(run => run.Seconds).ToList()[1].Seconds, own.OrderBy(run => run.P99).ToList()[1].P99);
        }
    }
}
