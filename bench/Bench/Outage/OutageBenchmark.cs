using System.Diagnostics;
using System.Globalization;
using Slotwise.Bench.Moves;
using Slotwise.Bench.OnCluster;
using Slotwise.Tools.Load;

namespace Slotwise.Bench.Outage;

/// <summary>
/// For how long a client cannot write when a master goes, and how long it takes until all is well after all pods went: a RedisCluster on volumes, beside a StatefulSet
/// on volumes whose Redis Cluster nobody looks after.
/// </summary>
static class OutageBenchmark
{
    public const int DefaultRuns = 20;

    const int Shards = 3;
    const int Keys = 200_000;
    const int KeyBytes = 100;
    const int ManyKeys = 1_000_000;
    const int BigKeyBytes = 1024;

    /// <summary>How often a host is lost at most: that takes two minutes, and one loss is like the other.</summary>
    const int MaxLostHosts = 3;

    /// <param name="runs">How often each event happens on each side.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static async Task RunAsync(int runs, CancellationToken cancellationToken)
    {
        Report.Header();
        await using var home = await BenchNamespace.CreateAsync(cancellationToken);
        await using (var ours = new OperatedCluster(home, "ours"))
        await using (var plain = new PlainCluster(home, "plain"))
        {
            await ours.CreateAsync(Shards, onVolumes: true, cancellationToken);
            await plain.CreateAsync(Shards, onVolumes: true, cancellationToken);
            await FillAsync(ours.Pods, Keys, KeyBytes, cancellationToken);
            await FillAsync(plain.Pods, Keys, KeyBytes, cancellationToken);

            await CompareAsync("pod deleted", ours, plain, runs, (side, shard) => DeleteMasterAsync(side, shard, cancellationToken), cancellationToken);
            await CompareAsync("process killed", ours, plain, runs, (side, shard) => KillMasterAsync(side, shard, cancellationToken), cancellationToken);
            await CompareLostHostsAsync(ours, plain, Math.Min(runs, MaxLostHosts), cancellationToken);
            await CompareAllDeletedAsync(ours, plain, cancellationToken);
            await ours.DeleteAsync(cancellationToken);
            await plain.DeleteAsync(cancellationToken);
        }

        await HandoverBenchmark.RunAsync(home, HandoverBenchmark.Handovers * runs / DefaultRuns, cancellationToken);
        await RollAsync(home, cancellationToken);
        await ZoneBenchmark.RunAsync(home, cancellationToken);
        await CutOffBenchmark.RunAsync(home, runs, cancellationToken);
    }

    /// <summary>Only the last part.</summary>
    public static async Task CutOffAsync(int runs, CancellationToken cancellationToken)
    {
        Report.Header();
        await using var home = await BenchNamespace.CreateAsync(cancellationToken);
        await CutOffBenchmark.RunAsync(home, runs, cancellationToken);
    }

    /// <summary>The same failovers with Service addresses, beside pod addresses as the peer.</summary>
    public static async Task CompareAddressesAsync(int runs, CancellationToken stop)
    {
        Report.Header();
        await using var home = await BenchNamespace.CreateAsync(stop);
        await using var ours = new OperatedCluster(home, "services") { Announce = "ServiceAddresses" };
        await using var peer = new OperatedCluster(home, "pods") { Announce = "PodAddresses" };
        foreach (var side in new[] { ours, peer })
        {
            await side.CreateAsync(Shards, onVolumes: true, stop);
            await FillAsync(side.Pods, Keys, KeyBytes, stop);
        }

        await CompareAsync("process killed", ours, peer, runs, KillAsync, stop);
        await CompareAsync("pod deleted", ours, peer, runs, DeleteAsync, stop);
        Tell("planned handover", await RestartAsync(ours, runs, stop), await RestartAsync(peer, runs, stop));
        await Task.WhenAll(ours.DeleteAsync(stop), peer.DeleteAsync(stop));

        Task KillAsync(IMeasuredCluster side, int shard) => KillMasterAsync(side, shard, stop);

        Task DeleteAsync(IMeasuredCluster side, int shard) => DeleteMasterAsync(side, shard, stop);
    }

