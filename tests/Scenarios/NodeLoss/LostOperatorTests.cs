using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Tests;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>The chart runs two operators. The leader's node is cut off, and the other's has no server.</summary>
[Collection(Alone.Name)]
public sealed class LostOperatorTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Apart = """
        {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{
          "topologyKey": "kubernetes.io/hostname",
          "labelSelector": {"matchLabels": {"app.kubernetes.io/name": "slotwise"}}}]}}
        """;

    [Fact]
    public async Task The_next_leader_replaces_a_master_that_was_lost_with_the_operator()
    {
        await using var cluster = await FormAsync();
        await cluster.PlaceMasterAsync(0, cluster.Hosts[0]);
        await Incident.RunAsync(cluster, "cut of the master and the operator", Takeover.Required, async incident =>
        {
            await incident.CutAsync();
            await incident.WaitForTakeoverAsync();
        });
    }

    [Fact]
    public async Task An_operator_that_is_cut_off_with_the_replica_promotes_nobody()
    {
        await using var cluster = await FormAsync();
        await cluster.PlaceMasterAsync(0, cluster.Hosts[1]);
        await Incident.RunAsync(
            cluster, "cut of the replica and the operator", Takeover.Forbidden, CutAsync, cluster.Hosts[0]);

        static async Task CutAsync(Incident incident)
        {
            var writer = incident.Writers[0].AtMaster;
            await incident.CutAsync();
            await incident.WaitAsync("the master refuses writes", () => writer.IsRefused);
            await incident.WaitAsync("the next leader lifts the fence", () => writer.IsAccepted);
        }
    }

    /// <summary>The first of the cluster's nodes is the leader's.</summary>
    async Task<FastCluster> FormAsync()
    {
        var ns = await CreateNamespaceAsync("lost-operator", hasOperator: false);
        await Kubernetes.HelmAsync(
            "upgrade", "slotwise", Path.Combine(Repository.Root, "charts/slotwise"), "--namespace", ns.Name,
            "--reuse-values", "--no-hooks", "--wait", "--set", "replicas=2", "--set-json", $"affinity={Apart}");
        var holder = "";
        await EventuallyAsync("an operator leads", async () =>
        {
            holder = await ns.KubectlAsync("get", "leases", "-o", "jsonpath={.items[*].spec.holderIdentity}");
            return holder.Length > 0 ? null : "nobody holds the lease";
        });
        var leader = await ns.KubectlAsync("get", "pod", holder.Split('_')[0], "-o", "jsonpath={.spec.nodeName}");
        var taken = await ns.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].spec.nodeName}");
        var all = await ns.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}");
        var free = all.Split(' ').Except(taken.Split(' ')).Last();
        var cluster = new FastCluster(Kubernetes, ns) { Hosts = [leader, free] };
        await cluster.FormAsync();
        return cluster;
    }
}
