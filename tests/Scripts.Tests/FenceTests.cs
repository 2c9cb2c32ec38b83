using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>What the scripts do for spec.recovery.nodeLoss: Fast while no operator runs.</summary>
public sealed class FenceTests
{
    static readonly (string, string)[] Fast =
        [("min-replicas-max-lag", "1"), ("repl-ping-replica-period", "1"), ("appendonly", "yes")];

    [Theory]
    [InlineData("dash", "0", 1, 0)]
    [InlineData("busybox", "0", 1_000_001, 1_000_001)]
    [InlineData("busybox", "1", 1, 1)]
    public async Task An_ending_replica_lifts_only_the_fence(string shell, string inFile, int before, int after)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, "redis", "7.0", shards: 1, replicas: 1, [.. Fast, (ReadOnlyMarker.Directive, inFile)]);
        await cluster[0, 0].AskAsync("CONFIG", "SET", ReadOnlyMarker.Directive, before);

        await cluster[0, 1].HandOverAsync();

        Assert.Equal(after, await BarOfAsync(cluster[0, 0]));
    }

    [Fact]
    public async Task A_master_restarts_fenced()
    {
        await using var cluster = await ScriptedCluster.FormAsync("busybox", "redis", "7.0", 1, 0, Fast);
        var master = cluster[0, 0];
        Assert.Equal(0, await BarOfAsync(master));

        await master.KillAsync();
        await master.StartAsync();

        await Eventually.HoldsAsync("it is fenced", async () => await BarOfAsync(master) == 1 ? null : "it is not");
    }

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_closed_fence_keeps_no_link_on_which_a_late_confirmation_could_arrive(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 1, replicas: 1, [.. Fast, ("repl-timeout", "600")]);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await Eventually.HoldsAsync("the replica has confirmed a ping", async () =>
            (await InfoAsync()).Replicas is [{ Offset: > 0 }] ? null : "it has not");
        await master.AskAsync("CONFIG", "SET", ReadOnlyMarker.Directive, 1);

        await replica.SignalAsync("STOP");
        await Eventually.HoldsAsync("the link has ended", async () =>
        {
            await master.RunAsync(ConfigMaps.ProbeScript, "readiness", "3");
            return (await InfoAsync()).Replicas is [] ? null : "the master still lists it";
        });
        await replica.SignalAsync("CONT");

        await Eventually.HoldsAsync("the replica is back", async () =>
            (await InfoAsync()).GoodReplicas == 1 ? null : "the fence is closed");
        Assert.Contains("sync_full:1\r", (await master.AskAsync("INFO", "stats")).AsText());

        Task<RedisInfo> InfoAsync() => master.AskAsync(ServerCommands.Info("replication"));
    }

    static async Task<int> BarOfAsync(ScriptedPod pod) =>
        ReadOnlyMarker.Read(await pod.AskAsync(ServerCommands.ConfigGet(ReadOnlyMarker.Directive)));
}
