using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Platform;

/// <summary>What keeps the operator's own writes from doing harm.</summary>
public sealed class WritingTests(KubernetesFixture kubernetes) : PlatformTest(kubernetes)
{
    [Fact]
    public async Task A_deletion_that_names_another_uid_or_version_is_refused()
    {
        var ns = await CreateNamespaceAsync("precondition", hasOperator: false);
        await RunAsync(ns, "main", "sleep 1000");
        var pod = await SeeReadyAsync(ns, "main");

        foreach (var precondition in (string[])["\"uid\": \"6ba7b810-9dad-11d1-80b4-00c04fd430c8\"", "\"resourceVersion\": \"1\""])
        {
            var refused = await Kubernetes.TryKubectlAsync(
                $$"""{"apiVersion": "v1", "kind": "DeleteOptions", "preconditions": {{{precondition}}} }""", "delete", "--raw", $"/api/v1/namespaces/{ns.Name}/pods/main", "-f", "-");
            Assert.Contains("Conflict", refused.Errors, StringComparison.Ordinal);
        }

        var after = await ReadAsync(ns, "main");
        Assert.Equal(Uid(pod), Uid(after));
        Assert.Null(after["metadata"]!["deletionTimestamp"]);
    }

    /// <summary>Nobody evicts a second pod of a shard. The operator asks the same way before it replaces one.</summary>
    [Fact]
    public async Task An_eviction_that_the_budget_does_not_allow_is_refused()
    {
        var ns = await CreateNamespaceAsync("budget", hasOperator: false);
        await Kubernetes.ApplyAsync($$"""
            {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "main", "namespace": "{{ns.Name}}"}, "spec": {"minAvailable": 1, "selector": {"matchLabels": {"app": "main"} } } }
            """);
        await RunAsync(ns, "main", "sleep 1000");
        await SeeReadyAsync(ns, "main");

        var refused = await Kubernetes.TryKubectlAsync(
            """{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "main"}}""", "create", "--raw", $"/api/v1/namespaces/{ns.Name}/pods/main/eviction", "-f", "-");

        Assert.Contains("disruption budget", refused.Errors, StringComparison.Ordinal);
        Assert.Null((await ReadAsync(ns, "main"))["metadata"]!["deletionTimestamp"]);
    }

    /// <summary>A StatefulSet is made again around its pods when its volumes have grown.</summary>
    [Fact]
    public async Task Pods_outlive_a_StatefulSet_that_is_deleted_alone_and_belong_to_the_next_one()
    {
        var ns = await CreateNamespaceAsync("orphaned", hasOperator: false);
        var set = $$$"""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: web, namespace: {{{ns.Name}}}}
            spec:
              serviceName: web
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: "redis:7.0", command: [sleep, "1000"]}]}
            """;
        await Kubernetes.ApplyAsync(set);
        await EventuallyAsync("the set has a pod", async () => await ns.KubectlAsync("get", "pod", "web-0", "--ignore-not-found") is "" ? "it has none" : null);
        var before = await SeeReadyAsync(ns, "web-0");

        await ns.KubectlAsync("delete", "statefulset", "web", "--cascade=orphan");
        await SeeAsync(ns, "web-0", "belongs to nobody", now => now["metadata"]!["ownerReferences"] is null);
        await Kubernetes.ApplyAsync(set);
        var after = await SeeAsync(ns, "web-0", "belongs to the next set", now => now["metadata"]!["ownerReferences"] is not null);

        Assert.Equal((Uid(before), 0), (Uid(after), (int)Container(after)!["restartCount"]!));
    }

    /// <summary>A server that waits at its gate is told by an annotation of its pod what was decided.</summary>
    [Fact]
    public async Task An_annotation_reaches_the_container_that_runs()
    {
        var ns = await CreateNamespaceAsync("annotated", hasOperator: false);
        await RunAsync(
            ns, "main", "while ! grep -q yes /pod/decided; do sleep 0.5; done; echo told; exec sleep 1000",
            container: "volumeMounts: [{name: pod, mountPath: /pod}]",
            spec: "volumes: [{name: pod, downwardAPI: {items: [{path: decided, fieldRef: {fieldPath: \"metadata.annotations['slotwise.dev/decided']\"}}]}}]");
        await SeeReadyAsync(ns, "main");

        await ns.KubectlAsync("annotate", "pod", "main", "slotwise.dev/decided=yes");

        await Eventually.SeenAsync("the container knows it", TimeSpan.FromSeconds(30), async () => await ns.KubectlAsync("logs", "main") is "told\n" ? null : "it does not");
    }
}
