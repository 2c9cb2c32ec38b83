using System.Text.Json.Nodes;
using Slotwise.Bench.Footprint;

namespace Slotwise.Bench.Top;

/// <summary>What <c>slotwise top</c> costs a server, and how soon it shows a large cluster.</summary>
static class TopBenchmark
{
    const int Rounds = 15;

    /// <summary>Two looks of the live view.</summary>
    static readonly TimeSpan Round = TimeSpan.FromSeconds(4);

    public static async Task MeasureCostAsync(CancellationToken token)
    {
        await using var cluster = new InspectedCluster();
        await cluster.FormAsync(network: 120, shards: 1, replicas: 0, token);
        var master = cluster.Masters[0];

        // The CLI runs on another machine than the server, so it must not take the server's processor here.
        await InspectedCluster.RunAsync($"taskset -apc 0 {(await cluster.ReadInfoAsync(master))["process_id"]}");
        await InspectedCluster.RunAsync($"taskset -apc 1-{Environment.ProcessorCount - 1} {Environment.ProcessId}");
        var benchmark = InspectedCluster.Redis.Client[0].Replace("-cli", "-benchmark", StringComparison.Ordinal);
        using var load = InspectedCluster.Start(
            $"{benchmark} -h {master} -P 64 -r 100000 -n 2000000000 -t set > /dev/null");
        List<(double Rate, double Writing, double Others)> watched = [], alone = [];
        try
        {
            await MeasureAsync();
            while (watched.Count < Rounds)
            {
                alone.Add(await MeasureAsync());
                using var top = InspectedCluster.Start(
                    $"script -qc 'exec {OperatorProcess.Native} top {cluster.Name}' /dev/null");
                var screen = top.StandardOutput.ReadToEndAsync(token);
                watched.Add(await MeasureAsync());
                await top.StandardInput.WriteAsync('\x03');
                if (!(await screen).Contains("CMDS/S", StringComparison.Ordinal))
                {
                    throw new InvalidOperationException($"top has failed: {await screen}");
                }
            }
        }
        finally
        {
            load.Kill();
            await InspectedCluster.RunAsync($"taskset -apc 0-{Environment.ProcessorCount - 1} {Environment.ProcessId}");
        }

        var (ours, peer) = (watched.Average(one => one.Rate), alone.Average(one => one.Rate));
        Report.Line("a saturated master with top, and without", Math.Round(ours), Math.Round(peer), "writes/s");
        ReportLoss("its rate", watched.Zip(alone, (with, without) => with.Rate / without.Rate));

        // Unlike the rate, this share does not follow the machine's varying speed.
        ReportLoss("its time for writes", watched.Zip(alone, (with, without) => with.Writing / without.Writing));
        Report.Alone("its time in the commands of top", 100 * watched.Average(one => one.Others), "%");

        async Task<(double, double, double)> MeasureAsync()
        {
            var before = await cluster.ReadInfoAsync(master);
            await Task.Delay(Round, token);
            var after = await cluster.ReadInfoAsync(master);
            var seconds = (after.ClockMilliseconds - before.ClockMilliseconds)!.Value / 1e3;
            var others = after.Commands.Where(name => name != "set").Sum(name => Rise(name, "usec"));
            return (Rise("set", "calls") / seconds, Rise("set", "usec") / seconds, others / 1e6 / seconds);

            long Rise(string name, string part) =>
                after.Number($"cmdstat_{name}", part) - before.Number($"cmdstat_{name}", part);
        }
    }

    public static async Task MeasureShardsAsync(CancellationToken token)
    {
        const int Shards = 100;
        await using var cluster = new InspectedCluster();
        await cluster.FormAsync(network: 121, Shards, replicas: 1, token);
        List<TimeSpan> times = [];
        while (times.Count < 5)
        {
            var run = await InspectedCluster.RunAsync($"{OperatorProcess.Native} top {cluster.Name} -o json");
            times.Add(JsonNode.Parse(run.Output)!["shards"]!.AsArray().Count == Shards
                ? TimeSpan.FromSeconds(run.Seconds)
                : throw new InvalidOperationException($"top lacks shards: {run.Output}"));
        }

        Report.Alone($"top shows {Shards} shards with a replica each", Report.Median(times).TotalSeconds, "s");
    }

    static void ReportLoss(string what, IEnumerable<double> ratios)
    {
        var losses = ratios.Select(ratio => 100 * (1 - ratio)).ToList();
        var error = Math.Sqrt(losses.Sum(loss => Math.Pow(loss - losses.Average(), 2)) / (Rounds - 1) / Rounds);
        Report.Alone($"{what} is lower by (standard error {error:0.0} %)", losses.Average(), "%");
    }
}
