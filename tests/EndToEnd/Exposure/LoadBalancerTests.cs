using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Exposure;

public sealed class LoadBalancerTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 30;

    /// <summary>A kubelet that is not told takes up to a minute.</summary>
    static readonly TimeSpan FollowedWithin = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Load_balancers_are_awaited_followed_and_checked()
    {
        Kubernetes.SkipUnlessLocal("the load balancers of these tests");
        var ns = await CreateNamespaceAsync("cloud");
        var cluster = ns.Cluster("orders");
        var outside = new Outside(cluster);
        await using var cloud = new Cloud(Kubernetes, ns.Name);
        await cluster.ApplyAsync(2, 0, """access: {type: LoadBalancer, loadBalancerClass: example.com/nlb, serviceAnnotations: {name: "lb-{pod}"}}""");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cloud.BalanceAsync("orders-external");
        await cloud.BalanceAsync("orders-0-0-external");
        await cluster.WaitForConditionAsync("Exposed", "LoadBalancerPending", "Service orders-1-0-external for pod orders-1-0 has no address");
        Assert.Equal("lb-orders-1-0", await ns.KubectlAsync("get", "service", "orders-1-0-external", "-o", "jsonpath={.metadata.annotations.name}"));

        await cloud.BalanceAsync("orders-1-0-external");
        await outside.WaitUntilExposedAsync();
        await outside.AssertKeysAreReadAsync(Keys);

        for (var change = 0; change < 3; change++)
        {
            var address = await cloud.BalanceAsync("orders-1-0-external");
            var changed = Stopwatch.GetTimestamp();
            await Eventually.SeenAsync("clients are told the new address", FollowedWithin, async () =>
                (await outside.NodesAsync()).ContainsValue($"{address}:6379") ? null : "the former one");
            TestContext.Current.TestOutputHelper?.WriteLine($"followed after {Stopwatch.GetElapsedTime(changed).TotalSeconds:0.0} s");
            await EventuallyAsync("all keys are read", () => outside.FindUnreadKeysAsync(Keys));
        }

        await cloud.LeadAsync("orders-1-0-external", to: "orders-0-0-external");
        await cluster.WaitForConditionAsync("Exposed", "WrongPod", "the address for pod orders-1-0, leads to pod orders-0-0");
        await cluster.AssertWholeAsync(2, 0);
        await cloud.LeadAsync("orders-1-0-external", to: "orders-1-0-external");
        await outside.WaitUntilExposedAsync();

        await cluster.ChangeAsync("\"access\": {\"hostname\": \"redis.example.com\"}");
        await cluster.WaitForConditionAsync("Exposed", "SharedAddress", "pod orders-0-0, pod orders-1-0 and 1 more share the address redis.example.com:6379");
        Assert.Equal("True", (await cluster.ConditionsAsync())["Ready"].Status);
    }

    [Fact]
    public async Task No_slot_moves_to_a_pod_that_clients_outside_cannot_reach()
    {
        Kubernetes.SkipUnlessLocal("the load balancers of these tests");
        var ns = await CreateNamespaceAsync("growing");
        var cluster = ns.Cluster("orders");
        var outside = new Outside(cluster);
        await using var cloud = new Cloud(Kubernetes, ns.Name);
        await cluster.ApplyAsync(1, 0, "access: {type: LoadBalancer, gateway: {replicas: 1}}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cloud.BalanceAsync("orders-external");
        await cloud.BalanceAsync("orders-0-0-external");
        await outside.WaitUntilExposedAsync();

        await cluster.ChangeAsync("\"shards\": 2");
        await cluster.WaitForConditionAsync("Reconciling", "AwaitingAddress", "until clients outside can reach orders-1-0");
        await EventuallyAsync("the new pod has joined", async () => (int?)(await cluster.GetAsync())["status"]!["readyNodes"] == 2 ? null : "not yet");
        await cluster.WaitForConditionAsync("Reconciling", "AwaitingAddress", "8192 slots are waiting to move");
        await outside.AssertKeysAreReadAsync(Keys);

        await cloud.BalanceAsync("orders-1-0-external");
        await cluster.WaitUntilShapedAsync(2, 0, Patience);
        await outside.AssertKeysAreReadAsync(Keys);

        await cluster.ChangeAsync("\"shards\": 1");
        await cluster.WaitUntilShapedAsync(1, 0, Patience);
        await EventuallyAsync("the Service of the removed pod is gone", async () =>
            await ns.KubectlAsync("get", "service", "orders-1-0-external", "--ignore-not-found", "-o", "name") is { Length: > 0 } left ? left : null);
        await outside.AssertKeysAreReadAsync(Keys);

        // Another class needs new Services, and node ports need none of their fields.
        await cluster.ChangeAsync("\"access\": {\"loadBalancerClass\": \"example.com/other\", \"loadBalancerSourceRanges\": [\"203.0.113.0/24\"]}");
        await EventuallyAsync("the Services have the class", async () =>
            await ns.KubectlAsync("get", "services", "-l", "slotwise.dev/gateway", "-o", "jsonpath={.items[*].spec.loadBalancerClass}") is var classes
            && classes == "example.com/other example.com/other" ? null : classes);
        Assert.Equal("203.0.113.0/24", await ns.KubectlAsync("get", "service", "orders-0-0-external", "-o", "jsonpath={.spec.loadBalancerSourceRanges[*]}"));
        await cluster.ChangeAsync("\"access\": {\"type\": \"NodePort\", \"loadBalancerSourceRanges\": null}");
        await outside.WaitUntilExposedAsync();
        await outside.AssertKeysAreReadAsync(Keys);
    }
}
