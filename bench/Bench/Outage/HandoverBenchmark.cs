using System.Text.Json.Nodes;
using k8s.Models;
using Slotwise.Bench.OnCluster;

namespace Slotwise.Bench.Outage;

/// <summary>
/// Measures the longest wait of a writer during planned handovers. Every second handover is requested as soon as a
/// replaced replica has copied its master. Slotwise is asked by an annotation, the StatefulSet by CLUSTER FAILOVER.
/// </summary>
static class HandoverBenchmark
{
    public const int Handovers = 100;

    /// <summary>Servers remember an election for a minute, so more shards shorten the run.</summary>
    const int Shards = 5;

    public static async Task RunAloneAsync(int count, CancellationToken stop)
    {
        Report.Header();
        await using var home = await BenchNamespace.CreateAsync(stop);
        await RunAsync(home, count, stop);
    }

    public static async Task RunAsync(BenchNamespace home, int count, CancellationToken stop)
    {
        await using var operated = new OperatedCluster(home, "handover");
        await using var plain = new PlainCluster(home, "plain-handover");
        operated.MoreSpec["scheduling"] = new JsonObject { ["respread"] = false };
        await operated.CreateAsync(Shards, onVolumes: true, stop);
        await plain.CreateAsync(Shards, onVolumes: true, stop);
        var ours = new Side(operated, replica => operated.Pods.RequestHandoverAsync(replica, stop));
        var peer = new Side(plain, replica => plain.Pods.HandOverAsync(replica, stop));
        Side[] sides = [ours, peer];
        await Task.WhenAll(sides.Select(side => OutageBenchmark.FillAsync(side.Cluster.Pods, stop)));

        for (var run = 0; run < count; run++)
        {
            foreach (var side in sides)
            {
                await MeasureAsync(side, run % Shards, isAttachedAnew: run % 2 == 0, stop);
            }
        }

        OutageBenchmark.Tell("planned handover", [.. ours.Settled, .. ours.Fresh], [.. peer.Settled, .. peer.Fresh]);
        OutageBenchmark.Tell("of these, to a settled replica", ours.Settled, peer.Settled);
        OutageBenchmark.Tell("of these, to a replica that was just attached", ours.Fresh, peer.Fresh);
        await Task.WhenAll(operated.DeleteAsync(stop), plain.DeleteAsync(stop));
    }

    /// <summary>The copy's fork delays writes too, but it is no part of the handover on either side.</summary>
    static async Task MeasureAsync(Side side, int shard, bool isAttachedAnew, CancellationToken stop)
    {
        var pods = side.Cluster.Pods;
        await side.Turns.NextAsync(shard, stop);
        var (master, replica) = await pods.FindAsync(shard, Shards, stop);
        await using var probe = await OutageProbe.StartAsync([ClusterPods.EndpointOf(master)], shard, Shards, stop);
        if (isAttachedAnew)
        {
            await pods.DeleteAsync(replica, stop);
            replica = await pods.WaitUntilSuccessorIsInSyncAsync(replica, stop);
            probe.Reset();
        }

        await side.HandOverAsync(replica);
        (isAttachedAnew ? side.Fresh : side.Settled).Add(await probe.LongestAsync(stop));
        side.Turns.Hit(shard);
        await side.Cluster.WaitUntilWholeAsync([], stop);
    }

    sealed record Side(IMeasuredCluster Cluster, Func<V1Pod, Task> HandOverAsync)
    {
        public ShardTurns Turns { get; } = new(Shards);

        public List<TimeSpan> Settled { get; } = [];

        public List<TimeSpan> Fresh { get; } = [];
    }
}
