using System.Text.Json.Nodes;
using Slotwise.Data.Tests;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Backups;

public sealed class HistoryTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    const int Counters = 50;

    int _rounds;

    [Fact]
    public async Task History_outlasts_every_change_and_a_second_comes_back_in_place_and_into_other_shards()
    {
        var ns = await CreateNamespaceAsync("history");
        var cluster = ns.Cluster("orders");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(
            2, 1, $"backup: {{store: {Claim}, continuous: {{enabled: true}} }}", "storage: {size: 1Gi}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await CountAsync(cluster);

        var master = $"{(await cluster.GetAsync())["status"]!["shards"]![0]!["master"]}";
        await Kubernetes.LocalkubeAsync("kill", master, "-n", ns.Name);
        await cluster.ChangeAsync("\"podTemplate\": {\"metadata\": {\"annotations\": {\"rolled\": \"yes\"}}}");
        await cluster.WaitUntilShapedAsync(2, 1, 2 * Patience);
        var rolled = await CountAsync(cluster);

        await cluster.ChangeAsync("\"shards\": 3");
        await cluster.WaitUntilShapedAsync(3, 1, Patience);
        await CountAsync(cluster);

        await ns.KubectlAsync("delete", "pods", "-l", RedisClusterLabels.Archiver);
        var replaced = await CountAsync(cluster);
        var ranges = await ListRangesAsync(cluster);
        var listed = await SlotwiseAsync("backup", "list", "rediscluster/orders", "-n", ns.Name);
        TestContext.Current.TestOutputHelper!.WriteLine(listed);
        Assert.DoesNotContain("no archiver was running", listed);
        Assert.DoesNotContain("may drop keys unseen", listed);

        foreach (var address in await cluster.AddressesAsync())
        {
            // Replicas refuse it.
            await cluster.CliAsync(["-h", address, "FLUSHALL"]);
        }

        await cluster.WaitForConditionAsync("Archiving", "Archiving", "before the last flush");
        Assert.Contains("keys were flushed", $"{await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", ns.Name)}");

        var copy = ns.Cluster("copy");
        await copy.ApplyAsync(1, 0, $"restoreFrom: {{store: {Claim}, time: '2020-01-01T00:00:00Z'}}");
        await copy.WaitForConditionAsync("Stalled", "NoSuchBackup", HistoryTime.Format(ranges[0].From));
        await copy.ChangeAsync($"\"restoreFrom\": {{\"time\": \"{HistoryTime.Format(replaced.Time)}\"}}");
        var time = HistoryTime.Format(rolled.Time);
        var restored = await Kubernetes.SlotwiseAsync(
            Patience, "restore", "orders", "--time", time, "--mode", "Exact", "--yes", "-n", ns.Name);
        Assert.True(restored.ExitCode == 0, $"{restored}");
        await copy.WaitUntilReadyAsync();

        await AssertAnswersAsync(cluster, "GET", rolled.Count);
        await AssertAnswersAsync(copy, "GET", replaced.Count);

        await cluster.ChangeAsync("\"backup\": {\"continuous\": null}");
        await EventuallyAsync("the archiver is gone", async () =>
            await ns.KubectlAsync("get", "deployments,secrets,networkpolicies", "-o", "name") is var names
            && names.Contains("archiver") ? names : null);
    }

    [Fact]
    public async Task A_secured_history_outlasts_new_Secrets_and_its_namespace_and_leaves_the_fence_alone()
    {
        var ns = await CreateNamespaceAsync("secured-history");
        using var server = new StoreServer("rclone", $"{Kubernetes.OwnAddress()}");
        var store = await RestoreJobTests.ConnectAsync(ns, server);
        string[] spec =
        [
            $"backup: {{store: {store}, continuous: {{enabled: true}} }}",
            $"restoreFrom: {{store: {store}, time: latest, startEmptyIfNoBackup: true}}",
            $"networkPolicy: {{clients: [{{ipBlock: {{cidr: {Kubernetes.OwnAddress()}/32}} }}]}}",
        ];
        var cluster = ns.Cluster("orders") with { IsSecured = true, Image = "redis:8.8" };
        await cluster.ApplyAsync(1, 1, [.. spec, "recovery: {nodeLoss: Fast}"]);
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await cluster.WaitForConditionAsync("Fenced", "Fenced");
        var archiver = await FindArchiverAsync(ns);

        await server.RotateAsync("second");
        await AssertAnswersAsync(cluster, "INCR", ++_rounds);
        var refusedAt = DateTimeOffset.UtcNow;
        await cluster.WaitForConditionAsync("Archiving", "ArchiveBehind");
        await ReplaceSecretAsync(ns, server);
        await EventuallyAsync("the new encryption key is in use", async () =>
            await ns.KubectlAsync("logs", "-l", RedisClusterLabels.Archiver, "--tail=-1") is var log
            && log.Contains("taking new bases") ? null : log);
        var last = await CountAsync(cluster);

        Assert.Equal(archiver, await FindArchiverAsync(ns));
        Assert.Contains(await ListRangesAsync(cluster), range => range.To > refusedAt && range.From < refusedAt);
        Assert.Equal("True", (await cluster.ConditionsAsync())["Fenced"].Status);
        await AssertRefusedAsync(ns, "2020-01-01T00:00:00Z", "nearest time");
        await AssertRefusedAsync(ns, "2120-01-01T00:00:00Z", "in the future");

        await ns.DisposeAsync();
        var next = await CreateNamespaceAsync("recovered-history");
        var recovered = cluster with { Namespace = next.Name };
        await ReplaceSecretAsync(next, server);
        await recovered.ApplyAsync(2, 0, spec);
        await recovered.WaitForConditionAsync("Archiving", "Archiving");
        await recovered.WaitUntilReadyAsync();
        await AssertAnswersAsync(recovered, "GET", last.Count);

        await recovered.ChangeAsync("\"backup\": {\"continuous\": null}");
        await EventuallyAsync("the archiver is gone", async () =>
            await next.KubectlAsync("get", "deployments,secrets", "-o", "name") is var names
            && names.Contains("archiver") ? names : null);
        await recovered.WaitUntilShapedAsync(2, 0, Patience);
        Assert.DoesNotContain("archiver", await next.KubectlAsync("get", "networkpolicies", "-o", "name"));
    }

    [Fact]
    public async Task A_cluster_that_is_lost_while_a_shard_is_down_comes_back_with_the_writes_of_the_others()
    {
        var ns = await CreateNamespaceAsync("shard-down");
        var cluster = ns.Cluster("orders");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(3, 0, $"backup: {{store: {Claim}, continuous: {{enabled: true}} }}");
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        var before = await CountAsync(cluster);
        var survivor = (await cluster.AddressesAsync())[0];

        await cluster.ChangeAsync("\"paused\": true");
        await ns.KubectlAsync("scale", "statefulset/orders-2", "--replicas=0");
        await cluster.WaitForConditionAsync("Archiving", "ArchiveBehind", "some shards are still archived");
        Assert.Contains("OK", (await cluster.CliAsync(["-c", "-h", survivor, "SET", "b", "later"])).Output);
        await Task.Delay(TimeSpan.FromSeconds(10));
        var listed = await SlotwiseAsync("backup", "list", "rediscluster/orders", "-n", ns.Name);
        await cluster.DeleteAsync();

        await cluster.ApplyAsync(1, 0, $"restoreFrom: {{store: {Claim}, time: latest}}");
        await cluster.WaitUntilReadyAsync();
        Assert.Matches("latest .*-16383 may lack writes after", listed);
        Assert.Contains("-16383 may lack writes after", (await cluster.ConditionsAsync())["Restored"].Message);
        await AssertAnswersAsync(cluster, "GET", before.Count);
        Assert.Equal(Counters + 1, await cluster.CountKeysAsync());
    }

    static Task<string> FindArchiverAsync(TestNamespace ns) =>
        ns.KubectlAsync("get", "pods", "-l", RedisClusterLabels.Archiver, "-o", "jsonpath={..containerID}");

    /// <summary>With the server's present credentials and certificate, and a second encryption key.</summary>
    static async Task ReplaceSecretAsync(TestNamespace ns, StoreServer server)
    {
        await ns.KubectlAsync("delete", "secret", "store", "--ignore-not-found");
        await ns.KubectlAsync(
        [
            "create", "secret", "generic", "store", "--from-literal=password=second",
            $"--from-file=ca.crt={server.Variables["AWS_CA_BUNDLE"]}",
            .. server.Variables.Select(variable => $"--from-literal={variable.Key}={variable.Value}"),
        ]);
    }

    static async Task AssertAnswersAsync(TestCluster cluster, string command, int expected)
    {
        var input = string.Concat(Enumerable.Range(0, Counters).Select(index => $"{command} counter:{index}\n"));
        var result = await cluster.CliAsync(["-c", "-h", (await cluster.AddressesAsync())[0]], input);
        Assert.True(result.Output.Split('\n').Count(line => line == $"{expected}") == Counters, $"{result}");
    }

    async Task AssertRefusedAsync(TestNamespace ns, string time, string words)
    {
        var result = await Kubernetes.SlotwiseAsync(
            Patience, "restore", "orders", "--time", time, "--mode", "Exact", "--yes", "-n", ns.Name);
        Assert.True(result.ExitCode == 1 && result.Errors.Contains(words), $"{result}");
    }

    /// <summary>Raises all counters, and waits for a later second in the store.</summary>
    async Task<(DateTimeOffset Time, int Count)> CountAsync(TestCluster cluster)
    {
        await AssertAnswersAsync(cluster, "INCR", ++_rounds);
        var written = DateTimeOffset.UtcNow;
        var newest = written;
        await EventuallyAsync($"round {_rounds} is archived", async () =>
        {
            newest = (await ListRangesAsync(cluster))[^1].To;
            return newest > written ? null : $"{(await cluster.ConditionsAsync())["Archiving"]}";
        });
        return (newest, _rounds);
    }

    async Task<HistoryRange[]> ListRangesAsync(TestCluster cluster)
    {
        var listed = await SlotwiseAsync(
            "backup", "list", $"rediscluster/{cluster.Name}", "--history", "-o", "json", "-n", cluster.Namespace);
        return
        [
            .. from range in JsonNode.Parse(listed)![0]!["ranges"]!.AsArray()
               select new HistoryRange((DateTimeOffset)range!["from"]!, (DateTimeOffset)range["to"]!),
        ];
    }
}
