using System.Diagnostics;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>When a server that has started enters the Service, with real ones.</summary>
public sealed class JoiningProbeTests
{
    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task A_server_is_ready_from_when_it_knows_all_slots_until_it_forgets_them(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, product, version, shards: 2, replicas: 0);
        var (owner, empty) = (cluster[0, 0], cluster[1, 0]);
        await AssertUnreadyAsync(empty, "it knows the owners of 0 of 16384 slots");
        Assert.Equal((0, ""), await empty.RunAsync(ConfigMaps.ProbeScript, "liveness"));

        await owner.AskAsync(ClusterCommands.AddSlotsRange(SlotSet.FromRange(0, 99)));
        await MeetAsync(cluster, empty, owner);
        await Eventually.HoldsAsync("it says ok", async () => (await empty.AskAsync(ClusterCommands.Info)).IsOk ? null : "it does not");
        await AssertUnreadyAsync(empty, "it knows the owners of 100 of 16384 slots");

        await owner.AskAsync(ClusterCommands.AddSlotsRange(SlotSet.FromRange(100, SlotSet.SlotCount - 1)));
        await BecomesReadyAsync(empty);

        await owner.KillAsync();
        await empty.AskAsync("CLUSTER", "RESET");
        await AssertUnreadyAsync(empty, "it knows the owners of 0 of 16384 slots");
    }

    /// <summary>If it said no first, the kubelet would ask again only after its period.</summary>
    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task The_first_probe_stays_until_the_server_serves(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        var probe = pod.RunAsync(ConfigMaps.ProbeScript, "readiness", "60");
        await Task.Delay(TimeSpan.FromSeconds(3));
        Assert.False(probe.IsCompleted);

        await pod.AskAsync(ClusterCommands.AddSlotsRange(SlotSet.FromRange(0, SlotSet.SlotCount - 1)));
        Assert.Equal((0, ""), await probe);
        Assert.True((await pod.AskAsync(ClusterCommands.Info)).IsOk);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_master_that_lacks_the_slots_of_others_becomes_ready_after_a_while(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.AskAsync(ClusterCommands.AddSlotsRange(SlotSet.FromRange(0, 99)));
        var clock = Stopwatch.StartNew();
        await BecomesReadyAsync(pod);
        Assert.True(clock.Elapsed > TimeSpan.FromSeconds(9), $"{clock.Elapsed}");
    }

    [Fact]
    public async Task A_master_that_returns_to_a_cluster_without_a_majority_becomes_ready()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 0, ("cluster-node-timeout", "1000"));
        await Task.WhenAll(cluster.Pods.Select(pod => pod.KillAsync()));
        await cluster[0, 0].StartAsync();
        await Eventually.HoldsAsync("it misses the others", async () => (await cluster[0, 0].AskAsync(ClusterCommands.Nodes)).Nodes.Count(node => node.IsPossiblyFailing) == 2 ? null : "it does not");

        await BecomesReadyAsync(cluster[0, 0]);
        Assert.False((await cluster[0, 0].AskAsync(ClusterCommands.Info)).IsOk);
    }

    /// <summary>As the pod of a removed shard that returns with its volume, when the others have long had other addresses.</summary>
    [Fact]
    public async Task An_empty_master_whose_table_leads_nowhere_is_not_ready()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 2, replicas: 0, ("cluster-node-timeout", "60000"));
        var (owner, empty) = (cluster[0, 0], cluster[1, 0]);
        await owner.AskAsync(ClusterCommands.AddSlotsRange(SlotSet.FromRange(0, SlotSet.SlotCount - 1)));
        await MeetAsync(cluster, empty, owner);
        await BecomesReadyAsync(empty);

        await Task.WhenAll(owner.KillAsync(), empty.KillAsync());
        await empty.StartAsync();
        await Eventually.HoldsAsync("it says ok", async () => (await empty.AskAsync(ClusterCommands.Info)).IsOk ? null : "it does not");
        await AssertUnreadyAsync(empty, "has heard from no other node");
    }

    static Task<string> MeetAsync(ScriptedCluster cluster, ScriptedPod pod, ScriptedPod other) =>
        pod.AskAsync(ClusterCommands.Meet(other.Address, ClusterPorts.Data, ClusterPorts.Bus(NamespacedName.Of(cluster.Resource))));

    static Task BecomesReadyAsync(ScriptedPod pod) => Eventually.HoldsAsync($"{pod.Name} is ready", async () =>
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness") is (not 0, var said) ? said : null);

    static async Task AssertUnreadyAsync(ScriptedPod pod, string why)
    {
        var (code, said) = await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        Assert.Equal(1, code);
        Assert.Contains(why, said, StringComparison.Ordinal);
    }
}
