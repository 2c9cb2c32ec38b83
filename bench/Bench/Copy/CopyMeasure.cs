using System.Diagnostics;
using System.Globalization;
using k8s.Models;
using Slotwise.Bench.OnCluster;
using Slotwise.EndToEnd.Busy;
using Slotwise.Redis;

namespace Slotwise.Bench.Copy;

/// <param name="InSync">From the master's first fork until the replica was in sync; null if it never was.</param>
/// <param name="Peak">The most that the master's container used, without its page cache.</param>
/// <param name="Writes">From the fork on.</param>
sealed record CopyFigures(TimeSpan? InSync, long Peak, BusyReport Writes);

/// <summary>Watches one full copy from the master's side.</summary>
static class CopyMeasure
{
    /// <summary>A copy that has failed so often will go on failing.</summary>
    public const int MostCopies = 2;

    const int Rate = 10_000;

    static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("persistence", "stats", "replication");

    /// <param name="master">Its pod.</param>
    /// <param name="writer">Has filled it.</param>
    /// <param name="beginAsync">Has a replica ask for a copy, sooner or later.</param>
    /// <param name="token">Gives up.</param>
    public static async Task<CopyFigures> TakeAsync(
        V1Pod master, BusyWriter writer, Func<Task> beginAsync, CancellationToken token)
    {
        await using var pool = new RedisConnectionPool();
        var process = PodProcess.Find(master.Metadata.Name, master.Metadata.Uid);
        var before = await AskAsync(master.Status.PodIP);
        using var forked = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        var warming = writer.OverwriteAsync(Rate, forked.Token);
        await beginAsync();
        while ((await AskAsync(master.Status.PodIP)).Number("total_forks") == before.Number("total_forks"))
        {
            await Task.Delay(Look / 5, token);
        }

        var clock = Stopwatch.StartNew();
        await forked.CancelAsync();
        var atFork = await warming;
        var writing = writer.OverwriteAsync(Rate, ended.Token);
        var (peak, isInSync, copies) = (0L, false, 0L);
        while (!isInSync && copies <= MostCopies)
        {
            await Task.Delay(Look, token);
            var info = await AskAsync(master.Status.PodIP);
            peak = Math.Max(peak, ReadMemory(process));
            copies = info.Number("total_forks") - before.Number("total_forks");
            isInSync = info is { HasFork: false, Replicas: [{ State: "online" } one] } && await HasAsync(one.Ip, info);
        }

        var took = clock.Elapsed;
        await ended.CancelAsync();
        var writes = await writing;
        var longestWait = new[] { atFork, writes }.Max(one => one.LongestWait);
        return atFork.Errors.Concat(writes.Errors).FirstOrDefault() is { } error
            ? throw new InvalidOperationException($"a write has failed {error}")
            : new(isInSync ? took : null, peak, writes with { LongestWait = longestWait });

        Task<RedisInfo> AskAsync(string address) =>
            pool.Get(new(address, 6379), address, credentials: null).ExecuteAsync(Info, AnswerWithin, token);

        async Task<bool> HasAsync(string replica, RedisInfo written) =>
            await AskAsync(replica) is { IsMasterLinkUp: true } info
            && written.MasterOffset - info.ReplicaOffset <= 1 << 20;
    }

    static long ReadMemory(int process)
    {
        var group = $"/proc/{process}/root/sys/fs/cgroup";
        var file = File.Exists($"{group}/memory.stat") ? $"{group}/memory.stat" : $"{group}/memory/memory.stat";
        var words = File.ReadLines(file).Select(line => line.Split(' ')).First(line => line[0] is "anon" or "rss");
        return long.Parse(words[1], CultureInfo.InvariantCulture);
    }
}
