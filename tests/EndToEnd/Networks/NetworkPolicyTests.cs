using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Networks;

/// <summary>The policy as a real API server takes it. The local Kubernetes enforces none.</summary>
public sealed class NetworkPolicyTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task The_doctor_finds_an_opened_namespace_and_its_remedy_closes_it()
    {
        var ns = await CreateNamespaceAsync("policy");
        var cluster = ns.Cluster("orders");
        await Kubernetes.ApplyAsync($$"""
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: deny-all, namespace: {{ns.Name}} }
            spec: {podSelector: {} }
            """);
        await cluster.ApplyAsync(1, 0);
        await cluster.WaitUntilReadyAsync();
        Assert.Contains("deny-all denies by default", await ExamineAsync());

        await cluster.ApplyAsync(1, 0, "networkPolicy: {clients: [{podSelector: {matchLabels: {app: 'my shop'}}}]}");
        await cluster.WaitForConditionAsync("Stalled", "InvalidSpec", "clients[0].podSelector.matchLabels: my shop");

        var peers = "{podSelector: {matchLabels: {}}}, {ipBlock: {cidr: 10.0.0.0/8, except: []}}";
        await cluster.ApplyAsync(1, 0, $"networkPolicy: {{clients: [{peers}]}}");
        await cluster.WaitForConditionAsync("Stalled", "NotStalled");
        await cluster.WaitForConditionAsync("Reconciling", "Settled");

        var path = $"/apis/networking.k8s.io/v1/namespaces/{ns.Name}/networkpolicies/orders-bus";
        var rules = (await Kubernetes.ReadAsync(path))["spec"]!["ingress"]!.AsArray();
        Assert.Equal([7, 1], rules.Select(rule => rule!["from"]!.AsArray().Count));
        Assert.DoesNotContain("NetworkPolicy", await ExamineAsync());

        async Task<string> ExamineAsync() => (await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", ns.Name)).Output;
    }
}
