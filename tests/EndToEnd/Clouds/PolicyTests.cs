using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Clouds;

/// <summary>What admission, company policies and node autoscalers do to a cluster's objects.</summary>
public sealed class PolicyTests(KubernetesFixture kubernetes) : CloudTest(kubernetes)
{
    const string Kinds = "statefulsets,deployments,pods,services,configmaps,secrets,pvc,pdb,networkpolicies,jobs";

    [Fact]
    public async Task Every_object_gets_the_common_labels_and_the_NetworkPolicy_can_be_switched_off()
    {
        var cluster = (await CreateNamespaceAsync("labels")).Cluster("orders");
        await BackupTest.CreateClaimAsync(cluster);
        await cluster.ApplyAsync(
            1, 1, "storage: {size: 1Gi}", BackupTest.ToClaim, "commonLabels: {team: a}", "commonAnnotations: {a/b: c}");
        await cluster.WaitUntilReadyAsync();
        await AwaitLabelsAsync("a c");
        var volumes = await ListVolumesAsync(cluster);

        await cluster.ChangeAsync(""" "commonLabels": {"team": "b"}, "networkPolicy": {"enabled": false} """);
        await AwaitLabelsAsync("b c");
        await SettleAsync(cluster);
        await BackupTest.BackUpAsync(cluster, "orders-backup");

        await AwaitLabelsAsync("b c");
        Assert.Empty(await ListAsync(cluster, "networkpolicies", "{.metadata.name}"));
        Assert.Equal(volumes, await ListVolumesAsync(cluster));

        Task AwaitLabelsAsync(string values) => EventuallyAsync($"all objects have {values}", async () =>
        {
            const string Fields = "{.kind} {.metadata.name} {.metadata.labels.team} {.metadata.annotations.a/b}";
            return (await ListAsync(cluster, Kinds, Fields))
                .FirstOrDefault(line => line.Contains("orders") && !line.EndsWith(values, StringComparison.Ordinal));
        });
    }

    [Fact]
    public async Task A_small_default_limit_for_ephemeral_storage_is_raised_to_what_a_copy_takes()
    {
        var cluster = (await CreateNamespaceAsync("ephemeral")).Cluster("orders");
        await Kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: LimitRange
            metadata: {name: small, namespace: {{cluster.Namespace}} }
            spec: {limits: [{type: Container, default: {ephemeral-storage: 50Mi} }]}
            """);

        await cluster.ApplyAsync(1, 1, "resources: {limits: {memory: 512Mi}}", "maxMemoryPercent: 50");
        await SettleAsync(cluster);

        Assert.Equal(["384Mi", "384Mi"], await ReadAsync("requests"));
        Assert.Equal(["1152Mi", "1152Mi"], await ReadAsync("limits"));

        await cluster.ChangeAsync(""" "resources": {"limits": {"memory": "4Gi"} } """);
        await EventuallyAsync("new pods have a higher limit", async () =>
            await ReadAsync("limits") is ["8320Mi", "8320Mi"] ? null : "not both");

        Task<string[]> ReadAsync(string kind) =>
            ListAsync(cluster, "pods", $"{{.spec.containers[?(@.name=='redis')].resources.{kind}.ephemeral-storage}}");
    }

    [Fact]
    public async Task A_follower_whose_requests_a_webhook_raises_comes_to_rest()
    {
        const string Patch = """
            [{"op": "add", "path": "/spec/template/spec/containers/0/resources",
              "value": {"requests": {"cpu": "123m"}}}]
            """;
        var ns = await CreateNamespaceAsync("webhook");
        await using var webhook = new PodWebhook(Kubernetes, ns.Name, _ => Patch, "123m") { ChangesDeployments = true };
        await webhook.StartAsync();

        await ns.Cluster("orders").ApplyAsync(1, 0);
        var standby = ns.Cluster("standby");
        await standby.ApplyAsync(1, 0, "follow: {cluster: orders}");
        await standby.WaitForConditionAsync("Following", "Streaming");

        await SettleAsync(standby);
        Assert.Contains("123m", await ListAsync(standby, "pods", "{.spec.containers[0].resources.requests.cpu}"));
    }

    [Fact]
    public async Task A_backup_completes_after_more_evictions_than_it_has_retries()
    {
        var ns = await CreateNamespaceAsync("evicted");
        var cluster = ns.Cluster("orders");
        await BackupTest.CreateClaimAsync(cluster);
        await cluster.ApplyAsync(1, 0, BackupTest.ToClaim);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await cluster.AskAllAsync("CONFIG", "SET", "rdb-key-save-delay", "200000");

        var backup = BackupTest.BackUpAsync(cluster, "evicted");
        var pod = "";
        await EventuallyAsync("the Job runs", async () => (pod = await ns.KubectlAsync(
            "get", "pods", "-l=job-name", "--field-selector=status.phase=Running",
            "-o=jsonpath={.items[*].metadata.name}")) is "" ? "no pod" : null);
        await ns.KubectlAsync(
            "patch", (await ns.KubectlAsync("get", "jobs", "-o=name")).Trim(), """-p={"spec": {"backoffLimit": 0}}""");
        var eviction = await Kubernetes.TryKubectlAsync(
            $$"""{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "{{pod}}"} }""",
            "create", "--raw", $"/api/v1/namespaces/{ns.Name}/pods/{pod}/eviction", "-f", "-");

        Assert.True(eviction.ExitCode == 0, $"{eviction}");
        Assert.Equal(100, (int)(await backup)["keys"]!);
    }
}
