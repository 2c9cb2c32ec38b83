using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>The preStop hook with real servers, when keys would end with the deleted pod.</summary>
public sealed class HandoverLastCopyTests
{
    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_replica_that_is_deleted_after_its_master_left_it_the_keys_passes_them_on(
        string shell, string product, string version)
    {
        await using var cluster = await FormAsync(shell, product, version);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 100);

        // The master cannot hand over, because it gave its slots away a moment ago.
        await File.Create(Path.Combine(master.Data, "stood-down")).DisposeAsync();
        cluster.Ask(master, "voter_memory", "100");
        Assert.Contains("do not vote about it again", (await master.HandOverAsync()).Said, StringComparison.Ordinal);
        var hook = replica.HandOverAsync();
        await Eventually.HoldsAsync("the replica's hook runs", async () =>
            (await replica.MyselfAsync()).Flags.HasFlag(ClusterNodeFlags.NoFailover) ? null : "it has set no flag");
        await master.KillAsync();
        await WaitsAsync(replica, "this replica is the master");

        await replica.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
        await WaitsAsync(replica, "a replica has everything");
        await AssertNextPodGetsKeysAsync(cluster, replica, master, hook, keys);
    }

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_deleted_replica_with_a_volume_passes_on_the_writes_that_its_sibling_missed(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 1, replicas: 2, ("cluster-node-timeout", "15000"), ("appendonly", "yes"));
        var (master, replica, sibling) = (cluster[0, 0], cluster[0, 1], cluster[0, 2]);
        cluster.Ask(replica, "volume", "yes");
        await sibling.SignalAsync("STOP");
        await master.AskAsync("CLIENT", "KILL", "TYPE", "replica");
        var keys = await cluster.WriteAsync(master, 100, copies: 1);
        await master.KillAsync();
        await sibling.SignalAsync("CONT");
        Assert.Equal((keys, 0), (await replica.KeysAsync(), await sibling.KeysAsync()));

        var hook = replica.HandOverAsync();
        await WaitsAsync(replica, "this replica is the master");
        await replica.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));

        Assert.EndsWith("has the slots\n", (await hook).Said, StringComparison.Ordinal);
        Assert.True((await sibling.MyselfAsync()) is { IsMaster: true, Slots.IsEmpty: false });
        Assert.Equal(keys, await sibling.KeysAsync());
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_master_waits_although_a_name_server_still_denies_its_name(string shell)
    {
        await using var cluster = await FormAsync(shell, "redis", "7.0");
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 100);
        await replica.KillAsync();
        cluster.Name();

        // The hook asks for its name after three seconds.
        var hook = master.HandOverAsync();
        await WaitsAsync(master, "a replica has everything");
        await Task.Delay(TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        cluster.Name(master.Name, replica.Name);

        await AssertNextPodGetsKeysAsync(cluster, master, replica, hook, keys);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_master_ends_when_its_names_stay_away_for_longer_than_name_servers_remember(string shell)
    {
        await using var cluster = await FormAsync(shell, "redis", "7.0");
        var master = cluster[0, 0];
        await cluster[0, 1].KillAsync();
        cluster.Ask(master, "name_memory", "1");
        cluster.Name();

        Assert.EndsWith("cluster has been deleted\n", (await master.HandOverAsync()).Said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_master_ends_when_the_operator_dismisses_it(string shell, string product, string version)
    {
        await using var cluster = await FormAsync(shell, product, version);
        var master = cluster[0, 0];
        await cluster[0, 1].KillAsync();
        var hook = master.HandOverAsync();
        await WaitsAsync(master, "a replica has everything");

        await master.AskAsync(ServerCommands.ConfigSet(VolumeReport.Directive, HandoverLimits.DismissedTitle));

        Assert.Contains("no pod will follow", (await hook).Said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_master_that_stands_still_for_some_seconds_hands_over_afterwards(string shell)
    {
        await using var cluster = await FormAsync(shell, "redis", "7.0");
        var master = cluster[0, 0];
        await master.SignalAsync("STOP");
        var hook = master.HandOverAsync();
        await Task.Delay(TimeSpan.FromSeconds(4), TestContext.Current.CancellationToken);

        await master.SignalAsync("CONT");

        Assert.EndsWith("has the slots\n", (await hook).Said, StringComparison.Ordinal);
    }

    static Task<ScriptedCluster> FormAsync(string shell, string product, string version) =>
        ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1, ("cluster-node-timeout", "15000"));

    static Task WaitsAsync(ScriptedPod pod, string until) => Eventually.HoldsAsync($"it waits until {until}", () =>
        Task.FromResult(pod.ReadLog().Contains($" s until {until}", StringComparison.Ordinal) ? null : pod.Log));

    static async Task AssertNextPodGetsKeysAsync(
        ScriptedCluster cluster, ScriptedPod master, ScriptedPod next, Task<(int Code, string Said)> hook, int keys)
    {
        Assert.False(hook.IsCompleted);
        Directory.Delete(next.Data, recursive: true);
        Directory.CreateDirectory(next.Data);
        await next.StartAsync();
        await cluster.JoinAsync(next, master);

        Assert.EndsWith("has the slots\n", (await hook).Said, StringComparison.Ordinal);
        Assert.True((await next.MyselfAsync()) is { IsMaster: true, Slots.IsEmpty: false });
        Assert.Equal(keys, await next.KeysAsync());
    }
}
