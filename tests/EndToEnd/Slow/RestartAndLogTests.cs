using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;

namespace Slotwise.EndToEnd.Slow;

/// <summary>The everyday commands, on a cluster whose application has a generated password.</summary>
public sealed class RestartAndLogTests(KubernetesFixture kubernetes) : SlowTest(kubernetes)
{
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_restart_loses_no_write_and_the_logs_show_it()
    {
        var ns = await CreateNamespaceAsync("restart");
        Cluster = ns.Cluster("orders") with { IsSecured = false };
        await Cluster.ApplyAsync(
            1,
            1,
            "auth: {enabled: false}",
            """users: [{name: cart, generatePassword: true, binding: true, rules: "~cart:* +@all"}]""");
        await Cluster.WaitUntilShapedAsync(1, 1, Patience);
        await RunAsync($"kubectl wait --for=create secret/orders-binding-cart -n {ns.Name} --timeout=60s");
        await RunAsync($"slotwise cli {Orders} --user cart -- SET cart:7 book");
        var before = await PodUidsAsync();

        await using (var load = await FullLoad.StartAsync(Cluster, keys: 500, rate: 100))
        {
            var output = await RunAsync($"slotwise restart {Orders}");
            Assert.Matches(@"Restarted 2 pods in \d+ s(.|\n)*ready again \(2/2\)", output);
            (await load.StopAsync()).AssertNothingWasNoticedByWhoFollows();
        }

        Assert.Empty(before.Intersect(await PodUidsAsync()));
        Assert.Equal("book", await RunAsync($"slotwise cli {Orders} --user cart -- GET cart:7"));
        var status = JsonNode.Parse(await RunAsync($"slotwise status {Orders} -o json"))!;
        Assert.Equal("in sync", $"{status["shards"]![0]!["replicas"]![0]!["state"]}");

        var lines = (await RunAsync($"slotwise logs {Orders} --since 10m")).Split('\n');
        Assert.Equal(lines.Select(line => line[..24]).Order(StringComparer.Ordinal), lines.Select(line => line[..24]));
        Assert.Contains(lines, line => line.Contains(" orders-0-0 ") && line.Contains("Ready to accept connections"));
        Assert.Contains(lines, line => line.Contains(" orders-0-1 ") && line.Contains("Ready to accept connections"));
        Assert.Contains(lines, line => line.Contains(" slotwise-") && line.Contains("restart as requested"));
    }

    [Fact]
    public async Task One_master_restarts_after_a_handover_and_a_user_made_by_hand_needs_consent()
    {
        var ns = await CreateNamespaceAsync("restart-one");
        Cluster = ns.Cluster("orders") with { IsSecured = false };
        await Cluster.ApplyAsync(3, 1);
        await Cluster.WaitUntilShapedAsync(3, 1, Patience);
        await Cluster.WriteKeysAsync(300);
        var master = $"{(await Cluster.GetAsync())["status"]!["shards"]![0]!["master"]}";
        await RunAsync($"slotwise cli {Orders} --all --yes -- ACL SETUSER legacy on nopass");
        var before = await PodUidsAsync();

        Assert.Contains("legacy", await RunAsync($"slotwise restart {Orders}", exitCode: 1));
        Assert.Equal(before, await PodUidsAsync());
        var following = TryAsync($"timeout 40 slotwise logs {Orders} --follow --since 1s");
        await RunAsync($"slotwise restart {Orders} {master} --yes");

        Assert.Single(before.Except(await PodUidsAsync()));
        Assert.Equal(300, await Cluster.CountKeysAsync());
        var followed = (await following).Output;
        Assert.Matches($" {master} +handover: (.|\n)* {master} .*Ready to accept connections", followed);
    }

    [Fact]
    public async Task A_restart_that_the_operator_refuses_says_why_and_exits()
    {
        var ns = await CreateNamespaceAsync("restart-refused");
        Cluster = ns.Cluster("orders") with { IsSecured = false };
        await Cluster.ApplyAsync(1, 1);
        await Cluster.WaitUntilShapedAsync(1, 1, Patience);
        var before = await PodUidsAsync();
        await Cluster.ChangeAsync(""" "scheduling": {"priorityClassName": "absent"} """);

        Assert.Matches("is stalled: .*no PriorityClass", await RunAsync($"slotwise restart {Orders}", exitCode: 1));
        Assert.Equal(before, await PodUidsAsync());
    }

    async Task<string[]> PodUidsAsync() => (await Kubernetes.KubectlAsync(
        "get", "pods", "-n", Cluster.Namespace, "-l", Cluster.Selector, "-o", "jsonpath={..metadata.uid}")).Split(' ');
}
