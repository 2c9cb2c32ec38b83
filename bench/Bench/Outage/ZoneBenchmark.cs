using System.Text.Json.Nodes;
using k8s;
using k8s.Models;
using Slotwise.Bench.OnCluster;

namespace Slotwise.Bench.Outage;

/// <summary>How long the worst shard takes no writes when the zone with the most masters loses power.</summary>
static class ZoneBenchmark
{
    public static async Task RunAloneAsync(CancellationToken stop)
    {
        Report.Header();
        await using var home = await BenchNamespace.CreateAsync(stop);
        await RunAsync(home, stop);
    }

    public static async Task RunAsync(BenchNamespace home, CancellationToken stop)
    {
        try
        {
            await CompareAsync(home, shards: 3, stop);
            await CompareAsync(home, shards: 4, stop);
        }
        catch (OutOfReachException error)
        {
            Report.Missing("zone lost", error.Message);
        }
    }

    static async Task CompareAsync(BenchNamespace home, int shards, CancellationToken stop)
    {
        await using var plain = new PlainCluster(home, $"plain{shards}") { IsSpread = true };
        var peer = await MeasureAsync(home, plain, shards, stop);
        foreach (var nodeLoss in new[] { "Standard", "Fast" })
        {
            await using var cluster = new OperatedCluster(home, $"{nodeLoss.ToLowerInvariant()}{shards}")
            {
                MoreSpec = { ["recovery"] = new JsonObject { ["nodeLoss"] = nodeLoss } },
            };
            var name = $"zone lost, {shards} shards, {nodeLoss}";
            if (await MeasureAsync(home, cluster, shards, stop) is not { } ours)
            {
                Report.Missing(name, "a shard took no write within 60 s");
            }
            else if (peer is null)
            {
                Report.Alone($"{name} (the peer took no write within 60 s)", ours, "s");
            }
            else
            {
                Report.Line(name, ours, peer.Value, "s");
            }
        }
    }

    /// <summary>In seconds; null if a shard stays down.</summary>
    static async Task<double?> MeasureAsync(
        BenchNamespace home, IMeasuredCluster cluster, int shards, CancellationToken stop)
    {
        await cluster.CreateAsync(shards, onVolumes: true, stop);
        var hosts = await ChooseZoneAsync(home, cluster, shards, stop);
        await MoveOperatorAsync(home, hosts, stop);
        var servers = await cluster.Pods.EndpointsAsync(stop);
        var probes = await Task.WhenAll(
            Enumerable.Range(0, shards).Select(shard => OutageProbe.StartAsync(servers, shard, shards, stop)));
        try
        {
            await Task.WhenAll(hosts.Select(host => HostPower.OffAsync(host, stop)));
            return (await Task.WhenAll(probes.Select(probe => probe.LongestAsync(stop)))).Max().TotalSeconds;
        }
        catch (InvalidOperationException)
        {
            // A probe has given up.
            return null;
        }
        finally
        {
            await Task.WhenAll(probes.Select(probe => probe.DisposeAsync().AsTask()));
            await Task.WhenAll(hosts.Select(host => HostPower.OnAsync(host, CancellationToken.None)));
            await cluster.DeleteAsync(stop);
        }
    }

    static async Task<List<string>> ChooseZoneAsync(
        BenchNamespace home, IMeasuredCluster cluster, int shards, CancellationToken stop)
    {
        var pairs = await Task.WhenAll(
            Enumerable.Range(0, shards).Select(shard => cluster.Pods.FindAsync(shard, shards, stop)));
        var zones = (await home.Api.CoreV1.ListNodeAsync(cancellationToken: stop)).Items
            .GroupBy(node => node.GetLabel("topology.kubernetes.io/zone"), node => node.Name());
        return [.. zones.MaxBy(zone => pairs.Count(pair => zone.Contains(pair.Master.Spec.NodeName)))!];
    }

    static async Task MoveOperatorAsync(BenchNamespace home, List<string> hosts, CancellationToken stop)
    {
        if ((await OperatorPods.ListAsync(home, stop)).Any(pod => hosts.Contains(pod.Spec.NodeName)))
        {
            await CordonAsync("true");
            await OperatorPods.ScaleAsync(home, 0, stop);
            await OperatorPods.ScaleAsync(home, 1, stop);
            await CordonAsync("false");
        }

        // The operator's first pass, and the servers' first round of pings.
        await Task.Delay(TimeSpan.FromSeconds(10), stop);

        Task CordonAsync(string value) => Task.WhenAll(hosts.Select(host => home.Api.CoreV1.PatchNodeAsync(
            new V1Patch($$"""{"spec": {"unschedulable": {{value}} } }""", V1Patch.PatchType.MergePatch),
            host,
            cancellationToken: stop)));
    }
}
