using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Backups;

/// <summary>After a loss, the remedy still exists, and the commands in the messages lead to it.</summary>
public sealed class WorstDayTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    const string Keeps = $"backup: {{store: {Claim}, keep: {{last: 1}} }}";
    const string Storage = "storage: {size: 1Gi}";

    [Fact]
    public async Task After_a_flush_the_messages_lead_back_to_the_keys()
    {
        var cluster = await StartAsync("flush", Keeps, Storage);
        var full = $"{(await BackUpAsync(cluster, "full"))["id"]}";
        await cluster.AskAllAsync("FLUSHALL");
        await cluster.WriteKeysAsync(1);
        await BackUpAsync(cluster, "heartbeat");
        await cluster.WaitForConditionAsync("BackupHeld", "KeysFell", full);

        await cluster.DeleteAsync();
        await cluster.ApplyAsync(1, 0, Storage, $"restoreFrom: {{store: {Claim}, id: latest}}");
        await cluster.WaitForConditionAsync("SpecWarning", "RestoreSkipped");
        var doctor = await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", cluster.Namespace);
        Assert.Contains("was not restored", doctor.Output);
        Assert.Contains(await cluster.EventsAsync(), line => line.Contains("RestoreSkipped"));
        Assert.Contains("has 1 key", await VerifyAsync());
        await RunRemedyAsync(cluster, "SpecWarning");
        await cluster.ApplyAsync(1, 0, Storage, $"restoreFrom: {{store: {Claim}, id: latest}}");
        await cluster.WaitForConditionAsync("SpecWarning", "FullerBackup", full);
        Assert.Contains("has 100 keys", await VerifyAsync());
        await RunRemedyAsync(cluster, "SpecWarning");
        await cluster.ApplyAsync(1, 0, Storage, $"restoreFrom: {{store: {Claim}, id: {full}}}");

        await cluster.WaitUntilReadyAsync();
        Assert.Equal(100, await cluster.CountKeysAsync());
        Assert.DoesNotContain("SpecWarning", (await cluster.ConditionsAsync()).Keys);

        async Task<string> VerifyAsync() => await RecoveryTest.TypeAsync(RecoveryTest.Find(
            "(slotwise backup verify .*?), then", (await cluster.ConditionsAsync())["SpecWarning"].Message));
    }

    [Fact]
    public async Task A_crash_holds_a_backup_though_the_keys_were_refilled_and_a_pin_outlasts_the_release()
    {
        var cluster = await StartAsync("crash", Keeps);
        await BackUpAsync(cluster, "pinned");
        await Kubernetes.KubectlAsync(
            "patch", "rdb/pinned", "-n", cluster.Namespace, "--type=merge", """-p={"spec": {"pinned": true}}""");
        var before = $"{(await BackUpAsync(cluster, "before"))["id"]}";

        await Kubernetes.LocalkubeAsync("kill", "orders-0-0", "-n", cluster.Namespace);
        await EventuallyAsync("the loss is reported", async () =>
            (await cluster.EventsAsync()).Any(line => line.Contains("KeysLost")) ? null : "it is not");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await BackUpAsync(cluster, "after");

        await cluster.WaitForConditionAsync("BackupHeld", "KeysFell", before);
        await RunRemedyAsync(cluster, "BackupHeld");
        await BackUpAsync(cluster, "last");
        await BackUpAsync(cluster, "before", "Expired");
        await BackUpAsync(cluster, "pinned");
        Assert.DoesNotContain("BackupHeld", (await cluster.ConditionsAsync()).Keys);
    }

    [Fact]
    public async Task An_interrupted_import_counts_what_it_has_left()
    {
        var cluster = await StartAsync("interrupted");
        var file = Path.Combine(Kubernetes.Directory, $"{cluster.Namespace}.rdb");
        await cluster.AskAllAsync("EVAL", "for i = 1, 1e6 do redis.call('set', '{a}' .. i, i) end", "1", "a");
        var address = (await cluster.AddressesAsync())[0];
        await cluster.CliAsync(["-h", address, "--rdb", file], seconds: 60);
        await cluster.AskAllAsync("FLUSHALL");
        await using var client = await RedisConnection.ConnectAsync(new(address, 6379));
        using var import = Kubernetes.StartSlotwise("import", "orders", file, "-n", cluster.Namespace);
        while (!import.HasEnded && $"{await client.ExecuteAsync(new RedisCommand("DBSIZE"))}" == "0")
        {
            await Task.Delay(5);
        }

        await client.ExecuteAsync(new RedisCommand("CLIENT", "PAUSE", 60_000, "WRITE"));

        Assert.Equal(130, await import.EndAsync());
        Assert.Contains($"had 0 keys, and has {await cluster.CountKeysAsync():N0} now", import.Tail);
    }

    [Fact]
    public async Task A_Job_leaves_a_processor_to_servers_without_a_request()
    {
        Kubernetes.SkipUnlessLocal("the processes of its pods");
        var cluster = await StartAsync("processor", ToClaim);
        await cluster.AskAllAsync("CONFIG", "SET", "rdb-key-save-delay", "1000000");
        await BackUpAsync(cluster, "slow", "Running");

        await EventuallyAsync("no thread of the Job runs on all processors", async () =>
        {
            var masks = await Command.RunAsync("bash", ["-c", $$"""
                for job in $(pgrep -f 'slotwise job$'); do
                    ! grep -q {{cluster.Namespace}} /proc/$job/environ || taskset -ap $job | sed 's/.* //'
                done | sort -u
                """]);
            return Regex.IsMatch(masks.Output, "^[0-9a-f]*[02468ace]\n$") ? null : $"{masks}";
        });
    }

    static async Task RunRemedyAsync(TestCluster cluster, string condition)
    {
        var command = Regex.Match((await cluster.ConditionsAsync())[condition].Message, "run (kubectl .*?)(, |$)");
        var result = await Command.RunAsync("bash", ["-c", command.Groups[1].Value]);
        Assert.True(command.Success && result.ExitCode == 0, $"{result}");
    }

    async Task<TestCluster> StartAsync(string name, params string[] spec)
    {
        var cluster = (await CreateNamespaceAsync(name)).Cluster("orders");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(1, 0, spec);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        return cluster;
    }
}
