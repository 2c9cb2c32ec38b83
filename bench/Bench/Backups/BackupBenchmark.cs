using System.Diagnostics;
using System.Text;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores;
using Slotwise.Data.Restores.Jobs;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Bench.Backups;

/// <summary>Backups and restores of three shards of Redis 8.8, beside redis-cli on one shard after the other.</summary>
static class BackupBenchmark
{
    const int Shards = 3;

    public static async Task RunAsync(bool isRestore, CancellationToken token)
    {
        Report.Header();
        await (isRestore ? Task.CompletedTask : MeasurePausesAsync(token));
        foreach (var (keys, runs) in new[] { (1_000_000, 5), (10_000_000, 1) })
        {
            var folder = Directory.CreateTempSubdirectory("slotwise-bench-").FullName;
            try
            {
                await using var cluster = await LocalCluster.StartAsync("redis 8.8", Shards);
                using var store = new StoreAddress(folder).Open();
                await cluster.FillAsync(keys);
                await BackUpAsync(cluster, store, token);
                await (isRestore ? PrepareCommandsAsync(cluster, folder, token) : Task.CompletedTask);
                var (ours, peers) = (new List<TimeSpan>(), new List<TimeSpan>());
                while (ours.Count < runs)
                {
                    ours.Add(await (isRestore ? RestoreAsync(
                        cluster, store, keys, token) : BackUpAsync(cluster, store, token)));
                    await (isRestore ? cluster.FlushAsync() : Task.CompletedTask);
                    peers.Add(await RunCliAsync(cluster, folder, isRestore ? "--pipe <" : "--rdb", token));
                }

                var name = $"{(isRestore ? "restore" : "backup")} of {keys:N0} keys";
                Report.Line(name, Report.Median(ours).TotalSeconds, Report.Median(peers).TotalSeconds, "s");
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    /// <summary>
    /// The longest write of a client that goes round the shards, from each backup's start to its copy.
    /// </summary>
    static async Task MeasurePausesAsync(CancellationToken token)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 8.8", Shards, replicas: 1);
        await cluster.FillAsync(300_000);
        var (folder, longest) = (Directory.CreateTempSubdirectory("slotwise-bench-"), new List<TimeSpan>());
        using var store = new StoreAddress(folder.FullName).Open();
        while (longest.Count < 31)
        {
            var (backup, waits) = (NewBackup(cluster, store), new List<TimeSpan>());
            var making = Task.Run(() => backup.RunAsync(token), token);
            while (!making.IsCompleted && backup.Progress.Bytes == 0)
            {
                var time = Stopwatch.StartNew();
                await cluster.RunAsync("INCR", "abc".Substring(waits.Count % Shards, 1));
                waits.Add(time.Elapsed);
            }

            longest.Add((await making).Consistent ? waits.Max() : throw new InvalidOperationException("no cut"));
        }

        // The first backup compiles the code, which the native program need not do.
        longest.RemoveAt(0);
        folder.Delete(recursive: true);
        Report.Alone("longest write in a backup, median of 30", Report.Median(longest).TotalMilliseconds, "ms");
        Report.Alone("longest write in 30 backups", longest.Max().TotalMilliseconds, "ms");
    }

    static Backup NewBackup(LocalCluster cluster, IStore store) =>
        new(cluster.ListAsync, store, "bench", BackupOwner.Of("orders", "", DateTime.UnixEpoch));

    /// <summary>The time until the reading back begins.</summary>
    public static async Task<TimeSpan> BackUpAsync(LocalCluster cluster, IStore store, CancellationToken token)
    {
        var backup = NewBackup(cluster, store);
        var (time, making) = (Stopwatch.StartNew(), backup.RunAsync(token));
        await LocalCluster.UntilAsync(() => Task.FromResult(making.IsCompleted || backup.Progress.TotalBytes > 0));
        time.Stop();
        await making;
        return time.Elapsed;
    }

    /// <summary>With the check of all files before the first key.</summary>
    public static async Task<TimeSpan> RestoreAsync(
        LocalCluster cluster, IStore store, int keys, CancellationToken token)
    {
        await cluster.FlushAsync();
        var time = Stopwatch.StartNew();
        var latest = new RestoreSource(store, null) { Id = BackupCatalogue.Latest };
        await new Restore(new Import(cluster.ListAsync), latest).RunAsync(token);
        return await cluster.CountAsync() == keys ? time.Elapsed : throw new InvalidOperationException("keys are lost");
    }

    static async Task PrepareCommandsAsync(LocalCluster cluster, string folder, CancellationToken token)
    {
        foreach (var (shard, master) in cluster.Masters.Index())
        {
            await using var file = File.Create($"{folder}/{shard}", 1 << 20);
            var cursor = "0";
            do
            {
                (cursor, var keys) = await master.ExecuteAsync(ModuleCommands.Scan(cursor, 2000), token);
                RedisCommand[] dumps = [.. keys.Select(key => new RedisCommand("DUMP", key.AsMemory()))];
                foreach (var (key, value) in keys.Zip(await master.ExecuteAsync(dumps, token)))
                {
                    var start = $"*4\r\n$7\r\nRESTORE\r\n${key.Bytes.Length}\r\n{key.AsText()}\r\n$1\r\n0\r\n";
                    file.Write(Encoding.ASCII.GetBytes($"{start}${value.Bytes.Length}\r\n"));
                    file.Write([.. value.Bytes, .. "\r\n"u8]);
                }
            }
            while (cursor != "0");
        }
    }

    static async Task<TimeSpan> RunCliAsync(LocalCluster cluster, string folder, string mode, CancellationToken token)
    {
        var (cli, time) = (ServerPrograms.Find("redis", "8.8").Client, Stopwatch.StartNew());
        foreach (var (shard, (server, _)) in cluster.Nodes.Index())
        {
            var line = $"\"$@\" -p {server.Endpoint.Port} {mode} \"$0\" > /dev/null 2>&1";
            using var process = Process.Start("sh", ["-c", line, $"{folder}/{shard}", .. cli]);
            await process.WaitForExitAsync(token);
            if (process.ExitCode != 0)
            {
                throw new InvalidOperationException($"redis-cli {mode} has failed");
            }
        }

        return time.Elapsed;
    }
}
