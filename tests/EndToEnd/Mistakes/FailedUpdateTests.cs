using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Mistakes;

public sealed class FailedUpdateTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 100;
    const string UnreadySince = "slotwise.dev/unready-since";
    const string UnreadySidecar = """
        "containers": [{
          "name": "side", "image": "redis:7.0", "command": ["sh", "-c", "trap exit TERM; sleep 3600 & wait"],
          "readinessProbe": {"tcpSocket": {"port": 9}}
        }]
        """;

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_master_that_is_deleted_beside_a_canary_with_a_missing_image_keeps_its_keys_in_memory()
    {
        var ns = await CreateNamespaceAsync("rollback");
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        var master = $"{(await cluster.GetAsync())["status"]!["shards"]![0]!["master"]}";
        await cluster.ChangeAsync("\"image\": \"redis:99\"");
        await EventuallyAsync("the canary fails", async () =>
            (await cluster.ConditionsAsync())["Stalled"] is { Status: "False" } stalled ? $"{stalled}" : null);

        await ns.KubectlAsync("delete", "pod", master, "--wait=false");

        var working = $"{cluster.Image} true {cluster.Image} true";
        await EventuallyAsync("both pods have the former image", async () =>
            await ListPodsAsync() is var pods && pods.Trim() != working ? pods : null);
        Assert.Equal(Keys, await cluster.CountKeysAsync());
        Assert.Contains("The update is rolled back", (await cluster.ConditionsAsync())["Stalled"].Message);

        var processes = await cluster.ProcessesAsync();
        await cluster.ChangeAsync($"\"image\": \"{cluster.Image}\"");
        await cluster.WaitUntilReadyAsync();
        Assert.Equal(processes, await cluster.ProcessesAsync());

        Task<string> ListPodsAsync() => ns.KubectlAsync(
            "get", "pods", "-l", cluster.Selector, "-o", "jsonpath={range .items[*]}{.spec.containers[0].image} "
            + "{.metadata.deletionTimestamp}{.status.containerStatuses[0].ready} {end}");
    }

    [Theory]
    [InlineData(UnreadySidecar, "but container side is not")]
    [InlineData(""" "readinessGates": [{"conditionType": "example.com/open"}] """, "but a readiness gate is not")]
    public async Task A_canary_that_stays_unready_beside_a_ready_server_is_rolled_back(string pod, string words)
    {
        var ns = await CreateNamespaceAsync("unready");
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cluster.ChangeAsync($$"""  "podTemplate": {"spec": { {{pod}} } }  """);
        await EventuallyAsync("the canary's time runs", async () =>
            await ns.KubectlAsync("get", "pod", "orders-0-1", "--ignore-not-found", "-o", "json") is var canary
            && canary.Contains(UnreadySince) ? null : "it does not");

        // This saves the wait of 10 minutes.
        await ns.KubectlAsync("annotate", "pod", "orders-0-1", "--overwrite", $"{UnreadySince}=2020-01-01T00:00:00Z");

        await cluster.WaitForConditionAsync("Stalled", "ContainersNotReady", words);
        await cluster.WaitForConditionAsync("Ready", "ContainersNotReady", "2 of 2 servers are ready");
        Assert.DoesNotContain(UnreadySince, await ns.KubectlAsync("get", "pods", "-o", "json"));
        Assert.Equal(Keys, await cluster.CountKeysAsync());
    }

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task Kubectl_wait_returns_only_when_every_server_has_the_new_setting()
    {
        var ns = await CreateNamespaceAsync("wait");
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(1, 1);
        await WaitAsync("120s");

        await cluster.ChangeAsync("""  "config": {"maxmemory-polcy": "allkeys-lru"}  """);
        await EventuallyAsync("the setting is refused", async () =>
            (await cluster.ConditionsAsync()).GetValueOrDefault("Stalled") is { Status: "True" } ? null : "not yet");
        await cluster.WaitUntilReadyAsync();
        Assert.Contains("timed out", (await Assert.ThrowsAnyAsync<Exception>(() => WaitAsync("2s"))).Message);

        await cluster.ChangeAsync("""  "config": {"maxmemory-polcy": null, "maxmemory-policy": "allkeys-lru"}  """);
        await WaitAsync("120s");
        Assert.All(await cluster.AskAllAsync("CONFIG", "GET", "maxmemory-policy"), one => Assert.Contains("lru", one));

        Task WaitAsync(string timeout) =>
            ns.KubectlAsync("wait", "rdc/orders", "--for=condition=Ready", $"--timeout={timeout}");
    }

    [Fact]
    public async Task A_master_that_is_deleted_beside_a_canary_without_a_volume_keeps_its_keys_in_memory()
    {
        var ns = await CreateNamespaceAsync("no-volume");
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await Kubernetes.ApplyAsync($"""
            apiVersion: storage.k8s.io/v1
            kind: StorageClass
            metadata:
              name: {ns.Name}
            provisioner: example.com/none
            """);
        try
        {
            await cluster.ChangeAsync($$"""  "storage": {"size": "64Mi", "storageClassName": "{{ns.Name}}"}  """);
            await EventuallyAsync("the canary waits for its volume", async () =>
                await ns.KubectlAsync("get", "pods", "--field-selector=status.phase=Pending", "-o", "name") is var pods
                && pods.Contains("orders-0-0") ? null : "it does not");

            // Pod 0 gets the first volume, so pod 1 is the master by now.
            await ns.KubectlAsync("delete", "pod", "orders-0-1", "--wait=false");

            await cluster.WaitForConditionAsync("Stalled", "Unschedulable", "spec.storage is rolled back");
            await cluster.WaitUntilReadyAsync();
            Assert.Equal(Keys, await cluster.CountKeysAsync());

            await cluster.ChangeAsync("\"storage\": null");
            await EventuallyAsync("no PVC is left", async () => await cluster.ClaimsAsync() is [] ? null : "no");
        }
        finally
        {
            await Kubernetes.KubectlAsync("delete", "storageclass", ns.Name);
        }
    }
}
