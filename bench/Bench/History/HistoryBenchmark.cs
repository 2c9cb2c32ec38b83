using System.Diagnostics;
using System.Net.Sockets;
using Slotwise.Bench.Backups;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Tests;
using Slotwise.Redis;

namespace Slotwise.Bench.History;

/// <summary>What an encrypted history costs Redis 8.8, the archiver and the store, and how long it replays.</summary>
static class HistoryBenchmark
{
    const string Server = "redis 8.8";
    const int Keys = 100_000;

    static readonly string[] Directives = ["--repl-backlog-size", "32mb"];

    /// <param name="part">
    /// Empty for all; requests; cpu or memory with seconds; replay with writes; size with MB.
    /// </param>
    public static async Task RunAsync(string[] part, CancellationToken token)
    {
        int? size = int.TryParse(part.ElementAtOrDefault(1), out var number) ? number : null;
        int[] replays = size is { } writes ? [writes] : [1_000_000, 10_000_000];
        int[] sizes = size is { } given ? [given] : [400, 4000];
        Report.Header();
        if (part is [] or ["cpu", ..])
        {
            await CompareProcessorsAsync(replicas: 1, size ?? 30);
            await CompareProcessorsAsync(replicas: 0, size ?? 30);
        }

        if (part is [] or ["memory", ..])
        {
            await MeasureThirtyShardsAsync(size ?? 60);
        }

        if (part is [] or ["requests"])
        {
            await using var cluster = await LocalCluster.StartAsync(Server, shards: 3, replicas: 0, Directives);
            await HistoryRequests.MeasureAsync(cluster, Keys, token);
        }

        foreach (var count in part is [] or ["replay", ..] ? replays : [])
        {
            await CompareReplayAsync(count, token);
        }

        foreach (var megabytes in part is [] or ["size", ..] ? sizes : [])
        {
            await ReplaySizeBenchmark.RunAsync(megabytes, token);
        }
    }

    /// <summary>Two clusters take the same writes at the same time, so the machine's moods favour neither.</summary>
    static async Task CompareProcessorsAsync(int replicas, int seconds)
    {
        await using var ours = await LocalCluster.StartAsync(Server, shards: 3, replicas, Directives);
        await using var peer = await LocalCluster.StartAsync(Server, shards: 3, replicas + 1, Directives);
        await using var archiver = new ArchiverProcess(ours);
        await Task.WhenAll(ours.FillAsync(Keys), peer.FillAsync(Keys));
        await archiver.CatchUpAsync();
        var used = await Task.WhenAll(MeasureMastersAsync(ours, seconds), MeasureMastersAsync(peer, seconds));
        await archiver.CatchUpAsync();
        var name = $"masters' CPU with {Plural.Of(replicas, "replica")} each, beside one more";
        Report.Line(name, used[0], used[1], "ms/s");
    }

    static async Task<double> MeasureMastersAsync(LocalCluster cluster, int seconds)
    {
        var before = await AskAsync();
        await FollowBenchmark.WriteAsync(cluster, Keys, seconds);
        return (await AskAsync()).Zip(before).Sum(one => one.First.CpuSecondsSince(one.Second)) * 1000 / seconds;

        Task<RedisInfo[]> AskAsync() =>
            Task.WhenAll(cluster.Masters.Select(one => one.ExecuteAsync(ServerCommands.Info("cpu"))));
    }

    static async Task MeasureThirtyShardsAsync(int seconds)
    {
        await using var cluster = await LocalCluster.StartAsync(Server, shards: 30, replicas: 0, Directives);
        await cluster.FillAsync(3 * Keys);
        await using var archiver = new ArchiverProcess(cluster);
        await archiver.CatchUpAsync();
        var before = (await archiver.AskAsync()).Requests;
        var writing = FollowBenchmark.WriteAsync(cluster, Keys, seconds);
        var lag = 0.0;
        for (; !writing.IsCompleted; await Task.Delay(100))
        {
            var (_, report) = await archiver.AskAsync();
            lag = Math.Max(lag, (report.At - report.History.ArchivedUntil!.Value).TotalSeconds);
        }

        await writing;
        var requests = (await archiver.AskAsync()).Requests - before;
        Report.Alone("requests with 30 shards, before retention deletes", requests * 60.0 / seconds, "a minute");
        Report.Alone("oldest write that the store lacked", lag, "s");

        var huge = new byte[200 << 20];
        new Random(1).NextBytes(huge);
        await cluster.RunAsync("SET", "huge", huge);
        await archiver.CatchUpAsync();
        Report.Alone("peak memory with 30 shards, first bases and a value of 200 MiB", archiver.PeakMebibytes, "MiB");
    }

    /// <summary>Ours is the time from the store to a saved RDB file. The peer only loads.</summary>
    static async Task CompareReplayAsync(int writes, CancellationToken token)
    {
        await using var cluster =
            await LocalCluster.StartAsync(Server, 1, 0, "--client-output-buffer-limit", "replica", "0", "0", "0");
        await using var archiver = new ArchiverProcess(cluster);
        var folder = Directory.CreateDirectory($"{cluster.Nodes[0].Server.Folder}/data").FullName;
        ImportBenchmark.WriteLog(folder, Keys, writes);
        await archiver.CatchUpAsync();
        await archiver.ForbidBasesAsync();
        await SendAsync($"{folder}/appendonly.aof", cluster.Endpoint, token);
        await archiver.CatchUpAsync();
        await archiver.StopAsync();
        await cluster.Nodes[0].Server.KillAsync();

        using var store = archiver.Store.Open();
        var ours = new List<TimeSpan>();
        var peers = new List<TimeSpan>();
        while (ours.Count < (writes > 1_000_000 ? 1 : 5))
        {
            peers.Add(await ImportBenchmark.LoadAsync(folder, token));
            var time = Stopwatch.StartNew();
            var moment = new RestoreFinder(store, token).FindLatest(new() { AcceptsSeconds = true }).Moment!;
            var replay = new MomentReplay(moment, ArchiverProcess.Key, [new ProcessHost(ImportBenchmark.Program)]);
            using var replayed = replay.Run(token);
            ours.Add(time.Elapsed);
        }

        var name = $"replay of {writes:N0} writes, beside the load of an AOF";
        Report.Line(name, Report.Median(ours).TotalSeconds, Report.Median(peers).TotalSeconds, "s");
    }

    static async Task SendAsync(string log, RedisEndpoint server, CancellationToken token)
    {
        using var client = new TcpClient(server.Host, server.Port);
        await using var commands = File.OpenRead(log);
        var stream = client.GetStream();
        await stream.WriteAsync("CLIENT REPLY OFF\r\n"u8.ToArray(), token);
        await commands.CopyToAsync(stream, token);
        await stream.WriteAsync("CLIENT REPLY ON\r\n"u8.ToArray(), token);
        await stream.ReadExactlyAsync(new byte[1], token);
    }
}
