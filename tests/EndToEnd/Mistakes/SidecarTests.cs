using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>While a pod is unready and its server runs, the status names the cause and the Service keeps the server.</summary>
public sealed class SidecarTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Side = "name: side, image: 'redis:7.0', env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]";
    const string Stay = "trap exit TERM; sleep 3600 & wait";

    [Theory]
    [InlineData($"containers: [{{{Side}, command: [sh, -c, 'exit 3']}}]", "Stalled", "SidecarFailing", "container side keeps exiting with code 3")]
    [InlineData("containers: [{name: side, image: 'redis:99'}]", "Stalled", "SidecarFailing", "container side does not start")]
    [InlineData(
        $"initContainers: [{{{Side}, restartPolicy: Always, command: [sh, -c, '{Stay}'], readinessProbe: {{exec: {{command: [sh, -c, 'test $POD = orders-0-0']}}}}}}]",
        "Ready",
        "WaitingForPods",
        "orders-0-1 is not ready: container side does not pass its readiness probe")]
    [InlineData("readinessGates: [{conditionType: example.com/open}]", "Ready", "WaitingForPods", "readiness gate \"example.com/open\"")]
    public async Task The_cause_is_named_and_the_servers_stay_in_the_Service(string pod, string type, string reason, string words)
    {
        var ns = await CreateNamespaceAsync("sidecar", hasOperator: false);
        await ns.StartOperatorAsync();
        var cluster = ns.Cluster("orders");

        await cluster.ApplyAsync(1, 1, $"podTemplate: {{spec: {{{pod}}}}}");

        await cluster.WaitForConditionAsync(type, reason, words);
        await EventuallyAsync("the Service leads to both servers", async () =>
        {
            var slices = await Kubernetes.ReadAsync($"/apis/discovery.k8s.io/v1/namespaces/{ns.Name}/endpointslices?labelSelector=kubernetes.io/service-name=orders");
            var endpoints = slices["items"]!.AsArray().SelectMany(slice => slice!["endpoints"]?.AsArray() ?? []);
            return endpoints.Count(endpoint => (bool?)endpoint!["conditions"]!["ready"] == true) == 2 ? null : $"{slices}";
        });
        var address = await ns.KubectlAsync("get", "service", "orders", "-o", "jsonpath={.spec.clusterIP}");
        await EventuallyAsync("a client gets through", async () =>
            await Kubernetes.TryKubectlAsync("", "exec", "orders-0-0", "-n", ns.Name, "-c", "redis", "--", "redis-cli", "-c", "-h", address, "SET", "a", "b") is var result
            && result.Output.Trim() == "OK" ? null : $"{result}");
    }
}
