using Slotwise.Testing;

namespace Slotwise.Bench.Moves;

/// <summary>Servers that move slots themselves: the operator's jobs beside one unpaced job for each pair.</summary>
static class JobsBenchmark
{
    public static async Task RunAsync(CancellationToken token)
    {
        foreach (var keys in (int[])[2_000_000, 10_000_000])
        {
            await CompareAsync("valkey", "9", keys, runs: 3, token);
            await CompareAsync("redis", "8.8", keys, runs: 3, token);
        }
    }

    public static async Task CompareAsync(string product, string version, int keys, int runs, CancellationToken token)
    {
        var program = ServerPrograms.Find(product, version).Server;
        var ours = new List<ScaleOutFigures>();
        var peer = new List<ScaleOutFigures>();
        for (var run = 0; run < runs; run++)
        {
            peer.Add(await new ScaleOut(program, keys, isByHand: true).RunAsync(token));
            ours.Add(await new ScaleOut(program, keys, isByHand: false).RunAsync(token));
        }

        Line($"{product} {version}, {keys} keys from 3 to 5 shards (median of {runs})", run => run.Seconds, "s");
        Line("client's longest call meanwhile", run => run.LongestCall, "ms");
        Line("jobs", run => run.Forks, "forks");
        Line("all forks, estimated by each source's last", run => run.ForkSeconds, "s");

        void Line(string name, Func<ScaleOutFigures, double> read, string unit) => Report.Line(
            name, ours.Select(read).Order().ElementAt(runs / 2), peer.Select(read).Order().ElementAt(runs / 2), unit);
    }
}
