using System.Diagnostics;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>What start.sh does before and while a server comes to be, with real ones.</summary>
public sealed class StartTests
{
    static readonly TimeSpan Soon = TimeSpan.FromSeconds(6);

    /// <summary>The kubelet sends its signal once, and the first process of a container loses one that it does not handle: the pod would be there for its whole grace.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_pod_that_is_deleted_while_its_server_starts_ends_soon(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.KillAsync();
        cluster.Slow("redis-server");
        await pod.StartAsync();
        await pod.RunsAsync("redis-server");
        var took = Stopwatch.StartNew();

        await pod.HandOverAsync();
        await pod.SignalAsync("TERM");
        await pod.EndedAsync();

        Assert.InRange(took.Elapsed, TimeSpan.Zero, Soon);
    }

    /// <summary>A pod that was deleted by force while its host was cut off is ended beside the start of the next one of its name.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_server_waits_until_the_one_that_has_its_volume_has_ended(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 2, replicas: 0);
        var (first, second) = (cluster[0, 0], cluster[1, 0]);
        var id = (await first.MyselfAsync()).Id;
        await second.KillAsync();
        second.Share(first);

        await second.StartAsync();
        await Eventually.HoldsAsync("it says what it waits for", () =>
            Task.FromResult(second.ReadLog().Contains("still runs on this volume", StringComparison.Ordinal) ? null : second.Log));
        await first.KillAsync();

        await Eventually.HoldsAsync("it runs", async () => (await second.MyselfAsync()).Id == id ? null : "under another id");
    }

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task New_nodes_name_their_pods_without_a_hostname(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);

        foreach (var pod in cluster.Pods)
        {
            var nodes = (await pod.AskAsync(ClusterCommands.Nodes)).Nodes;
            var inShards = (await pod.AskAsync(ClusterCommands.Offsets)).Keys;
            Assert.Equal(cluster.Pods.Select(each => each.Name), nodes.Select(cluster.Resolver.PodOf).Order());
            Assert.All(nodes, node => Assert.Empty(node.Hostname));
            Assert.Equal(nodes.Select(node => node.Id).Order(), inShards.Order());
        }
    }

    [Fact]
    public async Task A_replica_that_gives_up_an_old_id_can_take_over_without_an_operator()
    {
        await using var cluster = await ScriptedCluster.FormWithOldIdsAsync([("cluster-node-timeout", "5000")]);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 10);
        await replica.KillAsync();
        replica.MoveAway();
        await replica.StartAsync();

        await master.HandOverAsync();

        Assert.True(await replica.MyselfAsync() is { IsMaster: true, Hostname: "" }, master.ReadLog());
        Assert.Equal(keys, await replica.KeysAsync());
    }

    /// <summary>Only dash: busybox looks at the permissions alone, which forbid nothing to the root that runs this.</summary>
    [Fact]
    public async Task A_volume_that_cannot_be_written_to_is_told_with_the_remedy()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.KillAsync();
        await pod.LimitVolumeAsync(64);
        await pod.ForbidWritingAsync();

        await pod.StartAsync();
        await pod.EndedAsync();

        Assert.Contains("may not write to the volume", pod.ReadLog(), StringComparison.Ordinal);
    }

    /// <summary>Each is as large as the dataset, and after a few kills the volume would be full of them.</summary>
    [Fact]
    public async Task What_the_children_of_a_killed_server_were_writing_is_deleted()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.KillAsync();
        string[] left = ["temp-123.rdb", "temp-1797654811.77.rdb", "temp-rewriteaof-123.aof", "temp-rewriteaof-bg-123.aof"];
        foreach (var file in left)
        {
            await File.WriteAllTextAsync(Path.Combine(pod.Data, file), "half");
        }

        await pod.StartAsync();

        await Eventually.HoldsAsync("it runs", async () => await pod.KeysAsync() == 0 ? null : "not yet");
        Assert.DoesNotContain(left, file => File.Exists(Path.Combine(pod.Data, file)));
    }

    /// <summary>Valkey asks for the second one by SYNC, which the user of the replication has to be allowed.</summary>
    [Fact]
    public async Task A_replica_copies_its_master_through_two_channels_where_it_was_told_to()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "valkey", "9", shards: 1, replicas: 1, ("dual-channel-replication-enabled", "yes"), ("repl-diskless-sync", "yes"));
        var keys = await cluster.WriteAsync(cluster[0, 0], 100);

        Assert.Equal(keys, await cluster[0, 1].KeysAsync());
        Assert.Contains("Dual channel replication: ", cluster[0, 1].ReadLog(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_pod_starts_at_home_and_not_as_a_copy_in_another_namespace(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.KillAsync();
        await pod.StartAsync();
        await pod.RunsAsync("redis-server");

        await pod.KillAsync();
        cluster.Write("etc", [("hosts", $"{pod.Address}\t{pod.Name}.orders-nodes.staging.svc.cluster.local\n")]);
        await pod.StartAsync();

        await pod.EndedAsync();
        Assert.Contains($"is a copy of {cluster.HostOf(pod.Name)}", pod.ReadLog(), StringComparison.Ordinal);
    }

    /// <summary>A volume that was restored from a snapshot, or cloned: the original lives, and its servers have the same node ids.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_server_on_the_volume_of_another_cluster_speaks_to_none_of_its_nodes(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 2, replicas: 1, ("appendonly", "yes"));
        var (copy, other) = (cluster[0, 0], cluster[1, 0]);
        var keys = await cluster.WriteAsync(copy, 100);
        var before = await copy.AskAsync(ClusterCommands.Nodes);
        await copy.KillAsync();
        await cluster[0, 1].KillAsync();
        await File.WriteAllTextAsync(Path.Combine(copy.Data, "cluster"), "another");
        copy.MoveAway();

        await copy.StartAsync();

        await Eventually.HoldsAsync("it runs", async () => await copy.KeysAsync() == keys ? null : "not yet");
        var nodes = await copy.AskAsync(ClusterCommands.Nodes);
        Assert.Equal(before.Myself!.Slots, nodes.Myself!.Slots);
        Assert.Equal(4, nodes.Nodes.Count);
        Assert.All(nodes.Nodes.Where(node => node.Id != nodes.Myself.Id), node => Assert.True(node.HasNoAddress, $"{node}"));

        await copy.AskAsync(ClusterCommands.Meet(other.Address, ClusterPorts.Data, ClusterPorts.Bus(NamespacedName.Of(cluster.Resource))));
        await Eventually.HoldsAsync("it was introduced", async () =>
            (await copy.AskAsync(ClusterCommands.Nodes)).Find((await other.MyselfAsync()).Id) is { HasNoAddress: false } ? null : "not yet");
    }
}
