using Slotwise.Data.Tests;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Backups;

/// <summary>
/// The remedies that a recovery prints, as printed. <see cref="WorstDayTests"/> and <see cref="RestoreInPlaceTests"/>
/// have those that need no history.
/// </summary>
public sealed class RemedyTests(KubernetesFixture kubernetes) : RecoveryTest(kubernetes)
{
    const string Archived = $"backup: {{store: {Claim}, continuous: {{enabled: true}} }}";

    [Fact]
    public async Task A_refused_time_a_full_scratch_disk_renewed_sessions_and_a_late_approval_lead_to_the_keys()
    {
        var cluster = await StartAsync("remedies", shards: 2);
        var restore = $"slotwise restore orders -n {cluster.Namespace} --mode Exact";
        await SendAsync(cluster, "SET", "price", "10");
        await SendAsync(cluster, "SET", "session:1", "old", "EX", "20");
        var good = await AwaitSecondAsync();
        await SendAsync(cluster, "SET", "price", "1");
        await SendAsync(cluster, "SET", "session:1", "new", "EX", "9000");

        var nearest = Find(@"can be restored, (\S+Z)", await TypeAsync($"{restore} --time 2020-01-01T00:00:00Z", 1));
        Assert.Contains(
            "with 0 keys", await TypeAsync($"slotwise backup verify orders -n {cluster.Namespace} --time {nearest}"));

        await CreateClaimAsync(cluster, "8Mi", "sized", "small");
        await UseScratchAsync(cluster, "small", "8Mi");
        var size = Find(
            @"set the RedisCluster's spec.backup.job.scratch.size to (\d+Mi).* scratch.claimName.* repeat slotwise",
            await TypeAsync($"{restore} --time {good}", exitCode: 1));
        await CreateClaimAsync(cluster, "64Mi", "sized", "large");
        await UseScratchAsync(cluster, "large", size);
        var preview = await TypeAsync($"{restore} --time {good} --dry-run");
        var option = Find(@"1 of the deleted keys are alive .* with (--\S+)", preview);
        var waiting = await TypeAsync($"{restore} --time {good} {option} 'session:*'", exitCode: 1);
        await EventuallyAsync("the Job has gone", async () => await ListJobsAsync(cluster) is "" ? null : "it runs");

        await TypeAsync(Find(@"run (kubectl annotate .*=yes-\w+)", waiting));
        var log = await TypeAsync($"""
            until kubectl logs -f -n {cluster.Namespace} job/orders-slotwise-inplace -c slotwise; do sleep 0.5; done
            kubectl wait -n {cluster.Namespace} redisrestore/{Find(@"redisrestore\S+ (\S+)", waiting)} \
                --for=condition=Ready --timeout=2m
            """);

        Assert.True(log.Contains("Restored: restored 1 key"), log);
        Assert.DoesNotContain("replaying", log);
        Assert.Equal("10", await SendAsync(cluster, "GET", "price"));
        Assert.Equal("new", await SendAsync(cluster, "GET", "session:1"));
    }

    [Fact]
    public async Task A_replaced_key_a_deleted_base_and_a_source_that_vanishes_say_what_to_do()
    {
        var ns = await CreateNamespaceAsync("bad-history");
        using var server = new StoreServer("rclone", $"{Kubernetes.OwnAddress()}");
        var store = await RestoreJobTests.ConnectAsync(ns, server);
        var cluster = ns.Cluster("orders");
        await cluster.ApplyAsync(1, 0, $"backup: {{store: {store}, continuous: {{enabled: true}} }}");
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await SendAsync(cluster, "SET", "price", "10");
        var before = await AwaitSecondAsync();
        await SendAsync(cluster, "DEL", "price");
        await ns.KubectlAsync("create", "secret", "generic", "second", "--from-literal=password=second");
        await cluster.ChangeAsync("\"backup\": {\"store\": {\"encryptionSecret\": {\"name\": \"second\"}}}");

        var restore = $"slotwise restore orders -n {ns.Name} --time {before}";
        var option = Find("add (--\\S+) NAME/KEY", await TypeAsync(restore, exitCode: 1));
        await TypeAsync($"{restore} {option} store/password");
        Assert.Equal("10", await SendAsync(cluster, "GET", "price"));

        await ns.KubectlAsync("rollout", "status", "deployment/orders-slotwise-archiver", "--timeout=2m");

        // The former archiver lingers, and would replace the deleted bases under the former key.
        await EventuallyAsync("the former archiver has gone", async () =>
            await ns.KubectlAsync("get", "pods", "-o", "name") is var pods && pods.Split("-archiver-").Length == 2
                ? null
                : pods);
        await ns.KubectlAsync(
            "annotate", "rdc/orders", $"slotwise.dev/bases-after={HistoryTime.Format(DateTimeOffset.UtcNow)}");
        await cluster.WaitForConditionAsync("Archiving", "Archiving", "the ordered bases are stored");
        using var files = server.Open(prefix: "$(HOME) x");
        files.List("_history.", default).Where(file => file.Name.Contains(".base-")).ToList()
            .ForEach(file => files.Delete(file.Name, default));

        await cluster.WaitForConditionAsync("Archiving", "FilesMissing");
        var doctor = await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", ns.Name);
        await AwaitSecondAsync();
        var listed = await TypeAsync(
            Find($"(slotwise backup list orders -n {ns.Name}) shows what can still", doctor.Output));
        var first = Find(@"range (\S+Z) to", listed);
        Assert.True(string.CompareOrdinal(first, before) > 0, listed);
        Assert.Contains("with 1 key", await TypeAsync($"slotwise backup verify orders -n {ns.Name} --time {first}"));

        var id = $"{(await BackUpAsync(cluster, "doomed"))["id"]}";
        await SendAsync(cluster, "SET", "price", "11");
        await ns.KubectlAsync(
            "patch", "secret/second", """-p={"stringData": {"password": "third", "former": "second"}}""");
        restore = $"slotwise restore orders -n {ns.Name} --backup doomed --mode Exact";
        option = Find("add (--\\S+) NAME/KEY", await TypeAsync(restore, exitCode: 1));
        var waiting = await TypeAsync($"{restore} {option} second/former", exitCode: 1);

        // The Job has checked the files, and misses them only when it writes.
        files.List(id, default).ToList().ForEach(file => files.Delete(file.Name, default));
        await TypeAsync(Find(@"run (kubectl annotate .*=yes-\w+)", waiting));
        await cluster.WaitForConditionAsync("Restoring", "HalfRestored", "kubectl delete redisrestore");
        var waysOut = (await cluster.ConditionsAsync())["Restoring"].Message;
        await TypeAsync(Find("run (kubectl delete redisrestore.*? --mode Exact)", waysOut) + " --yes");
        Assert.Equal("11", await SendAsync(cluster, "GET", "price"));
    }

