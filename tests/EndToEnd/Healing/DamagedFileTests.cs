using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Healing;

/// <summary>Full volumes and damaged files. Each remedy is run as the status prints it.</summary>
public sealed class DamagedFileTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 300;
    const string Commands = "/data/appendonlydir/*.incr.aof";
    const string ZeroTable = "head -c 500 /dev/zero > /data/nodes.conf";

    [Fact]
    public async Task After_a_full_volume_the_file_is_rewritten_and_a_restart_keeps_every_key()
    {
        var cluster = await CreateAsync("refilled", 1, 0, "storageClassName: sized");
        await cluster.AskAllAsync("BGREWRITEAOF");
        await FillAsync(cluster, "refilled-0-0", leaving: 1024);
        var written = 0;
        while (await TryWriteAsync(cluster, $"large:{written}", bytes: 300_000))
        {
            written++;
        }

        await cluster.ChangeAsync("\"terminationGracePeriodSeconds\": 61");
        await cluster.WaitForConditionAsync("Reconciling", "VolumeFull", "do not delete refilled-0-0");
        var keys = await cluster.CountKeysAsync();
        var before = await cluster.ProcessesAsync();

        await cluster.ChangeAsync("\"storage\": {\"size\": \"256Mi\"}");

        await EventuallyAsync("it is replaced", async () => await HasEventAsync(cluster, "PodReplaced") ? null : "no");
        await cluster.WaitUntilShapedAsync(1, 0, Patience);
        Assert.NotEqual(before, await cluster.ProcessesAsync());
        Assert.Equal(keys, await cluster.CountKeysAsync());
        var log = await Kubernetes.KubectlAsync("logs", "refilled-0-0", "-n", cluster.Namespace, "-c", "redis");
        Assert.DoesNotContain("gate:", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_and_a_master_with_a_table_of_zeros_copy_their_shard()
    {
        var cluster = await CreateAsync("tables", 1, 1);
        foreach (var isMaster in (bool[])[false, true])
        {
            var server = (await ServerView.OfAsync(cluster)).Single(server => server.IsMaster == isMaster);
            await BreakAsync(cluster, server.Pod, ZeroTable);
            await HealsAsync(cluster, 1, 1, Keys);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_last_copy_with_a_table_of_zeros_keeps_every_key(int shards)
    {
        var cluster = await CreateAsync("table", shards, 0);
        await BreakAsync(cluster, "table-0-0", ZeroTable);
        await FollowAdviceAsync(cluster);
        await HealsAsync(cluster, shards, 0, Keys);
    }

    [Fact]
    public async Task A_last_copy_on_a_full_volume_gets_room_and_loses_only_the_damaged_write()
    {
        var cluster = await CreateAsync("torn", 1, 0, "storageClassName: sized");
        Assert.True(await TryWriteAsync(cluster, "large", bytes: 20 << 20));
        await FillAsync(cluster, "torn-0-0", leaving: 8192);
        var damage = $"dd if=/dev/zero of=$(echo {Commands}) bs=1 seek=30 count=8 conv=notrunc";
        await BreakAsync(cluster, "torn-0-0", damage);

        await cluster.WaitForConditionAsync("Stalled", "DamagedFiles", "raise spec.storage.size");
        await cluster.ChangeAsync("\"storage\": {\"size\": \"256Mi\"}");
        await FollowAdviceAsync(cluster);

        await HealsAsync(cluster, 1, 0, Keys);
        Assert.True(await HasEventAsync(cluster, "RestoredFromDump"));
    }

    [Fact]
    public async Task A_replica_whose_damage_no_checker_sees_gets_a_new_volume()
    {
        var cluster = await CreateAsync("unseen", 1, 1);
        var replica = (await ServerView.OfAsync(cluster)).Single(server => !server.IsMaster);
        await BreakAsync(cluster, replica.Pod, $"printf '*1\\r\\n$3\\r\\nSXT\\r\\n' >> $(echo {Commands})");
        await FollowAdviceAsync(cluster);
        await HealsAsync(cluster, 1, 1, Keys);
    }

    [Fact]
    public async Task A_last_copy_whose_damage_no_checker_sees_is_corrected_by_hand()
    {
        var cluster = await CreateAsync("garbled", 1, 0);
        await BreakAsync(cluster, "garbled-0-0", $"sed -i '0,/^SET/Is//SXT/' {Commands}");
        await cluster.WaitForConditionAsync("Stalled", "DamagedFiles", "kubectl debug");
        var shell = (await cluster.ConditionsAsync())["Stalled"].Message.Split("run: ")[1];

        var result = await Command.RunAsync("sh", ["-c", $"{shell} -c \"sed -i s/^SXT/SET/ {Commands}\""], "");

        Assert.True(result.ExitCode == 0, result.ToString());
        await EventuallyAsync("the shell has ended", async () => await Kubernetes.KubectlAsync(
            "get", "pod/garbled-0-0-repair", "-n", cluster.Namespace, "-o", "json") is var pod
            && pod.Contains("Completed") ? null : pod);
        await Kubernetes.KubectlAsync("delete", "pod/garbled-0-0-repair", "-n", cluster.Namespace);
        await HealsAsync(cluster, 1, 0, Keys);
    }

    async Task<TestCluster> CreateAsync(string name, int shards, int replicas, string storage = "whenDeleted: Delete")
    {
        var created = await CreateNamespaceAsync(name, hasOperator: false);
        await created.StartOperatorAsync();
        var cluster = created.Cluster(name);
        await cluster.ApplyAsync(shards, replicas, $"storage: {{size: 64Mi, {storage}}}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cluster.WaitUntilShapedAsync(shards, replicas, Patience);
        return cluster;
    }

    /// <param name="leaving">In KiB. The reserve counts as taken, so that its release makes no room.</param>
    Task<string> FillAsync(TestCluster cluster, string pod, int leaving) => RunInAsync(
        cluster,
        pod,
        ": > /data/nodes.conf.reserve; set -- $(df -Pk /data | tail -n 1); "
        + $"fallocate -l $(($4 - {leaving}))K /data/ballast");

    /// <summary>Damages a file, and ends the server without letting it write.</summary>
    async Task BreakAsync(TestCluster cluster, string pod, string damage)
    {
        var before = await cluster.ProcessesAsync();
        await RunInAsync(cluster, pod, damage);
        await Kubernetes.TryKubectlAsync(
            "", "exec", pod, "-n", cluster.Namespace, "--", "redis-cli", "SHUTDOWN", "NOSAVE", "NOW");
        await EventuallyAsync($"{pod} restarts", async () => await cluster.ProcessesAsync() == before ? before : null);
    }

    Task<string> RunInAsync(TestCluster cluster, string pod, string script) =>
        Kubernetes.KubectlAsync("exec", pod, "-n", cluster.Namespace, "--", "sh", "-c", script);

    static async Task<bool> TryWriteAsync(TestCluster cluster, string key, int bytes)
    {
        string[] arguments = ["-h", (await cluster.AddressesAsync())[0], "-x", "SET", key];
        return (await Command.RunAsync("redis-cli", arguments, new string('v', bytes))).Output.Trim() == "OK";
    }

    static async Task<bool> HasEventAsync(TestCluster cluster, string reason) =>
        (await cluster.EventsAsync()).Any(line => line.StartsWith($"{reason}:", StringComparison.Ordinal));

    static async Task FollowAdviceAsync(TestCluster cluster)
    {
        await cluster.WaitForConditionAsync("Stalled", "DamagedFiles", "run: ");
        var command = (await cluster.ConditionsAsync())["Stalled"].Message.Split("run: ")[1];
        var result = await Command.RunAsync("sh", ["-c", command], "");
        Assert.True(result.ExitCode == 0, result.ToString());
    }

    static async Task HealsAsync(TestCluster cluster, int shards, int replicas, int keys)
    {
        await cluster.WaitForConditionAsync("Ready", "Ready");
        await cluster.WaitUntilShapedAsync(shards, replicas, Patience);
        await cluster.AssertWholeAsync(shards, replicas);
        Assert.Equal(keys, await cluster.CountKeysAsync());
    }
}
