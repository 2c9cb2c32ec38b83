using System.Diagnostics;
using Slotwise.Data.Files;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;
using Slotwise.Testing;

namespace Slotwise.Bench.Backups;

/// <summary>The import of an append-only file, beside a server's own load plus our restore of its keys.</summary>
static class ImportBenchmark
{
    const string Server = "redis 8.8";
    const int Writes = 1_000_000;

    public static string Program => ServerPrograms.Find("redis", "8.8").Server[0];

    public static async Task RunAsync(int runs, CancellationToken token)
    {
        Report.Header();
        await using var cluster = await LocalCluster.StartAsync(Server, shards: 3);
        foreach (var keys in new[] { Writes, Writes / 10 })
        {
            var folder = Directory.CreateTempSubdirectory("slotwise-bench-").FullName;
            try
            {
                WriteLog(Directory.CreateDirectory($"{folder}/data").FullName, keys);
                using var store = new StoreAddress(folder).Open();

                // The first import compiles the code, which the native program need not do.
                await ImportAsync(cluster, store, keys, token);
                await BackupBenchmark.BackUpAsync(cluster, store, token);
                var ours = new List<TimeSpan>();
                var peers = new List<TimeSpan>();
                while (ours.Count < runs)
                {
                    var load = await LoadAsync($"{folder}/data", token);
                    peers.Add(load + await BackupBenchmark.RestoreAsync(cluster, store, keys, token));
                    ours.Add(await ImportAsync(cluster, store, keys, token));
                }

                var name = $"import of {Writes:N0} writes to {keys:N0} keys";
                Report.Line(name, Report.Median(ours).TotalSeconds, Report.Median(peers).TotalSeconds, "s");
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    public static void WriteLog(string folder, int keys, int writes = Writes)
    {
        var random = new Random(1);
        using var log = new StreamWriter($"{folder}/appendonly.aof");
        for (var number = 0; number < writes; number++)
        {
            var key = $"key:{number % keys}";
            var value = random.GetHexString(40);
            string[] words = (number % 5) switch
            {
                0 => ["SET", key, value],
                1 => ["INCR", key],
                2 => ["HSET", key, value[..1], value],
                3 => ["RPUSH", key, value],
                _ => ["ZADD", key, $"{number}", value],
            };
            log.Write($"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");
        }
    }

    /// <summary>From the start of the process until it says that it is ready.</summary>
    public static async Task<TimeSpan> LoadAsync(string folder, CancellationToken token)
    {
        var start = new ProcessStartInfo(Program, ["--port", "0", "--unixsocket", "../socket", "--appendonly", "yes"])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
        };
        var time = Stopwatch.StartNew();
        using var server = Process.Start(start)!;
        try
        {
            while (await server.StandardOutput.ReadLineAsync(token) is { } line)
            {
                if (line.Contains("Ready to accept", StringComparison.Ordinal))
                {
                    return time.Elapsed;
                }
            }

            throw new InvalidOperationException("the server has not loaded the file");
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync(CancellationToken.None);
        }
    }

    static async Task<TimeSpan> ImportAsync(LocalCluster cluster, IStore store, int keys, CancellationToken token)
    {
        await cluster.FlushAsync();
        var time = Stopwatch.StartNew();
        var import = new Import(cluster.ListAsync);
        using var input = new InputFiles(key: null, import.Progress, token);
        input.Add(store, "data");
        await import.RunAsync(input.Finish([new ProcessHost(Program)]), token);
        return await cluster.CountAsync() == keys ? time.Elapsed : throw new InvalidOperationException("keys are lost");
    }
}
