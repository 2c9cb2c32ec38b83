using Slotwise.Bench.Form;
using Slotwise.Bench.OnCluster;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Bench.Footprint;

/// <summary>What the native operator needs for 5,000 hosts and for 1,000 settled clusters on a simulated API server, beside the same code on the .NET runtime.</summary>
static class FleetBenchmark
{
    const int Hosts = 5000;
    const int Clusters = 1000;
    const int Network = 111;

    /// <summary>A settled cluster gets a pass every 60 to 66 s.</summary>
    static readonly TimeSpan Round = TimeSpan.FromSeconds(66);

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        Report.Header();
        var (ours, peer) = await MeasureBothAsync(new MemoryApi(), Hosts, TimeSpan.FromSeconds(1), cancellationToken);
        Report.Line($"{Hosts} hosts: most memory", ours.Megabytes, peer.Megabytes, "MB");
        Report.Line($"{Hosts} hosts: ready after", ours.ReadyAfter.TotalSeconds, peer.ReadyAfter.TotalSeconds, "s");

        await using var side = new OperatorSide();
        await using var mirrors = new MirroredServers();
        await side.PrepareAsync(Network, shards: 3, replicas: 1, cancellationToken);
        side.Go();
        await side.WaitUntilSettledAsync(cancellationToken);
        await side.PauseAsync();
        await CopyAsync(side, mirrors, cancellationToken);
        await Waiting.UntilAsync($"{Clusters} clusters are Ready and a pass writes nothing", TimeSpan.FromMinutes(5), async () =>
        {
            var writes = side.Writes;
            await side.PassAsync(cancellationToken);
            return side.AreAllReady && side.Writes == writes;
        }, cancellationToken);
        await side.Pool.DisposeAsync();

        (ours, peer) = await MeasureBothAsync(side.Api, hosts: 0, Round, cancellationToken);
        Report.Line($"{Clusters} settled clusters: most memory", ours.Megabytes, peer.Megabytes, "MB");
        Report.Line($"{Clusters} settled clusters: load", ours.Load, peer.Load, "% of a core");
        Report.Line($"{Clusters} settled clusters: ready after", ours.ReadyAfter.TotalSeconds, peer.ReadyAfter.TotalSeconds, "s");
        Report.Alone($"{Clusters} settled clusters: API writes", ours.Writes, "");
    }

    /// <summary>Adds clusters whose servers mirror those of the real one.</summary>
    static async Task CopyAsync(OperatorSide side, MirroredServers mirrors, CancellationToken cancellationToken)
    {
        var key = OperatorSide.Key;
        var original = await side.Api.GetAsync<RedisCluster>(key.Namespace, key.Name, cancellationToken);
        var pods = (await side.Api.ListAsync<V1Pod>(key.Namespace, new ListOptions(), cancellationToken)).Items;
        var addresses = side.Addresses[0][..(side.Addresses[0].LastIndexOf('.') + 1)];
        for (var index = 1; index < Clusters; index++)
        {
            var name = key with { Namespace = $"team-{index}" };
            var (cluster, _) = await side.CreateClusterAsync(name, original.Spec.Shards, original.Spec.ReplicasPerShard, cancellationToken);
            var ownAddresses = $"127.{40 + (index / 250)}.{index % 250}.";
            await side.CreatePodsAsync(cluster, Mirror, cancellationToken);

            string Mirror(V1Pod pod)
            {
                var model = pods.Single(other => other.Metadata.Name == pod.Metadata.Name);
                (string Old, string New)[] words =
                [
                    (addresses, ownAddresses), ($"{ClusterPorts.Bus(key)}", $"{ClusterPorts.Bus(name)}"), ($".{key.Namespace}.", $".{name.Namespace}."),
                    ($"{original.Metadata.Uid}/{model.Metadata.Uid}", $"{cluster.Metadata.Uid}/{pod.Metadata.Uid}"),
                ];
                var address = model.Status!.PodIP!.Replace(addresses, ownAddresses, StringComparison.Ordinal);
                mirrors.Start(address, model.Status.PodIP, text => words.Aggregate(text, (renamed, word) => renamed.Replace(word.Old, word.New, StringComparison.Ordinal)));
                return address;
            }
        }
    }

    static async Task<(Figures Ours, Figures Peer)> MeasureBothAsync(IKubernetesApi objects, int hosts, TimeSpan round, CancellationToken cancellationToken)
    {
        return (await MeasureAsync(OperatorProcess.Native), await MeasureAsync(OperatorProcess.Managed));

        // The first round opens the connections.
        async Task<Figures> MeasureAsync(string program)
        {
            await using var api = new SettledApi(objects, hosts);
            await api.StartAsync(cancellationToken);
            using var process = await OperatorProcess.StartAsync(program, api.Kubeconfig, token: "any", cancellationToken);
            await Task.Delay(round / 2, cancellationToken);
            var load = await process.MeasureLoadAsync(round * 2, cancellationToken);
            return new Figures(process.ReadyAfter, process.MostMegabytes, load, api.Writes);
        }
    }

    sealed record Figures(TimeSpan ReadyAfter, double Megabytes, double Load, int Writes);
}
