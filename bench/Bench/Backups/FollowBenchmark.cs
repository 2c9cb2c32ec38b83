using System.Diagnostics;
using Slotwise.Data;
using Slotwise.Data.Following;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;
using Slotwise.Redis;

namespace Slotwise.Bench.Backups;

/// <summary>
/// Three shards of Redis 8.8 follow three others, beside a restore and beside REPLICAOF for each shard.
/// </summary>
static class FollowBenchmark
{
    const string Server = "redis 8.8";
    const int Shards = 3;
    const int WritesPerSecond = 20_000;

    public static async Task RunAsync(CancellationToken token)
    {
        Report.Header();
        foreach (var (keys, runs) in new[] { (1_000_000, 7), (10_000_000, 1) })
        {
            await using var source = await LocalCluster.StartAsync(Server, Shards);
            await using var target = await LocalCluster.StartAsync(Server, Shards);
            await source.FillAsync(keys, isMixed: true);
            var (copy, restore) = await CopyAsync(source, target, keys, runs, token);
            var (replicaCopy, replicaLag) = await ReplicateAsync(source, keys);
            Report.Line($"first copy of {keys:N0} keys, beside a restore", copy, restore, "s");
            Report.Line($"first copy of {keys:N0} keys, beside REPLICAOF", copy, replicaCopy.TotalSeconds, "s");

            // A new copy needs more memory than the first, as it also has to find the keys to delete.
            await Task.WhenAll(
                Enumerable.Range(0, Shards).Select(at => source.RunOnAsync(at, "DEBUG", "CHANGE-REPL-ID")));
            using var follower = Start(source, target);
            await Task.WhenAll(WriteAsync(source, keys, seconds: 20), SlowDownAsync(target, seconds: 20));
            await AwaitAsync(target);
            var lag = await MeasureLagAsync(source, keys, key => target.RunAsync("GET", key));
            Report.Line($"longest lag at {WritesPerSecond:N0} writes a second", lag, replicaLag, "ms");
            Report.Alone("peak memory, with a copy into a slow target", follower.PeakWorkingSet64 / 1048576.0, "MiB");
            follower.StandardInput.Close();
            await follower.WaitForExitAsync(token);

            await target.FlushAsync();
            using var choosing = Start(source, target, "key:*");
            var chosenCopy = await AwaitAsync(target);
            Report.Line("first copy by a pattern, beside one without", chosenCopy.TotalSeconds, copy, "s");
            Report.Alone("peak memory of a copy by a pattern", choosing.PeakWorkingSet64 / 1048576.0, "MiB");
            choosing.StandardInput.Close();
            await choosing.WaitForExitAsync(token);
        }
    }

    /// <summary>The follower's own process, which ends with its input.</summary>
    public static async Task FollowAsync(string[] portsAndPatterns, CancellationToken token)
    {
        var ports = Array.FindAll(portsAndPatterns, word => word.All(char.IsAsciiDigit));
        var all = ports.Select(port => new ServerAddress(port, new("127.0.0.1", int.Parse(port, null)), null, null));
        var targets = Task.FromResult<IReadOnlyList<ServerAddress>>([.. all.Skip(1)]);
        var follower = NewFollower(all.First().Endpoint, _ => targets, portsAndPatterns[ports.Length..]);
        await await Task.WhenAny(follower.RunAsync(token), Task.Run(Console.ReadLine, token));
    }

    static Process Start(LocalCluster source, LocalCluster target, params string[] patterns)
    {
        var ports = target.Masters.Select(master => $"{master.Endpoint.Port}").Prepend($"{source.Endpoint.Port}");
        return StartAsInPod(["follow", .. ports, .. patterns]);
    }

    /// <summary>With the collector's settings of the program in a pod of 256 MiB.</summary>
    public static Process StartAsInPod(string[] arguments)
    {
        return Process.Start(new ProcessStartInfo(Environment.ProcessPath!, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment =
            {
                ["DOTNET_GCHeapHardLimit"] = "C000000",
                ["DOTNET_GCgen0MaxBudget"] = "400000",
                ["DOTNET_GCConserveMemory"] = "7",
                ["DOTNET_GCHighMemPercent"] = "3",
                ["DOTNET_gcConcurrent"] = "0",
                ["DOTNET_TieredCompilation"] = "0",
            },
        })!;
    }

    static Follower NewFollower(RedisEndpoint source, ServerList target, params string[] patterns) =>
        new("bench", "bench", () => new(source), target, () => new())
        {
            Platform = SystemPlatform.Instance,
            Choice = new(null, patterns),
            Log = _ => { },
        };

