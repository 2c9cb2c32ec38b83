using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Availability;

/// <summary>Frozen servers need no Kubernetes of their own. LostZoneTests takes real nodes away.</summary>
public sealed class EvenSplitProofTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task Four_shards_in_three_zones_are_safe_and_replace_two_silent_masters()
    {
        Kubernetes.SkipUnlessLocal("servers that can be frozen");
        var cluster = (await CreateNamespaceAsync("half")).Cluster("orders") with { Image = "valkey/valkey:9.1" };
        await cluster.ApplyAsync(4, 1, "config: {cluster-node-timeout: 4000}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WaitForConditionAsync("QuorumSafe", "Spread");
        await cluster.WriteKeysAsync(100);
        var lost = (await ReadMastersAsync()).Take(2).ToList();

        await InflictAsync("pause");

        await EventuallyAsync("four other masters serve", async () =>
            (await ReadMastersAsync()).Except(lost).Count() == 4
                ? null
                : $"{(await cluster.ConditionsAsync())["Reconciling"]}");
        await InflictAsync("resume");
        await cluster.WaitUntilReadyAsync();
        Assert.Equal(100, await cluster.CountKeysAsync());

        Task InflictAsync(string fault) =>
            Task.WhenAll(lost.Select(pod => Kubernetes.LocalkubeAsync([fault, pod, "-n", cluster.Namespace])));

        async Task<IEnumerable<string>> ReadMastersAsync() =>
            from shard in (await cluster.GetAsync())["status"]!["shards"]!.AsArray()
            where $"{shard["master"]}".Length > 0
            select $"{shard["master"]}";
    }
}
