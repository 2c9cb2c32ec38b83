using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Backups;

/// <summary>Restores into running clusters, by the commands that messages give.</summary>
public sealed class RestoreInPlaceTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    const string Storage = "storage: {size: 1Gi}";

    [Fact]
    public async Task An_undo_restarts_nothing_and_can_be_undone()
    {
        var cluster = await StartAsync("undo", shards: 2, replicas: 1, Storage);
        var processes = await cluster.ProcessesAsync();
        await cluster.WriteKeysAsync(110);
        await RunAsync(cluster, "SET", "key:1", "wrong");
        await RunAsync(cluster, "DEL", "key:2");
        string[] exact = ["restore", "orders", "-n", cluster.Namespace, "--backup", "good", "--mode", "Exact"];

        Assert.Contains("add 1 key, change 1, delete 10 and keep 98", await SlotwiseAsync([.. exact, "--dry-run"]));
        var done = await SlotwiseAsync([.. exact, "--yes"]);

        Assert.Equal(100, await cluster.CountKeysAsync());
        Assert.Contains("value:1", await RunAsync(cluster, "GET", "key:1"));
        Assert.Contains("OK", await RunAsync(cluster, "SET", "later", "1"));
        await SlotwiseAsync([.. FindCommand(done), "--yes"]);
        Assert.Equal(109, await cluster.CountKeysAsync());
        Assert.Contains("wrong", await RunAsync(cluster, "GET", "key:1"));
        await cluster.WaitUntilReadyAsync();
        Assert.Equal(processes, await cluster.ProcessesAsync());
    }

    [Fact]
    public async Task A_lost_shard_is_refilled_from_before_its_loss_and_no_other_key_returns()
    {
        var cluster = await StartAsync("refill", shards: 2, replicas: 0);

        // The time of a loss is known to two seconds, and rounded towards the past.
        await Task.Delay(TimeSpan.FromSeconds(2));
        await Kubernetes.LocalkubeAsync("kill", "orders-0-0", "-n", cluster.Namespace);
        await EventuallyAsync("the loss is reported", async () =>
            (await cluster.EventsAsync()).Any(line => line.Contains("KeysLost")) ? null : "it is not");
        await cluster.WaitUntilReadyAsync();
        await BackUpAsync(cluster, "after");
        var lost = 100 - await cluster.CountKeysAsync();
        await cluster.AskAllAsync("FLUSHALL");
        var doctor = await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", cluster.Namespace);

        var status = JsonNode.Parse(await SlotwiseAsync([.. FindCommand(doctor.Output), "-o", "json"]))!;

        Assert.InRange(lost, 1, 99);
        Assert.Equal((lost, lost), ((int)status["added"]!, await cluster.CountKeysAsync()));
    }

    [Fact]
    public async Task Half_a_restore_stays_hidden_in_a_recreated_cluster_until_it_is_replaced()
    {
        var cluster = await StartAsync("half", shards: 1, replicas: 0, Storage);
        await RunAsync(cluster, "DEL", "key:1");
        await SlotwiseAsync("restore", "orders", "-n", cluster.Namespace);
        await RunAsync(cluster, "DEL", "key:2");

        // As if the shard had come back from a file of the middle of a restore. An annotation has the operator look.
        await RunAsync(cluster, "FUNCTION", "LOAD", Redis.PartialRestoreMarker.Write.ArgumentText(3));
        await Kubernetes.KubectlAsync(
            "annotate", "rdc/orders", "-n", cluster.Namespace, "slotwise.dev/accept-half-restore=yes");
        await cluster.WaitForConditionAsync("ReadOnly", "Restoring");
        await cluster.DeleteAsync();
        await cluster.ApplyAsync(1, 0, ToClaim, Storage);
        await cluster.WaitForConditionAsync("ReadOnly", "Restoring");

        Assert.Matches("NOPERM|NOAUTH|WRONGPASS", await RunAsync(cluster, "GET", "key:1"));
        await SlotwiseAsync([.. FindCommand((await cluster.ConditionsAsync())["Restoring"].Message), "--yes"]);
        await cluster.WaitUntilReadyAsync();
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    [Fact]
    public async Task A_manifest_runs_once_and_a_late_approval_meets_a_resharded_cluster()
    {
        var cluster = await StartAsync("manifest", shards: 1, replicas: 0);
        foreach (var keys in new[] { 100, 99 })
        {
            await RunAsync(cluster, "DEL", "key:1");
            await ApplyAsync("Missing");
            await OnRestoreAsync("wait", "--for=condition=Ready", "--timeout=2m");
            Assert.Equal(keys, await cluster.CountKeysAsync());
            await OnRestoreAsync("delete");
        }

        await ApplyAsync("Exact");
        await OnRestoreAsync("wait", "--for=jsonpath={.status.state}=AwaitingApproval", "--timeout=2m");
        var approval = await OnRestoreAsync("get", "-o", "jsonpath={.status.approval}");
        await cluster.ApplyAsync(2, 0, ToClaim);
        await cluster.WaitUntilShapedAsync(2, 0, Patience);
        await OnRestoreAsync("annotate", $"slotwise.dev/approve-restore={approval.Trim()}");
        await OnRestoreAsync("wait", "--for=condition=Ready", "--timeout=2m");
        Assert.Equal(100, await cluster.CountKeysAsync());

        // A pipeline without labels makes all again, and waits for its backup.
        await OnRestoreAsync("delete");
        await Kubernetes.KubectlAsync("delete", "redisbackup/good", "-n", cluster.Namespace);
        await cluster.DeleteAsync();
        await FillAsync(cluster, shards: 1, replicas: 0);
        await RunAsync(cluster, "DEL", "key:1");
        await ApplyAsync("Missing");
        await OnRestoreAsync("wait", "--for=jsonpath={.status.state}=AwaitingApproval", "--timeout=2m");
        Assert.Contains("knows an earlier cluster", await OnRestoreAsync("get", "-o", "json"));
        Assert.Equal(99, await cluster.CountKeysAsync());

        Task<string> OnRestoreAsync(string verb, params string[] options) =>
            Kubernetes.KubectlAsync([verb, "redisrestore/undo", "-n", cluster.Namespace, .. options]);

        Task ApplyAsync(string mode) => Kubernetes.ApplyAsync($$"""
            apiVersion: redis.slotwise.dev/v1beta1
            kind: RedisRestore
            metadata: {name: undo, namespace: {{cluster.Namespace}} }
            spec: {cluster: orders, from: {backup: good}, mode: {{mode}} }
            """);
    }

    [Fact]
    public async Task Readers_of_a_standby_and_of_its_standby_see_all_of_a_restore_or_nothing()
    {
        const int Keys = 20_000;
        const string Fill = "for n = 1, ARGV[1] do redis.call('SET', '{a}' .. n, ARGV[2]) end";
        var cluster = await StartAsync("standbys", shards: 1, replicas: 0);
        await RunAsync(cluster, "EVAL", Fill, "1", "a", $"{Keys}", "good");
        await BackUpAsync(cluster, "full");
        await RunAsync(cluster, "EVAL", Fill, "1", "a", $"{Keys}", "bad");
        var near = await FollowAsync("near", "orders", replicas: 1);
        var far = await FollowAsync("far", "near", replicas: 0);
        var reading = Task.WhenAll(ReadUntilGoodAsync(near), ReadUntilGoodAsync(far));

        await SlotwiseAsync(
            "restore", "orders", "-n", cluster.Namespace, "--backup", "full", "--mode", "Exact", "--yes");

        Assert.All(await reading, seen => Assert.Equal(["bad", "NOPERM", "good"], seen));
        await far.WaitForConditionAsync("ReadOnly", "Standby");

        async Task<TestCluster> FollowAsync(string name, string source, int replicas)
        {
            var standby = new TestCluster(Kubernetes, name, cluster.Namespace);
            await standby.ApplyAsync(1, replicas, $"follow: {{cluster: {source}}}");
            await standby.WaitForConditionAsync("Following", "Streaming");
            await standby.WaitUntilReadyAsync();
            return standby;
        }

        static async Task<IEnumerable<string>> ReadUntilGoodAsync(TestCluster standby)
        {
            await using var client = await Following.FollowTest.ConnectAsync(standby);
            var read = new Redis.RedisCommand(["MGET", .. Enumerable.Sequence(1, Keys, 500).Select(n => $"{{a}}{n}")]);
            List<(DateTime At, string Values)> seen = [];
            for (var end = DateTime.UtcNow + Patience; seen is not [.., (_, "good")] && DateTime.UtcNow < end;)
            {
                var reply = (await client.ExecuteAsync([read]))[0];
                var values = reply.IsError ? [reply.ErrorCode] : reply.Items.ToArray().Select(one => one.AsText());
                seen.Add((DateTime.UtcNow, string.Join('+', values.Distinct())));
                await Task.Delay(10);
            }

            var changes = seen.DistinctBy(one => one.Values).ToList();
            TestContext.Current.TestOutputHelper!.WriteLine($"{standby.Name}: {string.Join(", ", changes)}");
            return changes.Select(one => one.Values);
        }
    }

    [Fact]
    public async Task A_standby_asks_at_its_start_for_the_right_that_a_restore_of_its_source_needs()
    {
        const string Least = "%R~* +ping +info +dump +pexpiretime +cluster +psync +replconf";
        var cluster = await StartAsync("rights", shards: 1, replicas: 0);
        await Kubernetes.KubectlAsync(
            "create", "secret", "generic", "dr", "-n", cluster.Namespace, "--from-literal=password=a-long-secret");
        await AllowAsync(Least);
        var standby = new TestCluster(Kubernetes, "standby", cluster.Namespace);
        await standby.ApplyAsync(1, 0, "follow: {cluster: orders, user: dr, passwordSecret: {name: dr}}");

        await standby.WaitForConditionAsync("Following", "SourceRefused");
        Assert.Contains("FUNCTION LIST", (await standby.ConditionsAsync())["Following"].Message);
        await RunAsync(cluster, "SET", "key:1", "wrong");
        await AllowAsync($"{Least} +function|list");
        await AwaitValueAsync("wrong");
        await standby.WaitUntilReadyAsync();
        await SlotwiseAsync("restore", "orders", "-n", cluster.Namespace, "--mode", "Exact", "--yes");
        await AwaitValueAsync("value:1");

        async Task AllowAsync(string rules)
        {
            var users = $$"""users: [{name: dr, passwordSecrets: [{name: dr}], rules: "{{rules}}"}]""";
            await cluster.ApplyAsync(1, 0, ToClaim, users);
            await cluster.WaitUntilReadyAsync();
        }

        Task AwaitValueAsync(string value) => EventuallyAsync($"the standby has {value}", async () =>
            await RunAsync(standby, "GET", "key:1") is var found && found.Contains(value) ? null : found);
    }

    static string[] FindCommand(string text)
    {
        var command = Regex.Match(
            Regex.Replace(text, @"\s+", " "), @"slotwise (restore .*? (--mode Exact|--slots [\d,-]+))");
        Assert.True(command.Success, text);
        return command.Groups[1].Value.Split(' ');
    }

    static async Task<string> RunAsync(TestCluster cluster, params string[] command) =>
        (await cluster.CliAsync(["-c", "-h", (await cluster.AddressesAsync())[0], .. command])).Output;

    async Task<TestCluster> StartAsync(string name, int shards, int replicas, params string[] spec)
    {
        var cluster = (await CreateNamespaceAsync(name)).Cluster("orders");
        await CreateClaimAsync(cluster);
        await FillAsync(cluster, shards, replicas, spec);
        return cluster;
    }

    static async Task FillAsync(TestCluster cluster, int shards, int replicas, params string[] spec)
    {
        await cluster.ApplyAsync(shards, replicas, [ToClaim, .. spec]);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await BackUpAsync(cluster, "good");
    }
}
