using Slotwise.Data.Tests.Following;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Following;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;
using static Slotwise.EndToEnd.Backups.RecoveryTest;

namespace Slotwise.EndToEnd.Releases;

public sealed class UpgradeTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    /// <summary>Longer than a kubelet takes to bring new files into a pod.</summary>
    static readonly TimeSpan FilesArriveWithin = TimeSpan.FromSeconds(100);

    [Theory]
    [InlineData("3e3d0b9", false)]
    [InlineData("6c6a79b", true)]
    [InlineData("f3a98a99", true)]
    [InlineData("7130f71f", true)]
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

    [Fact]
    public async Task A_restore_of_7130f71f_is_not_repeated_and_its_history_restores()
    {
        var release = await StartEmptyAsync("history");
        var (ns, chart) = (release.Namespace, $"{Variable("REHEARSAL")}/7130f71f/charts/slotwise");
        var cluster = ns.Cluster("orders");
        await release.RunAsync("install", chart, "--set-string=image.tag=7130f71f");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(1, 0, $"backup: {{store: {Claim}, continuous: {{enabled: true}} }}");
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await cluster.WriteKeysAsync(10);
        var second = await AwaitSecondAsync();
        await SendAsync(cluster, "DEL", "key:1");
        await RestoreAsync("old", "key:1");
        Assert.Equal("1", await SendAsync(cluster, "DEL", "key:1"));
        await SendAsync(cluster, "DEL", "key:2");
        var processes = await cluster.ProcessesAsync();

        var published = $"--set=image.repository={Registry}/slotwise,image.tag=";
        await release.RunAsync("upgrade", [.. ChartOf(Registry), "--reset-then-reuse-values", published]);
        await release.WaitForOperatorsAsync(1);

        // A repetition of the older RedisRestore would have its turn first.
        await RestoreAsync("new", "key:2");
        Assert.Equal("value:2", await SendAsync(cluster, "GET", "key:2"));
        Assert.Equal("0", await SendAsync(cluster, "EXISTS", "key:1"));
        Assert.Equal(processes, await cluster.ProcessesAsync());

        async Task RestoreAsync(string name, string key)
        {
            await Kubernetes.ApplyAsync($$"""
                apiVersion: redis.slotwise.dev/v1beta1
                kind: RedisRestore
                metadata: {name: {{name}}, namespace: {{ns.Name}} }
                spec: {cluster: orders, from: {time: "{{second}}"}, keys: ["{{key}}"]}
                """);
            await ns.KubectlAsync("wait", $"redisrestore/{name}", "--for=condition=Ready", "--timeout=2m");
        }
    }

    [Fact]
    public async Task A_standby_and_a_schedule_of_f3a98a99_go_on()
    {
        var release = await StartEmptyAsync("data");
        var (ns, chart) = (release.Namespace, $"{Variable("REHEARSAL")}/f3a98a99/charts/slotwise");
        var (primary, standby, copy) = (ns.Cluster("orders"), ns.Cluster("standby"), ns.Cluster("copy"));
        await release.RunAsync("install", chart, "--set-string=image.tag=f3a98a99");
        await CreateClaimAsync(primary);
        await primary.ApplyAsync(2, 0, $"backup: {{store: {Claim}, schedule: '* * * * *', keep: {{last: 20}} }}");
        await standby.ApplyAsync(1, 1, "storage: {size: 1Gi}", "follow: {cluster: orders}");
        await primary.WaitUntilReadyAsync();
        await primary.WriteKeysAsync(1000);
        await BackUpAsync(primary, "old");
        await using var client = await FollowTest.ConnectAsync(primary);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        await standby.WaitForConditionAsync("Following", "Streaming");
        await AwaitScheduledBackupAsync();
        var processes = await primary.ProcessesAsync() + await standby.ProcessesAsync();

        var published = $"--set=image.repository={Registry}/slotwise,image.tag=";
        await release.RunAsync("upgrade", [.. ChartOf(Registry), "--reset-then-reuse-values", published]);

        await standby.WaitForConditionAsync("Promotable", "NoFindings");
        await AwaitScheduledBackupAsync();
        Assert.DoesNotContain("Failed", await ns.KubectlAsync("get", "redisbackups"));
        await standby.WaitForConditionAsync("Following", "Streaming");
        Assert.DoesNotContain("copied again", (await standby.ConditionsAsync())["Following"].Message);
        await FollowTest.SwitchOverAsync(standby, writer, () => FollowTest.SlotwiseAsync(standby, "promote"));
        Assert.Equal(processes, await primary.ProcessesAsync() + await standby.ProcessesAsync());
        await copy.ApplyAsync(1, 0, "restoreFrom: {backup: old}");
        await copy.WaitUntilReadyAsync();
        Assert.Equal(1000, await copy.CountKeysAsync());

        Task AwaitScheduledBackupAsync()
        {
            var since = DateTimeOffset.UtcNow;
            return EventuallyAsync("the schedule has made a backup", async () =>
                (DateTimeOffset?)(await primary.GetAsync())["status"]!["lastBackupTime"] > since ? null : "not yet");
        }
    }
}
