using System.Globalization;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>Looks for rare losses: one cluster grows and shrinks many times under load, while its servers stall at random (<c>make suite NAME=soak</c>).</summary>
[Collection(OneAtATime.Name)]
public sealed class SoakTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Most slots have one of them, so a slot that loses its keys shows.</summary>
    const int Keys = 30_000;

    /// <summary>Longer than the operator waits for an answer, and too short for a failover, which may lose writes.</summary>
    const double LongestStallSeconds = 2;

    static readonly TimeSpan BetweenStalls = TimeSpan.FromSeconds(3);

    /// <summary>The machine may be busy on purpose.</summary>
    static readonly TimeSpan ScalesWithin = TimeSpan.FromMinutes(10);

    [Fact(Explicit = true)]
    public async Task No_write_is_lost_while_slow_servers_grow_to_six_shards_and_shrink_to_three()
    {
        var tries = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_TRIES") ?? "1", CultureInfo.InvariantCulture);
        var cluster = (await CreateNamespaceAsync("soak")).Cluster("soak");
        await cluster.ApplyAsync(3, 1, "config: {enable-debug-command: \"yes\"}");
        await cluster.WaitUntilReadyAsync();
        await using var dataset = new Dataset(cluster, Keys);
        await dataset.WriteAsync();
        for (var number = 1; number <= tries; number++)
        {
            var start = TimeProvider.System.GetTimestamp();
            await using var load = await FullLoad.StartAsync(cluster, keys: 3000, rate: 500);
            var scaling = GrowAndShrinkAsync(cluster);
            var stalls = await StallServersAsync(cluster, new Random(number), scaling);
            await scaling;

            var reports = await load.StopAsync();
            Assert.True(reports is { Ours.IsClean: true, Theirs.IsClean: true, Ours.Redirects: > 0 }, $"try {number}\n{reports}");
            await dataset.AssertThereAsync();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"try {number} | {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0} s | {stalls} stalls | {reports.Ours.Acknowledged + reports.Theirs.Acknowledged} writes | none lost"));
        }
    }

    static async Task GrowAndShrinkAsync(TestCluster cluster)
    {
        foreach (var shards in (int[])[6, 3])
        {
            await cluster.ChangeAsync($"\"shards\": {shards}");
            await cluster.WaitUntilShapedAsync(shards, 1, ScalesWithin);
        }
    }

    /// <returns>How often a server stalled. One that starts or ends just then does not.</returns>
    static async Task<int> StallServersAsync(TestCluster cluster, Random random, Task until)
    {
        var stalls = 0;
        while (await Task.WhenAny(until, Task.Delay(BetweenStalls * random.NextDouble())) != until)
        {
            var addresses = await cluster.AddressesAsync();
            var seconds = (LongestStallSeconds * random.NextDouble() * random.NextDouble()).ToString("0.00", CultureInfo.InvariantCulture);
            var stall = await cluster.CliAsync(["-e", "-h", addresses[random.Next(addresses.Count)], "DEBUG", "SLEEP", seconds], seconds: 3);
            stalls += stall.ExitCode == 0 ? 1 : 0;
        }

        return stalls;
    }
}
