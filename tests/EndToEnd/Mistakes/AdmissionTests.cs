using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>A pod is given up only if the real API server will admit its successor.</summary>
public sealed class AdmissionTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Limit = "resources: {limits: {memory: 128Mi}}";

    [Fact]
    public async Task Each_kind_of_rule_stops_the_change_in_its_own_words()
    {
        var (ns, cluster) = await StartAsync("admission");
        await cluster.ApplyAsync(1, 1, Limit);
        await cluster.WaitUntilReadyAsync();
        var (pods, template) = (await cluster.ProcessesAsync(), await TemplateAsync(ns));

        await ApplyAsync(ns, "LimitRange", "house", "{limits: [{type: Container, min: {memory: 100Mi}}]}");
        await AssertStoppedAsync("minimum memory usage per Container is 100Mi", "metrics: {enabled: true}");

        await ns.KubectlAsync("label", "namespace", ns.Name, "pod-security.kubernetes.io/enforce=restricted");
        await AssertStoppedAsync("violates PodSecurity", "podTemplate: {spec: {containers: [{name: side, image: 'redis:7.0', resources: {limits: {memory: 128Mi}}}]}}");

        // A Service that does not exist stands for a webhook that is down.
        await Kubernetes.ApplyAsync($$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: {{ns.Name}} }
            webhooks:
              - name: pods.example.com
                admissionReviewVersions: [v1]
                sideEffects: None
                clientConfig: {service: {namespace: {{ns.Name}}, name: absent} }
                namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ns.Name}} } }
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
            """);
        try
        {
            await cluster.ApplyAsync(1, 1, Limit);
            await cluster.WaitForConditionAsync("Stalled", "NotStalled");
            await ns.KubectlAsync("annotate", "rdc", cluster.Name, $"{RedisClusterAnnotations.Restart}=now");
            await cluster.WaitForConditionAsync("Stalled", "PodRefused", "failed calling webhook \"pods.example.com\"");
            Assert.Equal((pods, template), (await cluster.ProcessesAsync(), await TemplateAsync(ns)));
        }
        finally
        {
            await Kubernetes.KubectlAsync("delete", "validatingwebhookconfiguration", ns.Name);
        }

        await EventuallyAsync("the restart goes on", async () => await TemplateAsync(ns) == template ? "the template is as before" : null);

        async Task AssertStoppedAsync(string words, string change)
        {
            await AssertPlanRefusesAsync(cluster, cluster.Manifest(1, 1, Limit, change), words);
            await cluster.ApplyAsync(1, 1, Limit, change);
            await cluster.WaitForConditionAsync("Stalled", "PodRefused", words);
            Assert.Equal((pods, template), (await cluster.ProcessesAsync(), await TemplateAsync(ns)));
        }
    }

    [Fact]
    public async Task A_quota_stops_only_what_does_not_fit()
    {
        var (ns, cluster) = await StartAsync("quota");
        await ApplyAsync(ns, "ResourceQuota", "count", "{hard: {pods: 2}}");
        await ApplyAsync(ns, "ResourceQuota", "memory", "{hard: {limits.memory: 300Mi}}");
        await ApplyAsync(ns, "ResourceQuota", "storage", "{hard: {requests.storage: 1Gi}}");
        const string Storage = "storage: {size: 1Gi}";
        await cluster.ApplyAsync(1, 1, Limit, Storage);
        await cluster.WaitForConditionAsync("Stalled", "PodRefused", "exceeded quota: storage");
        await ns.KubectlAsync("delete", "resourcequota", "storage");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        var pods = await cluster.ProcessesAsync();

        await AssertPlanRefusesAsync(cluster, cluster.Manifest(2, 1, Limit, Storage), "orders-1-0 cannot be created");
        const string More = "resources: {limits: {memory: 160Mi}}";
        await AssertPlanRefusesAsync(cluster, cluster.Manifest(1, 1, More, Storage), "exceeded quota: memory");
        await cluster.ApplyAsync(1, 1, More, Storage);
        await cluster.WaitForConditionAsync("Stalled", "PodRefused", "exceeded quota: memory");
        Assert.DoesNotContain("160Mi", await ns.KubectlAsync("get", "pods", "-o", "jsonpath={..limits.memory}"));
        Assert.Equal(pods, await cluster.ProcessesAsync());

        await cluster.ApplyAsync(1, 1, Limit, Storage, "podTemplate: {metadata: {labels: {team: shop}}}");
        await cluster.WaitUntilShapedAsync(1, 1, Patience);
        Assert.Empty((await cluster.ProcessesAsync()).Split(' ').Intersect(pods.Split(' ')));
        Assert.Equal(100, await cluster.CountKeysAsync());

        await cluster.ChangeAsync("\"replicasPerShard\": 2");
        await cluster.WaitForConditionAsync("Stalled", "PodRefused", "pods \"orders-0-2\" is forbidden: exceeded quota");
    }

    [Fact]
    public async Task Without_the_right_to_ask_pods_are_replaced()
    {
        var (ns, cluster) = await StartAsync("unasked");
        await Kubernetes.HelmAsync(
            "upgrade", "slotwise", Path.Combine(Entities.Tests.Repository.Root, "charts/slotwise"), "-n", ns.Name,
            "--reuse-values", "--no-hooks", "--set", "admissionCheck=false");
        Assert.Equal("no", (await Kubernetes.TryKubectlAsync("", "auth", "can-i", "create", "pods", "-n", ns.Name, "--as", ns.OperatorUser)).Output.Trim());
        await cluster.ApplyAsync(1, 0, "storage: {size: 1Gi}");
        await cluster.WaitUntilReadyAsync();
        var pods = await cluster.ProcessesAsync();

        await cluster.ApplyAsync(1, 0, "storage: {size: 1Gi}", Limit);
        await cluster.WaitUntilShapedAsync(1, 0, Patience);

        Assert.NotEqual(pods, await cluster.ProcessesAsync());
    }

    static Task<string> TemplateAsync(TestNamespace ns) => ns.KubectlAsync("get", "statefulset", "orders-0", "-o", "jsonpath={.spec.template}");

    /// <summary>Tried again, as the API server enforces a new rule a moment after it was created.</summary>
    static Task AssertPlanRefusesAsync(TestCluster cluster, string manifest, string words) => EventuallyAsync($"plan says {words}", async () =>
        await Command.RunAsync(KubernetesFixture.Program, ["plan", "-n", cluster.Namespace, "-f", "-"], manifest) is var result
        && result.ExitCode == 1 && result.Output.Contains(words, StringComparison.Ordinal) ? null : $"{result}");

    async Task<(TestNamespace Namespace, TestCluster Cluster)> StartAsync(string name)
    {
        var ns = await CreateNamespaceAsync(name, hasOperator: false);
        await ns.StartOperatorAsync();
        return (ns, ns.Cluster("orders"));
    }

    Task ApplyAsync(TestNamespace ns, string kind, string name, string spec) =>
        Kubernetes.ApplyAsync($"apiVersion: v1\nkind: {kind}\nmetadata: {{name: {name}, namespace: {ns.Name}}}\nspec: {spec}");
}
