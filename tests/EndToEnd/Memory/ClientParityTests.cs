using Slotwise.EndToEnd.Busy;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Memory;

/// <summary>
/// Law 23: the same clients use Slotwise and a plain server with the same image, memory limit and maxmemory. Whatever
/// the plain server serves, Slotwise must serve.
/// </summary>
public sealed class ClientParityTests(KubernetesFixture kubernetes) : MemoryTest(kubernetes)
{
    public static MatrixTheoryData<string, bool> Servers => new([Redis7, Redis8, Valkey], [false, true]);

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task Pools_subscribers_and_large_pipelines_are_served_as_by_a_plain_server()
    {
        var (shard, plain) = await CreatePairAsync(Redis7, mebibytes: 512, isFull: false);

        await CompareAsync(
            shard,
            plain,
            ("5,000 connections", address => Workloads.Pool(address, 5000)),
            ("subscribers", address => Workloads.Subscribers(address, count: 10, megabytes: 12)),
            ("a pipeline of 150 MB", address => Workloads.LargePipeline(address, 150)),
            ("a value of 60 MB", address => Workloads.LargeValue(address, 60)));
    }

    [Theory(Explicit = true)]
    [MemberData(nameof(Servers))]
    public async Task So_are_the_largest_workloads_that_fit_the_pod(string image, bool isFull)
    {
        var (shard, plain) = await CreatePairAsync(image, mebibytes: 1024, isFull);

        await CompareAsync(
            shard,
            plain,
            ("a large pipeline", address => Workloads.LargePipeline(address, isFull ? 120 : 600)),
            ("a large value", address => Workloads.LargeValue(address, isFull ? 40 : 150)),
            ("subscribers", address => Workloads.Subscribers(address, count: 10, megabytes: 15)),
            ("9,900 connections", address => Workloads.Pool(address, 9900)),
            ("a slow sender", address => Workloads.SlowSender(address, seconds: 20)));
    }

    [Theory]
    [InlineData(Redis7)]
    [InlineData(Valkey, Traits = ["Suite", "Matrix"])]
    [InlineData(Redis8, Traits = ["Suite", "Matrix"])]
    public async Task A_full_master_hands_over_under_a_large_pool_which_reconnects_at_once(string image)
    {
        var shard = await CreateAsync(image, mebibytes: 1024);
        await new ResizingWriter(shard.MasterAddressAsync, expires: false).FillAsync(1000);
        var (master, replica) = (await shard.PodAsync("master"), await shard.PodAsync("replica"));
        var successor = await shard.AddressOfAsync(replica);
        var predecessor = await shard.AddressOfAsync(master);
        var pool = Workloads.Connect(predecessor, 8000);

        await shard.KubectlAsync("delete", "pod", master, "--wait=false");
        await EventuallyAsync("the replica is promoted", () =>
            Task.FromResult(Workloads.Info(successor).IsMaster ? null : "it is not"));

        // One request, because the former master exits within seconds.
        var former = Workloads.Info(predecessor);
        pool.ForEach(client => client.Dispose());
        var storm = Workloads.TryAsync(() => Workloads.Pool(successor, 8000));
        await shard.AssertNoKillAsync(storm);

        Assert.InRange(former.Number("connected_clients"), pool.Count, long.MaxValue);
        Assert.Equal(0, former.Number("evicted_clients"));
        Assert.Null(await storm);
        Assert.Equal(0, Workloads.Info(successor).Number("evicted_clients"));
    }

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task A_writer_that_does_not_wait_for_replies_outlasts_throttling()
    {
        var shard = await CreateAsync(Redis8, mebibytes: 1024);
        await shard.FillAsync("");
        var master = await shard.MasterAddressAsync();
        shard.Rate = 20_000;

        await shard.UnderWritesAsync("a new replica", async () =>
        {
            await shard.KubectlAsync("delete", "pod", await shard.PodAsync("replica"));
            var replaced = shard.WaitUntilReplacedAsync([]);
            Assert.Null(await Workloads.TryAsync(() => Workloads.AsynchronousWriter(master, 30, replaced)));
            await replaced;
        });

        Assert.NotEmpty(shard.Slowed);
    }