    [Fact]
    public async Task A_recovery_from_an_older_backup_leads_to_the_history_also_after_clients_have_written()
    {
        var cluster = await StartAsync("newer", shards: 1);
        await cluster.WriteKeysAsync(60);
        await BackUpAsync(cluster, "older");
        await cluster.WriteKeysAsync(100);
        await AwaitSecondAsync();
        await cluster.DeleteAsync();

        await RecoverAsync("id: latest", keys: 60);
        await RunRemedyAsync("with (time: latest) in place of the id");
        await RecoverAsync("time: latest", keys: 100);
        Assert.DoesNotContain("SpecWarning", (await cluster.ConditionsAsync()).Keys);

        await cluster.WriteKeysAsync(120);
        await AwaitSecondAsync();
        await cluster.DeleteAsync();
        await RecoverAsync("id: latest", keys: 60);
        await SendAsync(cluster, "SET", "written", "since");
        var id = await RunRemedyAsync(@"\(the id ([\w-]+)");
        await RecoverAsync($"id: {id}", keys: 120);

        // The manifest still names that id at the next disaster.
        await cluster.WriteKeysAsync(140);
        await AwaitSecondAsync();
        await cluster.DeleteAsync();
        await cluster.ApplyAsync(1, 0, Archived, $"restoreFrom: {{store: {Claim}, id: {id}}}");
        await cluster.WaitForConditionAsync("Stalled", "RecoveryNeedsApproval");
        var question = (await cluster.ConditionsAsync())["Stalled"].Message;
        await TypeAsync(Find(@"run (kubectl annotate .*=yes-\w+)", question));
        await RecoverAsync($"id: {id}", keys: 120);
        await cluster.WaitForConditionAsync("SpecWarning", "NewerHistory", "a later cluster");
        var warning = (await cluster.ConditionsAsync())["SpecWarning"].Message;
        Assert.Contains("with 140 keys", await TypeAsync(Find("(slotwise backup verify .*?), then", warning)));
        await TypeAsync(Find("run (slotwise restore .*? --mode Exact)", warning) + " --yes");
        await RecoverAsync(Find("a store and (time: latest)", warning), keys: 140);
        await EventuallyAsync("the warning has gone", async () =>
            (await cluster.ConditionsAsync()).Keys.FirstOrDefault(type => type == "SpecWarning"));

        async Task RecoverAsync(string source, int keys)
        {
            await cluster.ApplyAsync(1, 0, Archived, $"restoreFrom: {{store: {Claim}, {source}}}");
            await cluster.WaitForConditionAsync("Restored", "Restored");
            await cluster.WaitForConditionAsync("Archiving", "Archiving");
            Assert.Equal(keys, await cluster.CountKeysAsync());
        }

        async Task<string> RunRemedyAsync(string pattern)
        {
            await cluster.WaitForConditionAsync("SpecWarning", "NewerHistory");
            var message = (await cluster.ConditionsAsync())["SpecWarning"].Message;
            await TypeAsync(Find("run (kubectl .*?), and", message));
            return Find(pattern, message);
        }
    }

