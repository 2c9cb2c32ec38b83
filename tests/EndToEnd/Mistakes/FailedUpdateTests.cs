using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Mistakes;

public sealed class FailedUpdateTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 100;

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
}
