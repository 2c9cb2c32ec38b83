using System.Text.Json.Nodes;
using Slotwise.Bench.Footprint;
using Slotwise.Redis;

namespace Slotwise.Bench.Top;

/// <summary><c>slotwise keys</c> on ten million keys, beside redis-cli --memkeys on all masters at once.</summary>
static class KeysBenchmark
{
    const int Keys = 10_000_000;
    const int Shards = 3;

    static string Program => OperatorProcess.Native;

    public static async Task RunAsync(CancellationToken token)
    {
        await using var cluster = new InspectedCluster();
        await cluster.FormAsync(network: 122, Shards, replicas: 0, token);
        var random = new Random(1);
        await FillAsync(cluster, key => (key % 1000) switch
        {
            < 600 => ($"session:{key}", random.Next(20, 60)),
            < 900 => ($"shop:cart:{{{key / 100}}}:{key}", random.Next(200)),
            < 995 => ($"shop:price:{key}", 8),
            _ => ($"page/{key}", 250 << random.Next(6)),
        });
        var sample = await InspectedCluster.RunAsync($"{Program} keys {cluster.Name} -o json");
        var whole = await InspectedCluster.RunAsync($"{Program} keys {cluster.Name} -o json --all");
        var scans = await Task.WhenAll(cluster.Masters.Select(master =>
            InspectedCluster.RunAsync($"{InspectedCluster.Redis.Client[0]} -h {master} --memkeys")));
        var peer = scans.Max(scan => scan.Seconds);
        var estimates = SizesIn(sample.Output);
        var errors = SizesIn(whole.Output)
            .Select(one => Math.Abs(1 - (estimates.GetValueOrDefault(one.Key) / one.Value)));
        Report.Line("keys from a sample", sample.Seconds, peer, "s");
        Report.Alone($"its largest error among {estimates.Count} prefixes", 100 * errors.Max(), "%");
        Report.Line("keys --all", whole.Seconds, peer, "s");
        var backup = await ReadBackupAsync(cluster);
        Report.Line("keys --backup", backup.Seconds, peer, "s");
        Report.Alone("its memory", backup.Mebibytes, "MiB");

        await FillAsync(cluster, _ => ($"{Guid.NewGuid()}", 8));
        backup = await ReadBackupAsync(cluster);
        Report.Alone("keys --backup, without a common prefix", backup.Seconds, "s");
        Report.Alone("its memory", backup.Mebibytes, "MiB");
    }

    static Dictionary<string, double> SizesIn(string report) => JsonNode.Parse(report)!["prefixes"]!.AsArray()
        .ToDictionary(prefix => $"{prefix!["prefix"]}", prefix => (double)prefix!["bytes"]!);

    static async Task<(double Seconds, double Mebibytes)> ReadBackupAsync(InspectedCluster cluster)
    {
        var folder = Directory.CreateTempSubdirectory("slotwise-bench-");
        try
        {
            await InspectedCluster.RunAsync($"{Program} backup create {cluster.Name} --to {folder}");
            var run = await InspectedCluster.RunAsync($"{Program} keys {folder} --backup latest -o json");
            return (long)JsonNode.Parse(run.Output)!["total"]!["keys"]! == Keys
                ? (run.Seconds, run.Mebibytes)
                : throw new InvalidOperationException($"keys are missing: {run.Output}");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static async Task FillAsync(InspectedCluster cluster, Func<int, (string Name, int Bytes)> describe)
    {
        await Task.WhenAll(cluster.Masters.Select(master => cluster.SendAsync(master, new RedisCommand("FLUSHALL"))));
        var (shares, random) = (SlotPartition.Split(Shards).ToList(), new Random(2));
        foreach (var some in Enumerable.Range(0, Keys).Select(describe).Chunk(15_000))
        {
            await Task.WhenAll(
                from key in some
                let slot = SlotHash.Of(key.Name)
                let write = new RedisCommand("SET", key.Name, random.GetHexString(key.Bytes))
                group write by shares.FindIndex(share => share.Contains(slot)) into shard
                select cluster.SendAsync(cluster.Masters[shard.Key], [.. shard]));
        }
    }
}
