using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Trouble;

/// <summary>An operator whose API server is in trouble: it takes longer, and nothing else.</summary>
[Collection(Alone.Name)]
public sealed class ApiTroubleTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task A_cluster_forms_and_scales_while_every_tenth_request_fails_and_watches_break_every_second()
    {
        var ns = await StartOperatorAsync("bumpy");
        await TroubleAsync(ns, "fail", "--code", "500", "--share", "0.04");
        await TroubleAsync(ns, "fail", "--code", "429", "--share", "0.03");
        await TroubleAsync(ns, "fail", "--code", "409", "--share", "0.1");
        await TroubleAsync(ns, "slow", "--by", "100", "--share", "0.3");
        await TroubleAsync(ns, "drop", "--every", "1");
        await FormAndScaleAsync(ns);
    }

    [Fact]
    public async Task A_cluster_forms_and_scales_while_caches_are_seconds_behind_and_the_answers_to_writes_get_lost()
    {
        var ns = await StartOperatorAsync("blind");
        await TroubleAsync(ns, "stale", "--behind", "2");
        await TroubleAsync(ns, "cut", "--after", "--share", "0.1", "--verb", "create", "--verb", "patch", "--verb", "delete");
        await FormAndScaleAsync(ns);
    }

    /// <summary>Before the trouble: a process outside of the cluster ends when it does not reach the API server at its start.</summary>
    async Task<TestNamespace> StartOperatorAsync(string name)
    {
        var ns = await CreateNamespaceAsync(name, hasOperator: false);
        var program = await ns.StartOperatorAsync();
        await EventuallyAsync("the operator has started", () => Task.FromResult(program.Tail.Contains(" manages ", StringComparison.Ordinal) ? null : program.Tail));
        return ns;
    }

    async Task FormAndScaleAsync(TestNamespace ns)
    {
        var cluster = ns.Cluster("troubled");
        try
        {
            await cluster.ApplyAsync(3, 1);
            await cluster.WaitUntilShapedAsync(3, 1, Patience);
            await cluster.WriteKeysAsync(500);
            await cluster.ChangeAsync("\"shards\": 4");
            await cluster.WaitUntilShapedAsync(4, 1, Patience);
            Assert.All(await HitsAsync(), hits => Assert.True(hits > 0, "some of the trouble hit nothing"));
        }
        finally
        {
            await Kubernetes.MendApiAsync();
        }

        await cluster.AssertWholeAsync(4, 1);
        Assert.Equal(500, await cluster.CountKeysAsync());
    }

    async Task<IReadOnlyList<int>> HitsAsync() =>
        [.. JsonNode.Parse(await Kubernetes.LocalkubeAsync("api", "list"))!["items"]!.AsArray().Select(fault => fault!["hits"]!.GetValue<int>())];

    async Task TroubleAsync(TestNamespace ns, string kind, params IEnumerable<string> options) =>
        await Kubernetes.LocalkubeAsync(["api", kind, "--user", ns.OperatorUser, "-n", ns.Name, "--for", "600", .. options]);
}
