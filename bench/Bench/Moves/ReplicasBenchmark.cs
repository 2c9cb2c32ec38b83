using Slotwise.Testing;

namespace Slotwise.Bench.Moves;

/// <summary>What replicas cost a key-by-key move, which waits for them after each batch.</summary>
static class ReplicasBenchmark
{
    const int Keys = 1_000_000;
    const int Runs = 3;

    public static async Task RunAsync(CancellationToken token)
    {
        var program = ServerPrograms.Find("redis", "7.0").Server;
        var (with, without) = (new List<double>(), new List<double>());
        for (var run = 0; run < Runs; run++)
        {
            with.Add((await new ScaleOut(program, Keys, isByHand: false).RunAsync(token)).Seconds);
            without.Add((await new ScaleOut(program, Keys, isByHand: false) { Replicas = 0 }.RunAsync(token)).Seconds);
        }

        Report.Line(
            $"redis 7.0, {Keys} keys from 3 to 5 shards, with and without replicas (median of {Runs})",
            with.Order().ElementAt(Runs / 2),
            without.Order().ElementAt(Runs / 2),
            "s");
    }
}
