using System.Diagnostics;
using Slotwise.Bench.Backups;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;

namespace Slotwise.Bench.History;

/// <summary>
/// What the restore of a second takes of time, disk and memory. Every key was written once more after its base, so each
/// stream is as long as its shard.
/// </summary>
static class ReplaySizeBenchmark
{
    const int Shards = 4;
    const int Digits = 1000;
    const double Mebibyte = 1 << 20;

    public static async Task RunAsync(int megabytes, CancellationToken token)
    {
        var keys = megabytes * (1_000_000 / Digits);
        await using var cluster = await LocalCluster.StartAsync(
            "redis 8.8", Shards, 0, "--client-output-buffer-limit", "replica", "0", "0", "0");
        await cluster.FillAsync(keys, digits: Digits);
        await using var archiver = new ArchiverProcess(cluster);
        await archiver.CatchUpAsync();
        await archiver.ForbidBasesAsync();
        await cluster.FillAsync(keys, digits: Digits);
        await archiver.CatchUpAsync();
        await archiver.StopAsync();
        var largest = (await Task.WhenAll(Enumerable.Range(0, Shards).Select(cluster.InfoAsync)))
            .Max(one => one.UsedMemory);

        foreach (var lanes in (int[])[1, 2])
        {
            await cluster.FlushAsync();
            var name = $"{megabytes / 1000.0} GB, {lanes} at a time:";
            var (replay, all, disk, job, servers) = await MeasureAsync(archiver, cluster, 2 * lanes * largest, token);
            var restored = await cluster.CountAsync();
            if (restored != keys)
            {
                throw new InvalidOperationException($"the cluster has {restored} of {keys} keys");
            }

            Report.Alone($"{name} replay", replay.TotalSeconds, "s");
            Report.Alone($"{name} replay, check and writing", all.TotalSeconds, "s");
            Report.Line($"{name} scratch disk, beside the largest shard", disk / Mebibyte, largest / Mebibyte, "MiB");
            Report.Line(
                $"{name} servers' memory, beside the largest shard", servers / Mebibyte, largest / Mebibyte, "MiB");
            Report.Alone($"{name} memory of the Job", job / Mebibyte, "MiB");
        }
    }

    /// <summary>What the Job's process does. It prints a line after the replay.</summary>
    public static async Task ServeAsync(
        string folder, string scratch, long memory, string[] ports, CancellationToken token)
    {
        Environment.SetEnvironmentVariable("TMPDIR", scratch);
        using var store = new StoreAddress(folder).Open();
        var moment = new RestoreFinder(store, token).FindLatest(new() { AcceptsSeconds = true }).Moment!;
        var replay = new MomentReplay(moment, ArchiverProcess.Key, [new ProcessHost(ImportBenchmark.Program)])
        {
            Restore = "bench",
            Limits = new() { Memory = memory, RequestedScratch = 4L << 30 },
        };
        using var replayed = replay.Run(token);
        Console.WriteLine();
        IReadOnlyList<ServerAddress> servers =
            [.. ports.Select(port => new ServerAddress(port, new("127.0.0.1", int.Parse(port, null)), null, null))];
        await new Import(_ => Task.FromResult(servers)).RunAsync(replayed.Files, token);
        replayed.Discard();
    }

    static async Task<(TimeSpan Replay, TimeSpan All, long Disk, long Job, long Servers)> MeasureAsync(
        ArchiverProcess archiver, LocalCluster cluster, long memory, CancellationToken token)
    {
        var scratch = Directory.CreateTempSubdirectory("slotwise-bench-");
        var time = Stopwatch.StartNew();
        var ports = cluster.Nodes.Select(node => $"{node.Server.Endpoint.Port}");
        using var job =
            FollowBenchmark.StartAsInPod(["replayer", archiver.Folder, scratch.FullName, $"{memory}", .. ports]);
        var replaying = job.StandardOutput.ReadLineAsync(token).AsTask()
            .ContinueWith(_ => time.Elapsed, TaskScheduler.Default);
        var (disk, own, servers) = (0L, 0L, 0L);
        for (; !job.HasExited; await Task.Delay(100, token))
        {
            try
            {
                disk = Math.Max(disk, MeasureDisk(job, scratch));
                own = Math.Max(own, ReadStatus(job.Id, "VmHWM:"));
                servers = Math.Max(servers, ListChildren(job).Sum(id => ReadStatus(id, "VmRSS:")));
            }
            catch (IOException)
            {
                // A file or a process has just gone.
            }
        }

        scratch.Delete(recursive: true);
        return (await replaying, time.Elapsed, disk, own, servers);
    }

    /// <summary>Also the files that have no name any more.</summary>
    static long MeasureDisk(Process job, DirectoryInfo scratch) =>
        scratch.EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length)
        + new DirectoryInfo($"/proc/{job.Id}/fd").EnumerateFiles()
            .Where(link => link.LinkTarget is { } target
                && target.StartsWith(scratch.FullName, StringComparison.Ordinal)
                && target.EndsWith("(deleted)", StringComparison.Ordinal))
            .Sum(link =>
            {
                using var file = File.OpenHandle(link.FullName, share: FileShare.ReadWrite | FileShare.Delete);
                return RandomAccess.GetLength(file);
            });

    static IEnumerable<int> ListChildren(Process job) =>
        from thread in Directory.EnumerateDirectories($"/proc/{job.Id}/task")
        from id in File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select int.Parse(id, null);

    static long ReadStatus(int process, string field) => File.ReadLines($"/proc/{process}/status")
        .Where(line => line.StartsWith(field, StringComparison.Ordinal))
        .Sum(line => long.Parse(line[field.Length..^"kB".Length], null) << 10);
}