    [Theory]
    [InlineData(Redis7, false)]
    [InlineData(Redis7, true)]
    [InlineData(Valkey, true, Traits = ["Suite", "Matrix"])]
    [InlineData(Redis8, false, Traits = ["Suite", "Matrix"])]
    public async Task Stalled_readers_are_disconnected_and_reported_while_a_pool_stays(string image, bool isFull)
    {
        var shard = await CreateAsync(image, mebibytes: 512);
        var master = await shard.MasterAddressAsync();
        await (isFull ? new ResizingWriter(shard.MasterAddressAsync, false).FillAsync(1000) : Task.CompletedTask);
        var (pool, stalled) = (Workloads.Connect(master, 1000), Workloads.Connect(master, 40));
        pool[0].Ask("SETRANGE", "large", "1000000", "x");
        var keys = Workloads.Info(master).KeyCount;
        await Task.Delay(2000);

        // Half of their replies pile up at once, and half over 3 s. Together that is four times the limit.
        foreach (var megabytes in Enumerable.Repeat(1, 30).Prepend(25))
        {
            var questions = string.Concat(Enumerable.Repeat("GETRANGE large 1 -1\r\n", megabytes));
            await Task.WhenAll(stalled.Select(client => Workloads.TryAsync(() => client.Send(questions))));
            await Task.Delay(100);
        }

        await shard.AssertNoKillAsync(AwaitEventAsync(shard, "ClientsDisconnected"));
        Assert.Null(await Workloads.TryAsync(() => pool.ForEach(client => client.Ask("PING"))));
        Assert.InRange(Workloads.Info(master).KeyCount, (keys + 1) / 2, keys);
        pool.Concat(stalled).ToList().ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task A_limit_in_the_spec_wins_and_its_disconnections_are_reported()
    {
        var shard = await CreateAsync(Redis7, mebibytes: 512, config: ", maxmemory-clients: 20mb");
        var master = await shard.MasterAddressAsync();

        Assert.NotNull(await Workloads.TryAsync(() => Workloads.LargePipeline(master, 50)));

        await AwaitEventAsync(shard, "ClientsDisconnected");
        using var client = new RawClient(master);
        Assert.Equal($"{20 << 20}", client.Ask("CONFIG", "GET", "maxmemory-clients"));
    }

    /// <summary>The plain server must serve each workload too, or the comparison would prove nothing.</summary>
    static async Task CompareAsync(FullShard shard, string plain, params (string Name, Action<string> Run)[] workloads)
    {
        var ours = await shard.MasterAddressAsync();
        foreach (var (name, run) in workloads)
        {
            var (onPlain, onOurs) = (await Workloads.TryAsync(() => run(plain)), Workloads.TryAsync(() => run(ours)));
            await shard.AssertNoKillAsync(onOurs);
            Assert.True(onPlain is null, $"{name} does not fit the plain server: {onPlain}");
            Assert.True(await onOurs is null, $"only Slotwise fails {name}: {await onOurs}");
        }

        Assert.Equal(0, Workloads.Info(ours).Number("evicted_clients"));
        Assert.False(await HasEventAsync(shard, "ClientsDisconnected"));
    }

    async Task<(FullShard Shard, string Plain)> CreatePairAsync(string image, int mebibytes, bool isFull)
    {
        var shard = await CreateAsync(image, mebibytes);
        await Kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: plain, namespace: {{shard.Cluster.Namespace}} }
            spec:
              restartPolicy: Never
              containers:
              - name: redis
                image: {{image}}
                command: [{{(image == Valkey ? "valkey" : "redis")}}-server, --protected-mode, "no", --save, "",
                  --maxmemory, {{mebibytes * 3 / 4}}mb, --maxmemory-policy, allkeys-lru]
                resources: {limits: {memory: {{mebibytes}}Mi} }
                readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
            """);
        await shard.KubectlAsync("wait", "--for=condition=Ready", "pod/plain", "--timeout=80s");
        string[] addresses = [await shard.AddressOfAsync("plain"), await shard.MasterAddressAsync()];
        foreach (var address in addresses.Where(_ => isFull))
        {
            await new ResizingWriter(() => Task.FromResult(address), expires: false).FillAsync(1000);
        }

        return (shard, addresses[0]);
    }
}
