using Slotwise.EndToEnd.Clusters;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>Faults that must not be taken for a lost node.</summary>
public sealed class ProcessFaultTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task A_frozen_master_and_a_killed_replica_cost_no_failover()
    {
        await using var cluster = new FastCluster(Kubernetes, await CreateNamespaceAsync("process-fault"));
        await cluster.FormAsync();
        await Incident.RunAsync(cluster, "master frozen for 10 s", Takeover.Forbidden, _ =>
            cluster.Faults.StopForAsync(cluster.Master(), TimeSpan.FromSeconds(10)));
        await Incident.RunAsync(cluster, "replica killed", Takeover.Forbidden, async _ =>
        {
            var processes = await cluster.Resource.ProcessesAsync();
            await cluster.Faults.KillAsync(cluster.Replica());
            await EventuallyAsync("the replica has restarted", async () =>
                await cluster.Resource.ProcessesAsync() == processes ? "the same containers" : null);
        });
    }
}