    /// <summary>Kills the master of each shard once, and returns how long its writer waited.</summary>
    internal static async Task<List<TimeSpan>> KillEachMasterAsync(OperatedCluster cluster, CancellationToken stop)
    {
        var (waits, turns) = (new List<TimeSpan>(), new ShardTurns(Shards));
        for (var shard = 0; shard < Shards; shard++)
        {
            waits.Add(await MeasureAsync(cluster, turns, shard, (side, hit) => KillMasterAsync(side, hit, stop), stop));
        }

        return waits;
    }

    /// <summary>A rolling restart hands over once in each shard.</summary>
    static async Task<List<TimeSpan>> RestartAsync(OperatedCluster ours, int runs, CancellationToken cancellationToken)
    {
        var waits = new List<TimeSpan>();
        while (waits.Count < runs)
        {
            var endpoints = await ours.Pods.EndpointsAsync(cancellationToken);
            var probes = await Task.WhenAll(Enumerable.Range(0, Shards).Select(shard => OutageProbe.StartAsync(endpoints, shard, Shards, cancellationToken)));
            await ours.RestartAsync(cancellationToken);
            foreach (var probe in probes)
            {
                waits.Add(await probe.LongestAsync(cancellationToken));
                await probe.DisposeAsync();
            }
        }

        return waits;
    }

    /// <summary>The same happens to both, by turns; a line with the reason where it cannot be made to happen.</summary>
    static async Task CompareAsync(string name, OperatedCluster ours, IMeasuredCluster other, int runs, Func<IMeasuredCluster, int, Task> hitAsync, CancellationToken cancellationToken)
    {
        var (waits, peer) = (new List<TimeSpan>(), new List<TimeSpan>());
        var (ourTurns, peerTurns) = (new ShardTurns(Shards), new ShardTurns(Shards));
        try
        {
            for (var run = 0; run < runs; run++)
            {
                waits.Add(await MeasureAsync(ours, ourTurns, run % Shards, hitAsync, cancellationToken));
                peer.Add(await MeasureAsync(other, peerTurns, run % Shards, hitAsync, cancellationToken));
            }

            Tell(name, waits, peer);
        }
        catch (OutOfReachException error)
        {
            Report.Missing(name, error.Message);
        }
    }

    static async Task<TimeSpan> MeasureAsync(IMeasuredCluster side, ShardTurns turns, int shard, Func<IMeasuredCluster, int, Task> hitAsync, CancellationToken cancellationToken)
    {
        await turns.NextAsync(shard, cancellationToken);
        await using var probe = await OutageProbe.StartAsync(await side.Pods.EndpointsAsync(cancellationToken), shard, Shards, cancellationToken);
        turns.Hit(shard);
        await hitAsync(side, shard);
        return await probe.LongestAsync(cancellationToken);
    }

    static async Task DeleteMasterAsync(IMeasuredCluster side, int shard, CancellationToken cancellationToken)
    {
        var (master, _) = await side.Pods.FindAsync(shard, Shards, cancellationToken);
        await side.Pods.DeleteAsync(master, cancellationToken);
        await side.WaitUntilWholeAsync([master], cancellationToken);
    }

    static async Task KillMasterAsync(IMeasuredCluster side, int shard, CancellationToken cancellationToken)
    {
        var (master, _) = await side.Pods.FindAsync(shard, Shards, cancellationToken);
        PodProcess.Kill(master.Metadata.Name, master.Metadata.Uid);
        await side.Pods.WaitUntilRestartedAsync(master, cancellationToken);
        await side.WaitUntilWholeAsync([], cancellationToken);
    }

    /// <summary>The master's host is off for as long as elections are remembered.</summary>
    static Task CompareLostHostsAsync(OperatedCluster ours, PlainCluster plain, int runs, CancellationToken stop)
    {
        return CompareAsync("host lost", ours, plain, runs, LoseHostAsync, stop);

        async Task LoseHostAsync(IMeasuredCluster side, int shard)
        {
            var (master, _) = await side.Pods.FindAsync(shard, Shards, stop);
            await HostPower.OffAsync(master.Spec.NodeName, stop);
            await Task.Delay(ShardTurns.Rest, stop);
            await HostPower.OnAsync(master.Spec.NodeName, stop);

            // The host had pods of both clusters, and the next figure needs both whole.
            await plain.RepairAsync(stop);
            await ours.WaitUntilWholeAsync([], stop);
        }
    }