    [Fact]
    public async Task With_only_a_history_a_flush_is_undone_and_half_a_restore_is_replaced_or_accepted()
    {
        var cluster = await StartAsync("accepted", shards: 1);
        await SendAsync(cluster, "SET", "price", "10");
        await AwaitSecondAsync();
        await cluster.AskAllAsync("FLUSHALL");
        await AwaitSecondAsync();
        var listed = await TypeAsync($"slotwise backup list orders -n {cluster.Namespace}");
        await TypeAsync($"slotwise restore orders -n {cluster.Namespace} {Find(@"undo with (--time \S+Z)", listed)}");
        Assert.Equal("10", await SendAsync(cluster, "GET", "price"));
        await AwaitSecondAsync();

        await TypeAsync(Find("run (slotwise restore .*? --mode Exact)", await FallBackAsync("x")) + " --yes");
        Assert.Equal("10", await SendAsync(cluster, "GET", "price"));

        await cluster.WaitUntilReadyAsync();
        await TypeAsync(Find(@"run (kubectl annotate .*=yes-\w+)", await FallBackAsync("z")));
        await EventuallyAsync(
            "clients read", async () => await SendAsync(cluster, "GET", "price") is "10" ? null : "no");

        // As if the shard had come back from a file of the middle of a restore. An annotation has the operator look.
        async Task<string> FallBackAsync(string word)
        {
            await SendAsync(cluster, "FUNCTION", "LOAD", PartialRestoreMarker.Write.ArgumentText(3));
            var note = $"slotwise.dev/accept-half-restore={word}";
            await Kubernetes.KubectlAsync("annotate", "rdc/orders", "-n", cluster.Namespace, "--overwrite", note);
            await cluster.WaitForConditionAsync("Restoring", "HalfRestored");
            return (await cluster.ConditionsAsync())["Restoring"].Message;
        }
    }

    [Fact]
    public async Task A_replay_that_is_killed_for_memory_ends_with_a_higher_limit()
    {
        var cluster = await StartAsync("killed", shards: 1, "resources: {limits: {memory: 512Mi} }");
        await SendAsync(cluster, "SETRANGE", "large", "200000000", "x");
        await SendAsync(cluster, "DEL", "large");
        await SendAsync(cluster, "SET", "price", "10");
        var restore = $"slotwise restore orders -n {cluster.Namespace} --time {await AwaitSecondAsync()}";
        await SendAsync(cluster, "DEL", "price");
        await EventuallyAsync("the server has given its memory back", async () =>
            RedisInfo.Parse(await SendAsync(cluster, "INFO")).ResidentMemory < 64 << 20 ? null : "not yet");
        await SetAsync("resources.limits.memory", "128Mi");
        await SetAsync("backup.job.resources.limits.memory", "128Mi");
        await cluster.WaitUntilShapedAsync(1, 0, Patience);

        var field = Find(@"raise the RedisCluster's spec\.([\w.]+memory)", await TypeAsync(restore, exitCode: 1));
        await SetAsync(field, "512Mi");
        await TypeAsync(restore);

        Assert.Equal("10", await SendAsync(cluster, "GET", "price"));

        Task SetAsync(string path, string value) => cluster.ChangeAsync(
            $"\"{path.Replace(".", "\": {\"")}\": \"{value}\"{new string('}', path.Count('.'))}");
    }

    [Fact]
    public async Task Doubtful_keys_are_named_in_the_terminal_and_in_no_object()
    {
        var cluster = (await CreateNamespaceAsync("doubts")).Cluster("orders") with
        {
            Image = "localhost/modules/redis:8.8",
        };
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(1, 0, Archived, "modules: {load: [{path: /opt/traps.so}]}");
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        await AwaitSecondAsync();
        await SendAsync(cluster, "TS.INCRBY", "private-name", "1");
        var restore = $"slotwise restore orders -n {cluster.Namespace} --time {await AwaitSecondAsync()}";

        Assert.Contains("private-name", await TypeAsync($"{restore} --dry-run"));
        Assert.Contains("private-name", await TypeAsync(restore));

        var objects = await TypeAsync($"kubectl get rdc,redisrestores,pods,events -n {cluster.Namespace} -o json");
        Assert.DoesNotContain("private-name", objects);
        var time = Find(@"slotwise backup verify with (--time \S+)", objects);
        var verify = $"slotwise backup verify orders -n {cluster.Namespace} {time}";
        Assert.Contains("private-name", await TypeAsync(verify));
    }

    static async Task UseScratchAsync(TestCluster cluster, string claim, string size) =>
        await cluster.ChangeAsync($$"""
            "backup": {"job": {"scratch": {"size": "{{size}}", "claimName": "{{claim}}"} } }
            """);

    async Task<string> ListJobsAsync(TestCluster cluster) =>
        (await Kubernetes.KubectlAsync("get", "jobs", "-n", cluster.Namespace, "-o", "name")).Trim();

    async Task<TestCluster> StartAsync(string name, int shards, params string[] more)
    {
        var cluster = (await CreateNamespaceAsync(name)).Cluster("orders");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(shards, 0, [Archived, .. more]);
        await cluster.WaitForConditionAsync("Archiving", "Archiving");
        return cluster;
    }
}
