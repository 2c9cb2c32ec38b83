using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Bench.Form;
using Slotwise.Bench.OnCluster;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using static Slotwise.Bench.Footprint.ReplayedTables;

namespace Slotwise.Bench.Footprint;

/// <summary>
/// The native program with one large cluster, whose servers replay the answers of one real master and its replica.
/// </summary>
static class ShardsBenchmark
{
    const int Network = 112;
    const int Passes = 11;

    static readonly NamespacedName Large = OperatorSide.Key with { Namespace = "large" };

    public static async Task RunAsync(int shards, CancellationToken token)
    {
        await using var side = new OperatorSide();
        await using var mirrors = new MirroredServers();
        await side.PrepareAsync(Network, shards: 1, replicas: 1, token);
        side.Go();
        await side.WaitUntilSettledAsync(token);
        await side.PauseAsync();
        await CopyAsync(side, mirrors, shards, token);
        await Waiting.UntilAsync("the cluster is Ready and a pass writes nothing", TimeSpan.FromMinutes(3), async () =>
        {
            var writes = side.Writes;
            await side.PassAsync(token);
            return side.AreAllReady && side.Writes == writes;
        }, token);

        await using var api = new SettledApi(side.Api, hosts: 0, Large);
        await api.StartAsync(token);
        using var process = await OperatorProcess.StartAsync(OperatorProcess.Native, api.Kubeconfig, "any", token);
        var pod = await side.Api.GetAsync<V1Pod>(Large.Namespace, ClusterNames.Pod(Large.Name, 0, 0), token);
        var times = await TimePassesAsync(process, api, pod, token);
        Report.Alone($"{shards} shards: a settled pass, median of {Passes}", Report.Median(times).TotalSeconds, "s");
        Report.Alone($"{shards} shards: the longest of them", times.Max().TotalSeconds, "s");
        Report.Alone($"{shards} shards: most memory, with the chart's heap", process.MostMegabytes, "MB");
        await TimePlanAsync($"{shards} shards: plan for one less", api, ["--shards", $"{shards - 1}"], token);
        await TimePlanAsync($"{shards} shards: plan for one more", api, ["--shards", $"{shards + 1}"], token);
        await TimePlanAsync($"{shards} shards: plan for another image", api, ["--image", "redis:7.2"], token);
    }

    /// <summary>By the operator's own metrics. The first pass counts too, which opens all connections.</summary>
    static async Task<List<TimeSpan>> TimePassesAsync(
        OperatorProcess process, SettledApi api, V1Pod pod, CancellationToken token)
    {
        var times = new List<TimeSpan>();
        var passes = (Count: 0.0, Seconds: 0.0);
        while (times.Count < Passes)
        {
            if (times.Count > 0)
            {
                api.Touch(pod with { Metadata = pod.Metadata with { ResourceVersion = $"{times.Count}" } });
            }

            var before = passes;
            await Waiting.UntilAsync("a pass finds the cluster settled", TimeSpan.FromMinutes(1), async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(1), token);
                passes = await process.ReadSettledPassesAsync();
                return passes.Count > before.Count;
            }, token);
            times.Add(TimeSpan.FromSeconds((passes.Seconds - before.Seconds) / (passes.Count - before.Count)));
        }

        return times;
    }

    /// <summary>The whole command, from the start of its process.</summary>
    static async Task TimePlanAsync(string name, SettledApi api, string[] change, CancellationToken token)
    {
        string[] arguments =
            ["plan", Large.Name, "-n", Large.Namespace, "--kubeconfig", api.Kubeconfig, "-o", "json", .. change];
        var time = Stopwatch.StartNew();
        using var command = Process.Start(
            new ProcessStartInfo(OperatorProcess.Native, arguments) { RedirectStandardOutput = true })!;
        var output = await command.StandardOutput.ReadToEndAsync(token);
        await command.WaitForExitAsync(token);
        time.Stop();
        if (command.ExitCode != 2 || JsonNode.Parse(output) is not { } plan || plan["waitsLast"]!.AsArray().Count > 0)
        {
            throw new InvalidOperationException($"{name} has failed, or does not reach its goal: {output}");
        }

        Report.Alone($"{name}, {((bool)plan["complete"]! ? "whole" : "cut short")}", time.Elapsed.TotalSeconds, "s");
    }

    static async Task CopyAsync(OperatorSide side, MirroredServers mirrors, int shards, CancellationToken token)
    {
        var key = OperatorSide.Key;
        var original = await side.Api.GetAsync<RedisCluster>(key.Namespace, key.Name, token);
        var models = (await side.Api.ListAsync<V1Pod>(key.Namespace, new ListOptions(), token)).Items
            .OrderBy(pod => pod.Metadata.Name != original.Status!.Shards[0].Master)
            .ToList();
        var (cluster, _) = await side.CreateClusterAsync(Large, shards, replicas: 1, token);
        var tables = new ReplayedTables(Large, shards);
        var next = 0;
        await side.CreatePodsAsync(cluster, pod => Mirror(pod, next++), token);

        string Mirror(V1Pod pod, int node)
        {
            var model = models[node % 2];
            var table = tables.Of(node);
            mirrors.Start(AddressOf(node), model.Status!.PodIP!, text => text.Contains("myself")
                ? table
                : new StringBuilder(MakeOld(text, shards))
                    .Replace($"{ClusterPorts.Bus(key)}", $"{ClusterPorts.Bus(Large)}")
                    .Replace(model.Status.PodIP!, AddressOf(node))
                    .Replace(models[1 - (node % 2)].Status!.PodIP!, AddressOf(node ^ 1))
                    .Replace(
                        $"{original.Metadata.Uid}/{model.Metadata.Uid}", $"{cluster.Metadata.Uid}/{pod.Metadata.Uid}")
                    .ToString());
            return AddressOf(node);
        }
    }

    /// <summary>As from a server that has run for a day, and has heard of the epochs of all masters.</summary>
    static string MakeOld(string text, int shards)
    {
        var old = Regex.Replace(text, @"uptime_in_seconds:\d+", "uptime_in_seconds:86400");
        return Regex.Replace(old, @"cluster_current_epoch:\d+", $"cluster_current_epoch:{shards}");
    }
}