    /// <summary>Without an operator nobody finds anybody again, until somebody tells them.</summary>
    static async Task CompareAllDeletedAsync(OperatedCluster ours, PlainCluster plain, CancellationToken cancellationToken)
    {
        var took = await DeleteAllAsync(ours, _ => Task.CompletedTask, cancellationToken);
        var peer = await DeleteAllAsync(plain, gone => plain.IntroduceAsync(gone, cancellationToken), cancellationToken);
        Report.Line(string.Create(CultureInfo.InvariantCulture, $"all pods deleted at once, until all {Keys:N0} keys are served again"), took.TotalSeconds, peer.TotalSeconds, "s");
    }

    static async Task<TimeSpan> DeleteAllAsync(IMeasuredCluster side, Func<IReadOnlyList<k8s.Models.V1Pod>, Task> helpAsync, CancellationToken cancellationToken)
    {
        var (pods, keys) = (await side.Pods.ListAsync(cancellationToken), await side.Pods.CountKeysAsync(cancellationToken));
        var start = Stopwatch.GetTimestamp();
        await Task.WhenAll(pods.Select(pod => side.Pods.DeleteAsync(pod, cancellationToken)));
        await helpAsync(pods);
        await side.WaitUntilWholeAsync(pods, cancellationToken);
        var took = Stopwatch.GetElapsedTime(start);
        await side.Pods.CheckKeysAsync(keys, "all pods were deleted", cancellationToken);
        return took;
    }

    static async Task RollAsync(BenchNamespace home, CancellationToken cancellationToken)
    {
        await using var cluster = new OperatedCluster(home, "roll");
        await cluster.CreateAsync(Shards, onVolumes: false, cancellationToken);
        await FillAsync(cluster.Pods, ManyKeys, BigKeyBytes, cancellationToken);
        await using var client = await Security.ConnectAsync(await cluster.Pods.EndpointsAsync(cancellationToken), options: null, cancellationToken);
        var ledger = new Ledger(new ClusterLedgerClient(client, _ => null), new LedgerOptions { Prefix = "roll", Keys = 1000, Rate = 500 }, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var writing = ledger.WriteAsync(stop.Token);
        var start = Stopwatch.GetTimestamp();
        await cluster.RestartAsync(cancellationToken);
        var took = Stopwatch.GetElapsedTime(start);
        await stop.CancelAsync();
        await writing;
        await ledger.CheckAsync(cancellationToken);
        var report = ledger.Report;
        Report.Alone("rolling restart with 1 GB of data", took.TotalSeconds, "s");
        Report.Alone(
            string.Create(CultureInfo.InvariantCulture, $"errors that a client saw meanwhile, of {report.Acknowledged:N0} writes, {report.Lost + report.Wrong:N0} of them lost or wrong"), report.ErrorCount, "");
        await cluster.DeleteAsync(cancellationToken);
    }

    internal static Task FillAsync(ClusterPods pods, CancellationToken stop) => FillAsync(pods, Keys, KeyBytes, stop);

    static async Task FillAsync(ClusterPods pods, int keys, int bytes, CancellationToken cancellationToken)
    {
        await using var client = await PacedClient.ConnectAsync(await pods.EndpointsAsync(cancellationToken), keys, cancellationToken);
        await client.FillAsync(bytes, cancellationToken);
    }

    internal static void Tell(string name, List<TimeSpan> ours, List<TimeSpan> peer)
    {
        Report.Line(string.Create(CultureInfo.InvariantCulture, $"{name}, median of {ours.Count}"), Report.Median(ours).TotalMilliseconds, Report.Median(peer).TotalMilliseconds, "ms");
        Report.Line($"{name}, max", ours.Max().TotalMilliseconds, peer.Max().TotalMilliseconds, "ms");
    }
}