    /// <summary>The time until the follower has caught up.</summary>
    static async Task<TimeSpan> AwaitAsync(LocalCluster target)
    {
        var began = DateTimeOffset.UtcNow;
        await LocalCluster.UntilAsync(async () => (await ReadAsync())?.SyncedAt > began);
        return DateTimeOffset.UtcNow - began;

        async Task<FollowReport?> ReadAsync() =>
            FollowReport.Read.Read(await target.RunAsync("HGETALL", FollowKeys.Report));
    }

    /// <summary>Restores and copies in turn, in seconds.</summary>
    static async Task<(double Copy, double Restore)> CopyAsync(
        LocalCluster source, LocalCluster target, int keys, int runs, CancellationToken token)
    {
        var folder = Directory.CreateTempSubdirectory("slotwise-bench-");
        List<TimeSpan> copies = [], restores = [];
        using var store = new StoreAddress(folder.FullName).Open();
        await BackupBenchmark.BackUpAsync(source, store, token);
        while (copies.Count < runs)
        {
            restores.Add(await BackupBenchmark.RestoreAsync(target, store, keys, token));
            await target.FlushAsync();
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
            var copying = NewFollower(source.Endpoint, target.ListAsync).RunAsync(stop.Token);
            copies.Add(await AwaitAsync(target));
            await stop.CancelAsync();
            await copying;
        }

        folder.Delete(recursive: true);
        return (Report.Median(copies).TotalSeconds, Report.Median(restores).TotalSeconds);
    }

    static async Task<(TimeSpan Copy, double Lag)> ReplicateAsync(LocalCluster source, int keys)
    {
        var replicas = await Task.WhenAll(source.Masters.Select(_ => LocalCluster.StartSingleAsync(Server)));
        var time = Stopwatch.StartNew();
        await Task.WhenAll(replicas.Zip(source.Masters, async (replica, master) =>
        {
            await replica.RunAsync("REPLICAOF", "127.0.0.1", master.Endpoint.Port);
            await LocalCluster.UntilAsync(async () => (await replica.InfoAsync(0)).IsMasterLinkUp);
        }));
        time.Stop();
        var lag =
            await MeasureLagAsync(source, keys, key => replicas[source.ShardOf(SlotHash.Of(key))].RunAsync("GET", key));
        await Task.WhenAll(replicas.Select(replica => replica.DisposeAsync().AsTask()));
        return (time.Elapsed, lag);
    }

    /// <summary>From a write on the source until a read of the copy sees it, for each shard in turn.</summary>
    static async Task<double> MeasureLagAsync(LocalCluster source, int keys, Func<string, Task<RespValue>> read)
    {
        var (writing, longest) = (WriteAsync(source, keys, seconds: 20), 0.0);
        for (var turn = 0; !writing.IsCompleted; turn++, await Task.Delay(10))
        {
            var key = "abc".Substring(turn % Shards, 1);
            var (value, time) = ((await source.RunAsync("INCR", key)).AsText(), Stopwatch.StartNew());
            await LocalCluster.UntilAsync(async () => (await read(key)).AsText() == value);
            longest = Math.Max(longest, time.Elapsed.TotalMilliseconds);
        }

        await writing;
        return longest;
    }

    /// <summary>Half of the writes set a TTL.</summary>
    public static async Task WriteAsync(LocalCluster source, int keys, int seconds)
    {
        var (random, time) = (new Random(1), Stopwatch.StartNew());
        for (var sent = 0; time.Elapsed.TotalSeconds < seconds; await Task.Delay(10))
        {
            var due = (int)(time.Elapsed.TotalSeconds * WritesPerSecond) - sent;
            var commands = Enumerable.Range(0, due).Select(number => number % 2 == 0
                ? new RedisCommand("SET", $"key:{random.Next(keys)}", random.GetHexString(100), "EX", 3600)
                : new RedisCommand("INCR", $"counter:{random.Next(10_000)}"));
            await Task.WhenAll(commands.GroupBy(command => source.ShardOf(SlotHash.Of(command.Arguments[1].Span)))
                .Select(shard => source.Nodes[shard.Key].Connection.ExecuteAsync([.. shard])));
            sent += due;
        }
    }

    /// <summary>The target takes writes for a tenth of the time.</summary>
    static async Task SlowDownAsync(LocalCluster target, int seconds)
    {
        for (; seconds > 0; seconds--, await Task.Delay(1000))
        {
            await Task.WhenAll(
                Enumerable.Range(0, Shards).Select(at => target.RunOnAsync(at, "CLIENT", "PAUSE", 900, "WRITE")));
        }
    }
}
