using Slotwise.Data.Tests.Following;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Following;
using static Slotwise.EndToEnd.Backups.RecoveryTest;

namespace Slotwise.EndToEnd.Releases;

/// <summary>The data that earlier releases keep in stores and annotations, and the work that they have begun.</summary>
[Trait("Suite", "Upgrades")]
public sealed class UpgradeTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    [Fact]
    public async Task A_restore_of_7130f71f_is_not_repeated_and_its_history_restores()
    {
        var release = await StartEmptyAsync("history");
        var ns = release.Namespace;
        var cluster = ns.Cluster("orders");
        await release.InstallEarlierAsync("7130f71f");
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

        await release.UpgradeAsync();
        await release.WaitForOperatorsAsync();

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
    public async Task A_restore_and_an_archive_of_7130f71f_go_on_through_the_upgrade()
    {
        const string Fill = "for n = 1, 200000 do redis.call('SET', '{a}' .. n, ARGV[1]) end";
        const string CountGood = "local good = 0 for n = 1, 200000 do "
            + "if redis.call('GET', '{a}' .. n) == 'good' then good = good + 1 end end return good";
        var release = await StartEmptyAsync("midway");
        var ns = release.Namespace;
        var (orders, visits, copy) = (ns.Cluster("orders"), ns.Cluster("visits"), ns.Cluster("copy"));
        await release.InstallEarlierAsync("7130f71f");
        await CreateClaimAsync(orders);
        foreach (var cluster in new[] { orders, visits })
        {
            await cluster.ApplyAsync(1, 0, $"backup: {{store: {Claim}, continuous: {{enabled: true}} }}");
            await cluster.WaitForConditionAsync("Archiving", "Archiving");
        }

        await SendAsync(orders, "EVAL", Fill, "1", "a", "good");
        await BackUpAsync(orders, "good");
        await SendAsync(orders, "EVAL", Fill, "1", "a", "bad");
        await using var client = await FollowTest.ConnectAsync(visits);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        var processes = await orders.ProcessesAsync() + await visits.ProcessesAsync();
        var job = await FreezeExactRestoreAsync(ns, orders);

        await release.UpgradeAsync();
        await EventuallyAsync("the new operator has replaced the archivers", async () =>
            await ns.KubectlAsync("get", "deployments", "-o=jsonpath={..image}") is var images
            && images.Contains("7130f71f") ? images : null);
        await ns.KubectlAsync("rollout", "status", "deployment/visits-slotwise-archiver");
        Assert.Contains("NOPERM", await SendAsync(orders, "GET", "{a}1"));
        await Kubernetes.LocalkubeAsync("resume", job, "-n", ns.Name);

        await ns.KubectlAsync("wait", "redisrestore/undo", "--for=condition=Ready", "--timeout=2m");
        Assert.Equal("200000", await SendAsync(orders, "EVAL", CountGood, "1", "a"));

        // A new archiver takes over with its first restorable second, and half a restore has none.
        await ns.KubectlAsync("rollout", "status", "deployment/orders-slotwise-archiver");
        await orders.WaitForConditionAsync("Archiving", "Archiving");
        await visits.WaitForConditionAsync("Archiving", "Archiving");
        await writer.DisposeAsync();
        var second = await AwaitSecondAsync();
        await copy.ApplyAsync(1, 0, $"restoreFrom: {{store: {Claim}, cluster: visits, time: '{second}'}}");
        await copy.WaitUntilReadyAsync();
        await using var restored = await FollowTest.ConnectAsync(copy);
        await writer.AssertArrivedAsync(command => restored.ExecuteAsync(command));
        Assert.Equal(0, writer.Refused);
        Assert.Equal(processes, await orders.ProcessesAsync() + await visits.ProcessesAsync());
    }

    [Fact]
    public async Task A_standby_and_a_schedule_of_f3a98a99_go_on()
    {
        var release = await StartEmptyAsync("data");
        var ns = release.Namespace;
        var (primary, standby, copy) = (ns.Cluster("orders"), ns.Cluster("standby"), ns.Cluster("copy"));
        await release.InstallEarlierAsync("f3a98a99");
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

        await release.UpgradeAsync();

        await MigrationTests.WaitUntilMigratedAsync(standby, 1, 1);
        await standby.WaitForConditionAsync("Promotable", "NoFindings");
        await AwaitScheduledBackupAsync();
        Assert.DoesNotContain("Failed", await ns.KubectlAsync("get", "redisbackups"));
        await standby.WaitForConditionAsync("Following", "Streaming");
        Assert.DoesNotContain("copied again", (await standby.ConditionsAsync())["Following"].Message);
        await FollowTest.SwitchOverAsync(standby, writer, () => FollowTest.SlotwiseAsync(standby, "promote"));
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

    /// <returns>The pod of the restore, which stands still while clients are locked out.</returns>
    async Task<string> FreezeExactRestoreAsync(TestNamespace ns, TestCluster cluster)
    {
        await Kubernetes.ApplyAsync($$"""
            apiVersion: redis.slotwise.dev/v1beta1
            kind: RedisRestore
            metadata: {name: undo, namespace: {{ns.Name}} }
            spec: {cluster: {{cluster.Name}}, from: {backup: good}, mode: Exact}
            """);
        await ns.KubectlAsync(
            "wait", "redisrestore/undo", "--for=jsonpath={.status.state}=AwaitingApproval", "--timeout=2m");
        var pod = await ns.KubectlAsync(
            "get", "pods", "-l=job-name", "--field-selector=status.phase=Running", "-o=jsonpath={..metadata.name}");
        var approval = await ns.KubectlAsync("get", "redisrestore/undo", "-o=jsonpath={.status.approval}");
        await using var client = await FollowTest.ConnectAsync(cluster);
        await ns.KubectlAsync("annotate", "redisrestore/undo", $"slotwise.dev/approve-restore={approval}");
        using var bound = new CancellationTokenSource(Patience);
        while (!(await client.ExecuteAsync([new Redis.RedisCommand("GET", "{a}1")]))[0].IsError)
        {
            await Task.Delay(10, bound.Token);
        }

        await Kubernetes.LocalkubeAsync("pause", pod, "-n", ns.Name);
        return pod;
    }
}
