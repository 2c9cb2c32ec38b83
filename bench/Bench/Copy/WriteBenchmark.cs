using System.Text.Json.Nodes;
using Slotwise.Bench.OnCluster;
using Slotwise.EndToEnd.Busy;

namespace Slotwise.Bench.Copy;

/// <summary>
/// What the memory safeguards cost a full shard that is in no danger, beside a plain master and replica in cluster
/// mode. Both run side by side and get their writes in turns, as the speed of the machine varies.
/// </summary>
static class WriteBenchmark
{
    const long Limit = 1L << 30;

    /// <summary>Writes to 1,000 keys make the servers rewrite their append-only files, but copy few pages.</summary>
    public static async Task RunHotAsync(CancellationToken token)
    {
        var load = new Load(Rate: 20_000, HotKeys: 1000, Turns: 3, Seconds: 40);
        var (ours, plain) = await MeasureAsync(onVolumes: true, load, token);
        Report.Share("1,000 hot keys: writes", RateOf(ours), RateOf(plain), "a second");

        // The guard knows what the writes copy only after their first rewrite.
        foreach (var (name, turns) in new[] { ("first turn", ..1), ("later turns", 1..) })
        {
            Report.Line(
                $"1,000 hot keys, {name}: waits above {BusyReport.LongWait.TotalSeconds} s",
                ours[turns].Sum(turn => turn.LongWaits),
                plain[turns].Sum(turn => turn.LongWaits),
                "pipelines");
        }
    }

    public static async Task RunUnfragmentedAsync(CancellationToken token)
    {
        var load = new Load(Rate: null, HotKeys: null, Turns: 40, Seconds: 1);
        var (ours, plain) = await MeasureAsync(onVolumes: false, load, token);
        Report.Share("unfragmented, at full speed: writes", RateOf(ours), RateOf(plain), "a second");
    }

    static double RateOf(List<BusyReport> turns) =>
        turns.Sum(turn => turn.Acknowledged) / turns.Sum(turn => turn.Took.TotalSeconds);

    static async Task<(List<BusyReport> Ours, List<BusyReport> Plain)> MeasureAsync(
        bool onVolumes, Load load, CancellationToken token)
    {
        await using var home = await BenchNamespace.CreateAsync(token);
        await using var cluster = new OperatedCluster(home, "ours") { Image = FullServers.Image };
        await using var pods = new ClusterPods(home, "app=plain");
        var maxMemory = Limit * (onVolumes ? 60 : 75) / 100;
        cluster.MoreSpec["resources"] = JsonNode.Parse($$"""{"limits": {"memory": "{{Limit}}"} }""");
        cluster.MoreSpec["config"] = new JsonObject { ["maxmemory-policy"] = "allkeys-lru" };
        cluster.MoreSpec["storage"] =
            onVolumes ? new JsonObject { ["size"] = "4Gi", ["whenDeleted"] = "Delete" } : null;
        await cluster.CreateAsync(shards: 1, onVolumes: false, token);
        var (master, _) = await cluster.Pods.FindAsync(0, 1, token);
        var ours = await FullServers.FillAsync(master, maxMemory);
        var plain = await StartPlainAsync(home, pods, maxMemory, onVolumes, token);

        var (ourTurns, plainTurns) = (new List<BusyReport>(), new List<BusyReport>());
        for (var turn = 0; turn < load.Turns; turn++)
        {
            ourTurns.Add(await WriteAsync(ours, load, onVolumes, token));
            plainTurns.Add(await WriteAsync(plain, load, onVolumes, token));
        }

        await cluster.DeleteAsync(token);
        return (ourTurns, plainTurns);
    }

    static async Task<BusyReport> WriteAsync(BusyWriter writer, Load load, bool onVolumes, CancellationToken token)
    {
        // A rewrite from the other shard's turn takes up to 15 s, and would slow this one.
        await Task.Delay(TimeSpan.FromSeconds(onVolumes ? 15 : 0.1), token);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        stop.CancelAfter(TimeSpan.FromSeconds(load.Seconds));
        writer.HotKeys = load.HotKeys;
        return await writer.OverwriteAsync(load.Rate, stop.Token) is var report && report.Errors is [var error, ..]
            ? throw new InvalidOperationException($"a write has failed {error}")
            : report;
    }

    static async Task<BusyWriter> StartPlainAsync(
        BenchNamespace home, ClusterPods pods, long maxMemory, bool onVolumes, CancellationToken token)
    {
        string[] options = ["--cluster-enabled", "yes", "--appendonly", onVolumes ? "yes" : "no"];
        var master = await FullServers.StartPlainAsync(home, pods, "master", maxMemory, options, token);
        var replica = await FullServers.StartPlainAsync(home, pods, "replica", maxMemory, options, token);
        var (first, second) = (master.Status.PodIP, replica.Status.PodIP);
        await AskAsync(first, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        await AskAsync(second, "CLUSTER", "MEET", first, "6379");
        var id = (await AskAsync(first, "CLUSTER", "MYID")).Trim();
        await UntilAsync(id, second, "CLUSTER", "SLOTS");
        await AskAsync(second, "CLUSTER", "REPLICATE", id);
        await UntilAsync("master_link_status:up", second, "INFO", "replication");
        await UntilAsync("cluster_state:ok", first, "CLUSTER", "INFO");
        return await FullServers.FillAsync(master, maxMemory);

        Task<string> AskAsync(string address, params string[] words) =>
            RedisCli.RunAsync(["-h", address, .. words], token);

        Task UntilAsync(string text, string address, params string[] words) => Waiting.UntilAsync(
            $"the plain server says {text}",
            TimeSpan.FromMinutes(1),
            async () => (await AskAsync(address, words)).Contains(text, StringComparison.Ordinal),
            token);
    }

    /// <param name="Rate">Writes a second; null for as many as the machine gives.</param>
    /// <param name="HotKeys">How many keys are written; null for all.</param>
    /// <param name="Turns">How often each shard gets writes.</param>
    /// <param name="Seconds">The length of a turn.</param>
    sealed record Load(int? Rate, int? HotKeys, int Turns, int Seconds);
}
