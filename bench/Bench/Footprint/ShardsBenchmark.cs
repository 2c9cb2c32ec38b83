using System.Diagnostics;
using System.Text;
using Slotwise.Bench.Form;
using Slotwise.Bench.OnCluster;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Tools.Plan;

namespace Slotwise.Bench.Footprint;

/// <summary>One large cluster, whose servers replay the answers of one real master and its replica.</summary>
static class ShardsBenchmark
{
    const int Network = 112;

    public static async Task RunAsync(int shards, CancellationToken token)
    {
        await using var side = new OperatorSide();
        await using var mirrors = new MirroredServers();
        await side.PrepareAsync(Network, shards: 1, replicas: 1, token);
        side.Go();
        await side.WaitUntilSettledAsync(token);
        await side.PauseAsync();
        var cluster = await CopyAsync(side, mirrors, shards, token);
        var time = new Stopwatch();
        await Waiting.UntilAsync("the cluster is Ready and a pass writes nothing", TimeSpan.FromMinutes(3), async () =>
        {
            var writes = side.Writes;
            time.Restart();
            await side.PassAsync(token);
            time.Stop();
            return side.AreAllReady && side.Writes == writes;
        }, token);
        Report.Alone($"{shards} shards: a settled pass", time.Elapsed.TotalSeconds, "s");

        time.Restart();
        var seen = await side.ObserveAsync(cluster with { Spec = cluster.Spec with { Shards = shards - 1 } }, token);
        var forecast = Rehearsal.Run(seen, cluster, _ => null, () => time.Elapsed < Rehearsal.Longest);
        var result = forecast.IsComplete ? "whole" : "cut short";
        Report.Alone($"{shards} shards: plan for one less, {result}", time.Elapsed.TotalSeconds, "s");

        await side.Pool.DisposeAsync();
        await using var api = new SettledApi(side.Api, hosts: 0);
        await api.StartAsync(token);
        using var process = await OperatorProcess.StartAsync(
            OperatorProcess.Native, api.Kubeconfig, token: "any", isLimited: false, token);
        await Task.Delay(TimeSpan.FromSeconds(15), token);
        Report.Alone($"{shards} shards: most memory, without a limit", process.MostMegabytes, "MB");
    }

    static async Task<RedisCluster> CopyAsync(
        OperatorSide side, MirroredServers mirrors, int shards, CancellationToken token)
    {
        var (key, name) = (OperatorSide.Key, OperatorSide.Key with { Namespace = "large" });
        var original = await side.Api.GetAsync<RedisCluster>(key.Namespace, key.Name, token);
        var models = (await side.Api.ListAsync<V1Pod>(key.Namespace, new ListOptions(), token)).Items
            .OrderBy(pod => pod.Metadata.Name != original.Status!.Shards[0].Master)
            .ToList();
        var (cluster, _) = await side.CreateClusterAsync(name, shards, replicas: 1, token);
        var (slots, bus, next) = (SlotPartition.Split(shards), ClusterPorts.Bus(name), 0);
        var table = string.Concat(Enumerable.Range(0, 2 * shards).Select(node =>
            $"{node + 1:x40} {AddressOf(node)}:6379@"
            + (node % 2 == 0
                ? $"{bus} master - 0 1 {(node / 2) + 1} connected {slots[node / 2]}\n"
                : $"{bus} slave {node:x40} 0 1 {(node / 2) + 1} connected\n")));
        await side.CreatePodsAsync(cluster, pod => Mirror(pod, next++), token);
        return cluster;

        string Mirror(V1Pod pod, int node)
        {
            var (model, own) = (models[node % 2], $" {AddressOf(node)}:6379@{bus} ");
            mirrors.Start(AddressOf(node), model.Status!.PodIP!, text => text.Contains("myself")
                ? table.Replace(own, $"{own}myself,", StringComparison.Ordinal)
                : new StringBuilder(text)
                    .Replace($"{ClusterPorts.Bus(key)}", $"{bus}")
                    .Replace(model.Status.PodIP!, AddressOf(node))
                    .Replace(models[1 - (node % 2)].Status!.PodIP!, AddressOf(node ^ 1))
                    .Replace(
                        $"{original.Metadata.Uid}/{model.Metadata.Uid}", $"{cluster.Metadata.Uid}/{pod.Metadata.Uid}")
                    .ToString());
            return AddressOf(node);
        }
    }

    static string AddressOf(int node) => $"127.50.{node / 250}.{(node % 250) + 1}";
}
