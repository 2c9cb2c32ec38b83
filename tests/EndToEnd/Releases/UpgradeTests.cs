using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Releases;

public sealed class UpgradeTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    /// <summary>Longer than a kubelet takes to bring new files into a pod.</summary>
    static readonly TimeSpan FilesArriveWithin = TimeSpan.FromSeconds(100);

    [Theory]
    [InlineData("3e3d0b9", false)]
    [InlineData("6c6a79b", true)]
    public async Task No_client_notices_the_upgrade_or_the_way_back(string commit, bool hasEverything)
    {
        var release = await StartEmptyAsync("upgrade");
        var cluster = release.Namespace.Cluster("orders") with { IsSecured = hasEverything };
        string[] more = hasEverything ? ["metrics: {enabled: true}", "access: {type: NodePort}"] : [];
        await release.RunAsync(
            "install", $"{Variable("REHEARSAL")}/{commit}/charts/slotwise", $"--set-string=image.tag={commit}");
        await cluster.ApplyAsync(3, 1, ["storage: {size: 1Gi}", .. more]);
        await cluster.WaitUntilReadyAsync();
        await using var keys = new Dataset(cluster, 5000);
        await keys.WriteAsync();
        var containers = await ReadContainersAsync();
        await using var load = await FullLoad.StartAsync(cluster, keys: 2000, rate: 300);

        var published = $"--set=image.repository={Registry}/slotwise,image.tag=";
        await release.RunAsync("upgrade", [.. ChartOf(Registry), "--reset-then-reuse-values", published]);
        await AssertOperatedAsync(samples: 6, $"{Registry}/slotwise:{Version}@");
        await CreateClaimAsync(cluster);
        await cluster.ChangeAsync("""  "backup": {"store": {"volume": {"claimName": "backups"}}}  """);
        await BackUpAsync(cluster, "first");

        await cluster.ChangeAsync("\"backup\": null");
        await cluster.WaitUntilShapedAsync(3, 1, Patience);
        await release.RunAsync("rollback");
        await AssertOperatedAsync(samples: 7, $"slotwise/slotwise:{commit}");

        (await load.StopAsync()).AssertNothingWasNoticed();
        await keys.AssertThereAsync();

        Task<string> ReadContainersAsync() => release.Namespace.KubectlAsync(
            "get", "pods", "-l", cluster.Selector, "-o=jsonpath={..containerStatuses[*].containerID}");

        // Only a working operator brings a directive to the servers.
        async Task AssertOperatedAsync(int samples, string image)
        {
            await release.WaitForOperatorsAsync(1);
            await Task.Delay(FilesArriveWithin);
            await cluster.ChangeAsync($$""" "config": {"maxmemory-samples": {{samples}} } """);
            await EventuallyAsync($"every server has maxmemory-samples {samples}", async () =>
                (await cluster.AskAllAsync("CONFIG", "GET", "maxmemory-samples"))
                    .FirstOrDefault(answer => answer.Trim() != $"maxmemory-samples\n{samples}"));
            await cluster.WaitUntilShapedAsync(3, 1, Patience);
            await release.Namespace.KubectlAsync("rollout", "status", "deployment");
            var images = await release.Namespace.KubectlAsync("get", "deployments", "-o=jsonpath={..image}");
            Assert.All(images.Split(' '), one => Assert.StartsWith(image, one));
            Assert.Equal(containers, await ReadContainersAsync());
        }
    }
}
