using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>Four shards lose the zone with two masters, and with the replicas of the other two.</summary>
[Collection(Alone.Name)]
public sealed class LostZoneTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Theory]
    [InlineData(NodeLossPolicy.Standard, true)]
    [InlineData(NodeLossPolicy.Standard, false)]
    [InlineData(NodeLossPolicy.Fast, false)]
    public async Task Every_shard_takes_writes_again(NodeLossPolicy policy, bool losesPower)
    {
        var ns = await CreateNamespaceAsync("lost-zone", hasOperator: false);
        await ns.StartOperatorAsync();
        await using var cluster = new FastCluster(Kubernetes, ns)
        {
            NodeLoss = policy,
            NodeTimeout = TimeSpan.FromSeconds(15),
        };
        await cluster.FormAsync(shards: 4);
        Assert.Equal(2, cluster.Members.Count(member => member.IsMaster && member.Host == cluster.Master().Host));
        await cluster.Resource.WaitForConditionAsync("QuorumSafe", "Spread");

        var name = losesPower ? "half of the masters lose power" : "half of the masters are cut off";
        await Incident.RunAsync(cluster, name, Takeover.Required, async incident =>
        {
            await (losesPower ? cluster.Faults.PowerOffAsync(incident.Host) : incident.CutAsync());
            await incident.WaitForTakeoverAsync();
            await incident.WaitAsync("all shards take writes", () => incident.Writers.All(shard => shard.IsWritable));
            await (losesPower ? cluster.Faults.PowerOnAsync(incident.Host) : Task.CompletedTask);
        });
    }
}
