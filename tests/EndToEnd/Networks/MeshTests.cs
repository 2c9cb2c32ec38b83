using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Networks;

/// <summary>Clusters in a namespace whose pods a service mesh injects.</summary>
public sealed class MeshTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task A_mesh_is_named_and_the_lines_of_the_condition_take_the_pods_out_of_it()
    {
        var space = await CreateNamespaceAsync("mesh", hasOperator: false);
        await using var injector = new PodWebhook(Kubernetes, space.Name, MeshInjector.PatchOf, "istio-proxy");
        await injector.StartAsync();
        await space.StartOperatorAsync();
        var (working, hidden) = (space.Cluster("permissive"), space.Cluster(MeshInjector.Strict));
        await working.ApplyAsync(1, 1);
        await hidden.ApplyAsync(1, 1);

        await working.WaitUntilReadyAsync();
        await working.WaitForConditionAsync("Meshed", "Intercepted", "Istio takes over the traffic of permissive-0-0 and 1 more");
        Assert.Equal("False", (await working.ConditionsAsync())["Stalled"].Status);
        Assert.Contains("mesh: the service mesh Istio", (await Kubernetes.SlotwiseAsync("doctor", working.Name, "-n", space.Name)).Output, StringComparison.Ordinal);

        await hidden.WaitForConditionAsync("Ready", "WaitingForPods", "it is in the service mesh Istio");
        var message = (await hidden.ConditionsAsync())["Meshed"].Message;
        var optOut = message[message.IndexOf("podTemplate:", StringComparison.Ordinal)..].Split(';')[0];
        foreach (var cluster in new[] { hidden, working })
        {
            await cluster.ApplyAsync(1, 1, optOut);
            await cluster.WaitUntilShapedAsync(1, 1, Patience);
            Assert.DoesNotContain("Meshed", (await cluster.ConditionsAsync()).Keys);
        }

        Assert.DoesNotContain("istio-proxy", await space.KubectlAsync("get", "pods", "-o", "jsonpath={..containers[*].name}"), StringComparison.Ordinal);
    }
}
