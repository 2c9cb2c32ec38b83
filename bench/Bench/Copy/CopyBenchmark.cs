using System.Diagnostics;
using System.Text.Json.Nodes;
using k8s.Models;
using Slotwise.Bench.OnCluster;
using Slotwise.Redis;

namespace Slotwise.Bench.Copy;

/// <summary>
/// Replaces the replica of a full shard under 10,000 writes a second, beside a plain server with its defaults. The
/// plain server has no memory limit, as the kernel would kill it.
/// </summary>
static class CopyBenchmark
{
    public static readonly IReadOnlyList<CopyCase> Cases =
    [
        new("hex", Mebibytes: 2048),
        new("text", Mebibytes: 2048) { IsText = true },
        new("link", Mebibytes: 2048) { IsText = true, LinkMegabytes = 50 },
        new("link-packed", Mebibytes: 2048) { IsText = true, LinkMegabytes = 50, Packs = true },
        new("large", Mebibytes: 10240),
    ];

    public static async Task RunAsync(IEnumerable<CopyCase> cases, CancellationToken token)
    {
        await using var home = await BenchNamespace.CreateAsync(token);
        foreach (var one in cases)
        {
            var ours = await OursAsync(home, one, token);
            var peer = await PeerAsync(home, one, token);
            var (name, seconds) = ($"{one}: from the fork until in sync", ours.InSync!.Value.TotalSeconds);
            if (peer.InSync is { } plain)
            {
                Report.Line(name, seconds, plain.TotalSeconds, "s");
            }
            else
            {
                Report.Alone(name, seconds, "s");
                Report.Missing($"{one}: the plain server", $"not in sync after {CopyMeasure.MostCopies} copies");
            }

            Report.Line($"{one}: peak memory", 100.0 * ours.Peak / one.Limit, 100.0 * peer.Peak / one.Limit, "%");
            Report.Line($"{one}: writes", ours.Writes.Rate, peer.Writes.Rate, "a second");
            var (wait, plainWait) = (ours.Writes.LongestWait, peer.Writes.LongestWait);
            Report.Line($"{one}: longest wait", wait.TotalMilliseconds, plainWait.TotalMilliseconds, "ms");
        }
    }

    static async Task<CopyFigures> OursAsync(BenchNamespace home, CopyCase one, CancellationToken token)
    {
        await using var cluster = new OperatedCluster(home, "ours") { Image = FullServers.Image };
        cluster.MoreSpec["resources"] = JsonNode.Parse($$"""{"limits": {"memory": "{{one.Mebibytes}}Mi"} }""");
        cluster.MoreSpec["config"] = new JsonObject { ["maxmemory-policy"] = "allkeys-lru" };
        if (one.Packs)
        {
            cluster.MoreSpec["config"]!["rdbcompression"] = "yes";
        }

        await cluster.CreateAsync(shards: 1, onVolumes: false, token);
        var (master, replica) = await cluster.Pods.FindAsync(0, 1, token);
        var writer = await FullServers.FillAsync(master, one.MaxMemory, one.IsText);
        await cluster.WaitUntilWholeAsync([], token);
        await LimitLinkAsync(master, one, token);
        var figures =
            await CopyMeasure.TakeAsync(master, writer, () => cluster.Pods.DeleteAsync(replica, token), token);
        await cluster.DeleteAsync(token);
        return figures.InSync is null ? throw new InvalidOperationException($"{one}: our copy does not end") : figures;
    }

    static async Task<CopyFigures> PeerAsync(BenchNamespace home, CopyCase one, CancellationToken token)
    {
        await using var pods = new ClusterPods(home, "app=plain");
        var master = await FullServers.StartPlainAsync(home, pods, "master", one.MaxMemory, [], token);
        var replica = await FullServers.StartPlainAsync(home, pods, "replica", one.MaxMemory, [], token);
        var writer = await FullServers.FillAsync(master, one.MaxMemory, one.IsText);
        await LimitLinkAsync(master, one, token);
        string[] follow = ["-h", replica.Status.PodIP, "REPLICAOF", master.Status.PodIP, "6379"];
        var figures = await CopyMeasure.TakeAsync(master, writer, () => RedisCli.RunAsync(follow, token), token);
        await Task.WhenAll(pods.DeleteAsync(master, token), pods.DeleteAsync(replica, token));
        await pods.WaitUntilGoneAsync(token);
        return figures;
    }

    /// <summary>Limits all that the master sends.</summary>
    static async Task LimitLinkAsync(V1Pod master, CopyCase one, CancellationToken token)
    {
        if (one.LinkMegabytes is not { } rate)
        {
            return;
        }

        var process = PodProcess.Find(master.Metadata.Name, master.Metadata.Uid);
        using var limiting = Process.Start(
            "nsenter", $"-t {process} -n tc qdisc add dev eth0 root tbf rate {rate}mbps burst 256kb latency 5ms");
        await limiting.WaitForExitAsync(token);
        if (limiting.ExitCode != 0)
        {
            throw new InvalidOperationException("the link cannot be limited: that needs root, nsenter and tc");
        }
    }
}

/// <param name="Name">By which PART chooses it.</param>
/// <param name="Mebibytes">The memory limit of our pods.</param>
sealed record CopyCase(string Name, int Mebibytes)
{
    public bool IsText { get; init; }

    /// <summary>What the master can send, in MB a second; null for no limit.</summary>
    public int? LinkMegabytes { get; init; }

    /// <summary>Whether our spec says <c>rdbcompression: yes</c>.</summary>
    public bool Packs { get; init; }

    public long Limit => (long)Mebibytes << 20;

    public long MaxMemory => Limit * 3 / 4;

    public override string ToString() => $"{Name}, {ByteText.Of(MaxMemory)}";
}
