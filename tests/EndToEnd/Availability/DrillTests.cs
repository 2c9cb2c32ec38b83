using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Availability;

/// <summary><c>slotwise failover</c> under load.</summary>
public sealed class DrillTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Theory]
    [InlineData(3)]
    [InlineData(1)]
    public async Task A_failover_and_the_way_back_lose_no_write_and_restart_nothing(int shards)
    {
        var ns = await CreateNamespaceAsync("drill");
        using var failing = await FailingCluster.CreateAsync(ns, shards);
        var name = failing.Cluster.Name;
        var processes = await failing.Cluster.ProcessesAsync();
        var master = (await failing.MastersAsync())[0].Pod;
        var replica = master == $"{name}-0-0" ? $"{name}-0-1" : $"{name}-0-0";

        await FailOverAsync(master, "is already the master");
        await FailOverAsync(replica, $"and {master} is its replica");
        await FailOverAsync(master, $"and {replica} is its replica");

        await failing.AssertHealsAsync("two failovers");
        var report = await failing.StopAsync($"two requested failovers of {shards}x1");
        Assert.Equal(0, report.Lost);
        Assert.Equal(0, report.ErrorCount);
        Assert.Equal(processes, await failing.Cluster.ProcessesAsync());

        async Task FailOverAsync(string pod, string words)
        {
            var result = await Kubernetes.SlotwiseAsync("failover", name, pod, "-n", ns.Name);
            Assert.True(result.ExitCode == 0, result.ToString());
            Assert.Contains(words, result.Output);
            Assert.Equal(pod, (await failing.MastersAsync())[0].Pod);
        }
    }
}
