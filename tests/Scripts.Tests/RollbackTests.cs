namespace Slotwise.Scripts.Tests;

/// <summary>Servers that today's scripts started, when an earlier operator writes its scripts into the pods.</summary>
public sealed class RollbackTests
{
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task The_earlier_gate_waits_for_a_replica_whose_pod_has_not_heard_of_the_rollback(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 10);
        await cluster.GiveServiceAsync(master);
        Assert.Equal("", (await replica.MyselfAsync()).Hostname);

        cluster.RollBack(master);
        foreach (var pod in cluster.Pods)
        {
            await Eventually.HoldsAsync($"{pod.Name} has its hostname", async () =>
                (await pod.MyselfAsync()).Hostname == cluster.HostOf(pod.Name) ? null : "it has none");
        }

        Assert.Equal(master.Address, (await master.MyselfAsync()).Ip);
        await master.KillAsync();
        await master.StartAsync();

        await Eventually.HoldsAsync("the gate waits for the replica", async () =>
            (await master.AskGateAsync())?.Contains("still has them") == true ? null : master.ReadLog());
        Assert.Equal(10, await replica.KeysAsync());
    }
}
