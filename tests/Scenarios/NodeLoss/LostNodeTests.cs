using Slotwise.EndToEnd.Clusters;
using Slotwise.LocalKubernetes.Clusters;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>A master's node is lost. The operator runs on this machine, and so survives.</summary>
[Collection(Alone.Name)]
public sealed class LostNodeTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Longer than a takeover needs.</summary>
    static readonly TimeSpan LongCut = TimeSpan.FromSeconds(8);

    [Fact]
    public async Task A_replica_takes_over_after_cuts_and_power_loss()
    {
        await using var cluster = await FormAsync(shards: 1);
        await CutMasterAsync(cluster, "full cut", Traffic.All);
        await CutMasterAsync(cluster, "the node receives nothing", Traffic.Incoming);
        await CutMasterAsync(cluster, "the node sends nothing", Traffic.Outgoing);
        await Incident.RunAsync(cluster, "power loss", Takeover.Required, async incident =>
        {
            await cluster.Faults.PowerOffAsync(incident.Host);
            await incident.WaitForTakeoverAsync();
            await cluster.Faults.PowerOnAsync(incident.Host);
        });
    }

    [Fact]
    public async Task A_cut_that_heals_at_the_promotion_leaves_one_master()
    {
        await using var cluster = await FormAsync(shards: 1);
        foreach (var seconds in new[] { 4.0, 4.2, 4.4, 4.6, 4.8 })
        {
            await Incident.RunAsync(
                cluster, $"cut of {seconds:0.0} s", Takeover.Allowed, incident => incident.CutForAsync(seconds));
        }

        // On a slow machine, all those cuts end before the promotion.
        await Incident.RunAsync(cluster, "cut until the promotion", Takeover.Required, async incident =>
        {
            await incident.CutAsync();
            await incident.WaitAsync("the replica takes a write", () => incident.Writers[0].AtReplica.IsAccepted);
        });
    }

    [Fact]
    public async Task Partial_cuts_and_a_flapping_link_leave_one_master()
    {
        await using var cluster = await FormAsync(shards: 1);
        await Incident.RunAsync(cluster, "cut from the operator only", Takeover.Forbidden, async incident =>
        {
            await incident.CutFromAsync(HostLinks.Machine);
            await Task.Delay(LongCut);
            Assert.Equal(0, incident.Writers[0].AtMaster.Refusals);
        });
        await Incident.RunAsync(cluster, "cut from the replica only", Takeover.Forbidden, async incident =>
        {
            await incident.CutFromAsync(HostLinks.Hosts);
            await incident.WaitAsync("the fence closes", () => incident.Writers[0].AtMaster.IsRefused);

            // With one shard, nobody can elect the replica.
            await incident.WaitAsync("the fence is lifted", () => incident.Writers[0].AtMaster.IsAccepted);
        });
        await Incident.RunAsync(cluster, "flapping link", Takeover.Allowed, async incident =>
        {
            foreach (var (down, up) in new[] { (1.2, 0.6), (2.8, 0.8), (3.5, 0.2), (2.0, 1.2), (4.2, 0.5), (2.5, 0) })
            {
                await incident.CutForAsync(down);
                await Task.Delay(TimeSpan.FromSeconds(up));
            }
        });
    }

    [Fact]
    public async Task Two_shards_fail_over()
    {
        await using var cluster = await FormAsync(shards: 2);
        await cluster.PlaceMasterAsync(1, cluster.Replica().Host);
        await CutMasterAsync(cluster, "cut of one master and the other's replica", Traffic.All);
        await CutMasterAsync(cluster, "cut of both masters", Traffic.All);
    }

    [Fact]
    public async Task A_majority_of_masters_fails_over()
    {
        await using var cluster = await FormAsync(shards: 3);
        await cluster.PlaceMasterAsync(1, cluster.Master().Host);
        await cluster.PlaceMasterAsync(2, cluster.Replica().Host);
        await CutMasterAsync(cluster, "cut of two masters and the third's replica", Traffic.All, incident =>
            Assert.True(incident.Writers[2].AtMaster.IsRefused, $"the survivor is not fenced: {incident.Writers[2]}"));
    }

    static Task CutMasterAsync(FastCluster cluster, string name, Traffic lost, Action<Incident>? assertInCut = null) =>
        Incident.RunAsync(cluster, name, Takeover.Required, async incident =>
        {
            await incident.CutAsync(lost);
            await incident.WaitForTakeoverAsync();

            // This also shows that the cut has not parted the writer from its master.
            Assert.True(incident.Writers[0].AtMaster.IsRefused, $"{name}: no fence: {incident.Writers[0]}");
            assertInCut?.Invoke(incident);
        });

    async Task<FastCluster> FormAsync(int shards)
    {
        var ns = await CreateNamespaceAsync("lost-node", hasOperator: false);
        await ns.StartOperatorAsync();
        var cluster = new FastCluster(Kubernetes, ns);
        await cluster.FormAsync(shards);
        return cluster;
    }
}
