using System.Diagnostics;
using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;

namespace Slotwise.Bench.Backups;

/// <summary>How long a fork lives with a store that has 100 ms of latency, beside the same store without.</summary>
static class UploadBenchmark
{
    const int Runs = 3;

    /// <summary>Of 1,000 hexadecimal digits. Large values leave a fork quickly, and so need a quick store.</summary>
    const int Keys = 600_000;

    static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(100);

    public static async Task MeasureAsync(CancellationToken token)
    {
        Report.Header();
        await using var distant = new DistantStore();
        await distant.StartAsync(token);
        foreach (var shards in new[] { 1, 3 })
        {
            await using var cluster = await LocalCluster.StartAsync("redis 8.8", shards, 0, "--rdbcompression", "no");
            await cluster.FillAsync(Keys, digits: 1000);
            foreach (var scheme in new[] { "s3", "azure" })
            {
                using var store = distant.Open(scheme);
                List<TimeSpan> far = [];
                List<TimeSpan> near = [];

                // The first copy compiles the code.
                await CopyAsync(cluster, store, token);
                while (far.Count < Runs)
                {
                    distant.Latency = Latency;
                    far.Add(await CopyAsync(cluster, store, token));
                    distant.Latency = TimeSpan.Zero;
                    near.Add(await CopyAsync(cluster, store, token));
                }

                var name = $"fork of {shards} x {Keys / shards / 1000} MB to {scheme}, 100 ms away beside local";
                Report.Line(name, Report.Median(far).TotalSeconds, Report.Median(near).TotalSeconds, "s");
            }
        }
    }

    /// <returns>The time from the forks until the last of them has ended.</returns>
    static async Task<TimeSpan> CopyAsync(LocalCluster cluster, IStore store, CancellationToken token)
    {
        await using var servers =
            await ConnectedCluster.OpenAsync(cluster.ListAsync, SystemPlatform.Instance, new(), token);
        using var cut = new ConsistentCut(servers, token);
        await cut.MakeAsync();
        var time = Stopwatch.StartNew();
        var copying = Workers.RunAsync(
            [.. cut.Snapshots],
            int.MaxValue,
            (snapshot, stop) => SnapshotUpload.Write(snapshot, store, "shard", key: null, progress: null, stop),
            token);
        foreach (var node in Enumerable.Range(0, cluster.Nodes.Count))
        {
            await LocalCluster.UntilAsync(async () =>
                copying.IsCompleted || (await cluster.InfoAsync(node))["rdb_bgsave_in_progress"] == "0");
        }

        time.Stop();
        await copying;
        return time.Elapsed;
    }
}
