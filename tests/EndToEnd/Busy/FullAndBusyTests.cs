using System.Net.Sockets;
using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Busy;

/// <summary>Law 22 on a shard at its maxmemory, under a real memory limit and heavy writes.</summary>
public sealed class FullAndBusyTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    const string Redis7 = "redis:7.0";
    const string Redis8 = "redis:8.8";
    const string Valkey = "docker.io/valkey/valkey:9.1";

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_small_full_shard_outlasts_stalled_clients_and_a_drain()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 256);
        await shard.FillAsync("");
        await AssertStalledClientsAreDisconnectedAsync(shard);

        shard.Rate = 20_000;
        await shard.UnderWritesAsync("drain", shard.DrainAsync);

        Assert.NotEmpty(shard.Slowed);
    }

    [Theory(Explicit = true)]
    [InlineData(Redis7, false)]
    [InlineData(Redis7, true)]
    [InlineData(Redis8, false)]
    [InlineData(Redis8, true)]
    [InlineData(Valkey, false)]
    [InlineData(Valkey, true)]
    public async Task A_restart_a_drain_a_backup_and_scaling_end_and_lose_nothing(string image, bool hasVolumes)
    {
        var shard = await CreateAsync(image, mebibytes: 512, hasVolumes);
        await CreateClaimAsync(shard.Cluster);
        await shard.FillAsync("", ToClaim);

        await shard.UnderWritesAsync($"{image}, volumes {hasVolumes}: restart", shard.RestartAsync);
        await shard.UnderWritesAsync("backup", () => BackUpAsync(shard.Cluster, "busy"));
        await shard.UnderWritesAsync("drain", shard.DrainAsync);
        await shard.UnderWritesAsync("scaling", () => shard.ScaleAsync(2));

        Assert.NotEmpty(shard.Slowed);
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task A_full_shard_gets_volumes_and_then_another_class_of_them()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 512);
        await shard.FillAsync("");
        shard.Rate = 10_000;

        // With volumes, a smaller part of the limit is left for keys.
        const string Limit = """ "resources": {"limits": {"memory": "704Mi"} } """;
        foreach (var kind in new[] { "zonal", "local" })
        {
            await shard.UnderWritesAsync($"{kind} volumes", async () =>
            {
                var before = await shard.UidsAsync();
                await shard.Cluster.ChangeAsync(
                    $$""" "storage": {"size": "3Gi", "storageClassName": "{{kind}}"}, {{Limit}} """);
                await shard.WaitUntilReplacedAsync(before);
            });

            var classes = await shard.KubectlAsync("get", "pvc", "-o", "jsonpath={.items[*].spec.storageClassName}");
            Assert.Equal($"{kind} {kind}", classes);
        }
    }

    [Fact]
    public async Task A_replica_that_replaces_the_keys_of_its_volume_reuses_their_memory()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 512, hasVolumes: true);
        await shard.FillAsync("");
        var replica = await shard.PodAsync("replica");
        var address = await shard.AddressOfAsync(replica);
        shard.Rate = 100;

        // Keys that were loaded from a base are freed in the order of their addresses, which gives one large extent.
        await AwaitRewriteAsync();
        await shard.Cluster.AskAsync(address, "BGREWRITEAOF");
        await AwaitRewriteAsync();
        await shard.UnderWritesAsync("restart of the replica", async () =>
        {
            await shard.KubectlAsync("delete", "pod", replica);
            await shard.WaitUntilReplacedAsync([]);
        });

        var peak = await shard.KubectlAsync("exec", replica, "--", "grep", "VmHWM", "/proc/1/status");
        Assert.InRange(int.Parse(string.Concat(peak.Where(char.IsDigit))) >> 10, 256, 345);

        Task AwaitRewriteAsync() => EventuallyAsync("the replica has no fork", async () =>
            RedisInfo.Parse(await shard.Cluster.AskAsync(address, "INFO")).HasFork ? "it has one" : null);
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task A_copy_does_not_overflow_a_small_buffer_beside_a_fence()
    {
        var shard = await CreateAsync(Redis7, mebibytes: 512);
        await shard.FillAsync(
            ", client-output-buffer-limit: replica 24mb 0 0", "maxMemoryPercent: 30", "recovery: {nodeLoss: Fast}");

        await shard.UnderWritesAsync("restart", shard.RestartAsync);

        Assert.Contains("BufferNearlyFull", shard.Slowed);
    }

    [Theory]
    [Trait("Needs", "Processors")]
    [InlineData(Redis7)]
    [InlineData(Redis8)]
    public async Task A_rewrite_that_slowed_writes_would_exhaust_is_given_up_and_ends_later(string image)
    {
        var shard = await CreateAsync(image, mebibytes: 512, hasVolumes: true);
        await shard.FillAsync(", auto-aof-rewrite-percentage: 0");
        var master = await shard.AddressOfAsync(await shard.PodAsync("master"));
        var before = await shard.AskMasterAsync();
        (shard.Rate, shard.Pipeline) = (10_000, 500);

        // The fork would take five minutes, and 2,000 writes get through after each pause.
        await shard.Cluster.AskAsync(master, "CONFIG", "SET", "rdb-key-save-delay", "1000");
        await shard.UnderWritesAsync($"{image}: slow rewrite", async () =>
        {
            await RewriteAsync();
            await shard.Cluster.WaitForConditionAsync("WritesSlowed", "CopyGivenUp");
        });

        Assert.DoesNotContain("WritesStopped", shard.Slowed);
        Assert.Equal(before.AofBaseSize, (await shard.AskMasterAsync()).AofBaseSize);

        // The request is still in the server's title.
        await shard.Cluster.AskAsync(master, "CONFIG", "SET", "rdb-key-save-delay", "0");
        await RewriteAsync();
        Assert.True((await shard.AskMasterAsync()).AofBaseSize > before.AofBaseSize, "the next rewrite was ended too");

        async Task RewriteAsync()
        {
            await shard.Cluster.AskAsync(master, "BGREWRITEAOF");
            await EventuallyAsync("the fork ends", async () =>
                RedisInfo.Parse(await shard.Cluster.AskAsync(master, "INFO")).HasFork ? "it runs" : null);
        }
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task Writes_wait_for_a_rewrite_that_a_small_volume_cannot_put_off()
    {
        var shard = await CreateAsync(Redis7, mebibytes: 512);
        await shard.FillAsync(", auto-aof-rewrite-percentage: 0", "storage: {size: 1Gi}");
        var master = await shard.AddressOfAsync(await shard.PodAsync("master"));
        var before = await shard.AskMasterAsync();
        (shard.Rate, shard.Pipeline) = (20_000, 1000);
        await shard.Cluster.AskAsync(master, "CONFIG", "SET", "rdb-key-save-delay", "-2");

        await shard.UnderWritesAsync("urgent rewrite", async () =>
        {
            await shard.Cluster.AskAsync(master, "BGREWRITEAOF");
            await shard.Cluster.WaitForConditionAsync("WritesSlowed", "WritesStopped");
            await EventuallyAsync("the file is rewritten", async () =>
                (await shard.AskMasterAsync()).AofBaseSize > before.AofBaseSize ? null : "it is not");
        });
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task An_operator_that_dies_leaves_no_pause_and_the_pod_ends_its_fork_by_itself()
    {
        var ns = await CreateNamespaceAsync("busy", hasOperator: false);
        var dying = await ns.StartOperatorAsync();
        var shard = new FullShard(ns.Cluster("cache") with { Image = Redis8, IsSecured = false }, 512, false);
        await shard.FillAsync(", rdb-key-save-delay: 20");
        var (master, replica) = (await shard.PodAsync("master"), await shard.PodAsync("replica"));
        shard.Rate = 10_000;

        // The filling may have been slowed for the replica's buffer, and the condition keeps its first reason.
        await EventuallyAsync("writes are not slowed", async () =>
            (await shard.Cluster.ConditionsAsync()).GetValueOrDefault("WritesSlowed") is { Status: "True" } slowed
                ? $"{slowed}" : null);
        await shard.UnderWritesAsync("without an operator", async () =>
        {
            await shard.KubectlAsync("delete", "pod", replica);
            await shard.Cluster.WaitForConditionAsync("WritesSlowed", "ForkNeedsRoom");
            dying.Kill();
            await EventuallyAsync("the pod ends the fork", async () =>
                (await shard.KubectlAsync("logs", master)).Contains("ended the server's fork") ? null : "not yet");
        });

        await ns.StartOperatorAsync();
        await shard.WaitUntilReplacedAsync([]);
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task A_pipeline_that_Valkey_strands_after_a_pause_does_not_wait_for_ever()
    {
        var shard = await CreateAsync(Valkey, mebibytes: 256);
        await shard.FillAsync("");

        var report = await shard.ReplaceReplicaUnderLongPipelinesAsync();

        Assert.DoesNotContain(report.Errors, error => error.Contains("timed out"));
    }

    [Fact]
    public async Task Neither_does_a_pipeline_that_the_pause_of_a_backup_or_a_handover_strands()
    {
        var shard = await CreateAsync(Valkey, mebibytes: 256);
        await shard.Cluster.ApplyAsync(1, 0);
        await shard.Cluster.WaitUntilReadyAsync();
        var master = await shard.AddressOfAsync(await shard.PodAsync("master"));
        using var client = new TcpClient(master, 6379) { NoDelay = true, ReceiveTimeout = 60_000 };
        using var idle = new TcpClient(master, 6379) { ReceiveTimeout = 5000 };

        await shard.Cluster.AskAsync(master, "CLIENT", "PAUSE", "2000", "WRITE");
        client.GetStream().Write("*2\r\n$4\r\nINCR\r\n$1\r\na\r\n*2\r\n$4\r\nINCR\r\n"u8);
        await Task.Delay(300);
        client.GetStream().Write("$1\r\na\r\n"u8);

        // A server with the fix answers both commands.
        using var replies = new StreamReader(client.GetStream());
        Assert.Equal(":1", replies.ReadLine());
        Assert.Contains(replies.ReadLine(), new[] { null, ":2" });
        idle.GetStream().Write("PING\r\n"u8);
        Assert.Equal('+', idle.GetStream().ReadByte());
    }

    [Fact]
    public async Task A_restart_without_room_for_a_fork_deletes_nothing_until_the_limit_is_as_it_asks()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 256);
        await shard.FillAsync(", maxmemory: 226mb, maxmemory-clients: 2mb");
        var before = await shard.UidsAsync();

        var restarting = shard.RestartAsync();
        await shard.Cluster.WaitForConditionAsync("Stalled", "NoMemoryForFork", "needs a memory limit of 320.0 MiB");
        var doctor = await Kubernetes.SlotwiseAsync("doctor", "cache", "-n", shard.Cluster.Namespace);
        var plan = await Kubernetes.SlotwiseAsync("plan", "cache", "-n", shard.Cluster.Namespace);

        Assert.Equal(before, await shard.UidsAsync());
        Assert.Matches(@"limit\s+of\s+320.0\s+MiB", doctor.Output);
        Assert.Matches(@"limit\s+of\s+320.0\s+MiB", plan.Output);
        var keys = await shard.Cluster.CountKeysAsync();
        await shard.Cluster.ChangeAsync("\"resources\": {\"limits\": {\"memory\": \"320Mi\"}}");
        await restarting;
        Assert.InRange(await shard.Cluster.CountKeysAsync(), keys * 0.99, keys);
    }

    /// <summary>Forty clients ask for 30 MB each, several times the pod's memory, and read nothing.</summary>
    static async Task AssertStalledClientsAreDisconnectedAsync(FullShard shard)
    {
        var (master, keys) = (await shard.AddressOfAsync(await shard.PodAsync("master")), await CountAsync());
        await shard.Cluster.AskAsync(master, "SETRANGE", "large", "1000000", "x");
        var clients = Enumerable.Range(0, 40).Select(_ => new TcpClient(master, 6379)).ToList();

        // To GET, Redis 8.8 replies with a reference that takes no memory.
        var question = "GETRANGE large 1 -1\r\n"u8.ToArray();
        var questions = Enumerable.Repeat(question, 30).SelectMany(bytes => bytes).ToArray();
        clients.ForEach(client => client.GetStream().Write(questions));

        await EventuallyAsync("they are disconnected", async () =>
            (await shard.AskMasterAsync()).Number("evicted_clients") is < 30 and var count ? $"{count} are" : null);
        clients.ForEach(client => client.Dispose());

        // A cache that is full to the brim evicts for as much as clients may take: 18 % at this size.
        Assert.InRange(await CountAsync(), keys * 0.78, keys + 1);
        Assert.Equal(1, (await shard.AskMasterAsync()).Number("sync_full"));

        async Task<long> CountAsync() => (await shard.AskMasterAsync()).KeyCount;
    }

    async Task<FullShard> CreateAsync(string image, int mebibytes, bool hasVolumes = false)
    {
        var cluster = (await CreateNamespaceAsync("busy")).Cluster("cache") with { Image = image, IsSecured = false };
        return new FullShard(cluster, mebibytes, hasVolumes);
    }
}
