using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Busy;

/// <summary>A cache of one shard at its maxmemory, and what must hold while clients write to it.</summary>
sealed class FullShard(TestCluster cluster, int mebibytes, bool hasVolumes)
{
    static readonly TimeSpan Within = TimeSpan.FromMinutes(6);

    /// <summary>The evictions of each server process, as last seen.</summary>
    readonly ConcurrentDictionary<string, long> _evicted = [];

    readonly ConcurrentDictionary<string, bool> _kills = [];
    readonly ConcurrentDictionary<string, bool> _slowed = [];
    BusyWriter _writer = null!;

    public TestCluster Cluster => cluster;

    /// <summary>Writes a second; null for as many as the machine gives.</summary>
    public int? Rate { get; set; }

    public int Pipeline
    {
        set => _writer.Pipeline = value;
    }

    /// <summary>The reasons that the condition WritesSlowed has had.</summary>
    public ICollection<string> Slowed => _slowed.Keys;

    /// <param name="config">More settings, each after a comma.</param>
    /// <param name="more">More lines of the spec.</param>
    /// <param name="policy">Its maxmemory-policy.</param>
    public async Task ApplyAsync(string config, string[] more, string policy = "allkeys-lru")
    {
        string[] storage = hasVolumes ? [$"storage: {{size: {mebibytes * 4}Mi}}"] : [];
        await cluster.ApplyAsync(
            1,
            1,
            [
                $"resources: {{limits: {{memory: {mebibytes}Mi}}, requests: {{cpu: 500m}} }}",
                $"config: {{maxmemory-policy: {policy}{config}}}", .. storage, .. more,
            ]);
        await cluster.WaitUntilReadyAsync();
    }

    /// <summary>Applies the cluster, and fills it.</summary>
    public async Task FillAsync(string config, params string[] more)
    {
        await ApplyAsync(config, more);
        var master = await MasterAddressAsync();
        _writer = new BusyWriter(master, (int)((await AskMasterAsync()).MaxMemory / BusyWriter.BytesPerKey));

        // Valkey 9.1.0 strands a paused pipeline that arrives in pieces (valkey #4531), and a new connection sends
        // 14 kB at first. In a small pod on a busy machine, the 400 writes after each pause would exhaust the room.
        _writer.Pipeline = cluster.Image.Contains("valkey") ? 12 : mebibytes < 512 ? 15 : _writer.Pipeline;
        Assert.Empty((await _writer.FillAsync()).Errors);
        Assert.True((await AskMasterAsync()).EvictedKeys > 0, "it is not full");
    }

    /// <summary>Does something under writes. No server may be killed, no write fail, and none be lost.</summary>
    /// <param name="what">For the test's output.</param>
    /// <param name="act">Ends when the cluster has settled.</param>
    public async Task<BusyReport> UnderWritesAsync(string what, Func<Task> act)
    {
        using var stop = new CancellationTokenSource();
        var writing = _writer.OverwriteAsync(Rate, stop.Token);
        var reading = _writer.TimeReadsAsync(stop.Token);
        try
        {
            await AssertNoKillAsync(act());
        }
        finally
        {
            await stop.CancelAsync();
            var read = $"longest read {(await reading).TotalSeconds:0.00} s";
            TestContext.Current.TestOutputHelper!.WriteLine(
                $"{what}: {await writing}; {read}; {string.Join(' ', Slowed)}");
        }

        await LookAsync();
        Assert.Empty(_kills.Keys);
        Assert.Empty((await writing).Errors.Distinct().Take(10));

        // The keys are a tenth more than fit. Clients' buffers may take another tenth.
        var (missing, outdated) = _writer.Check();
        Assert.Equal(0, outdated);
        Assert.InRange(missing, 0, Math.Min(_evicted.Values.Sum(), _writer.Keys / 4));
        return await writing;
    }

    /// <summary>Waits for a task, during which no server may be killed.</summary>
    public async Task AssertNoKillAsync(Task acting)
    {
        do
        {
            await Task.WhenAny(acting, Task.Delay(500));
            await LookAsync();
            Assert.Empty(_kills.Keys);
        }
        while (!acting.IsCompleted);

        await acting;
    }

    public async Task<string> MasterAddressAsync() => await AddressOfAsync(await PodAsync("master"));

    /// <summary>Has the replica replaced under long pipelines, whatever becomes of them.</summary>
    public async Task<BusyReport> ReplaceReplicaUnderLongPipelinesAsync()
    {
        using var stop = new CancellationTokenSource();
        _writer.Pipeline = 100;
        var writing = _writer.OverwriteAsync(Rate, stop.Token);
        try
        {
            await KubectlAsync("delete", "pod", await PodAsync("replica"));
            await WaitUntilReplacedAsync([]);
        }
        finally
        {
            await stop.CancelAsync();
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"long pipelines: {await writing}");
        Assert.Equal(0, _writer.Check().Outdated);
        return await writing;
    }

    public async Task RestartAsync()
    {
        var before = await UidsAsync();
        await KubectlAsync("annotate", "rdc", cluster.Name, "--overwrite", $"slotwise.dev/restart={Guid.NewGuid()}");
        await WaitUntilReplacedAsync(before);
    }

    /// <summary>Evicts the master's pod, as a drain of its node does.</summary>
    public async Task DrainAsync()
    {
        var pod = await PodAsync("master");
        var uid = await KubectlAsync("get", "pod", pod, "-o", "jsonpath={.metadata.uid}");
        var path = $"/api/v1/namespaces/{cluster.Namespace}/pods/{pod}/eviction";
        var eviction = $$"""{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "{{pod}}"} }""";
        await Eventually.SeenAsync($"{pod} is evicted", Within, async () =>
            await cluster.Kubernetes.TryKubectlAsync(eviction, "create", "--raw", path, "-f", "-")
                is { ExitCode: not 0 } refused ? refused.Errors : null);
        await WaitUntilReplacedAsync([uid]);
    }

    public async Task<RedisInfo> AskMasterAsync() =>
        RedisInfo.Parse(await cluster.AskAsync(await AddressOfAsync(await PodAsync("master")), "INFO", "everything"));

    public async Task ScaleAsync(int shards)
    {
        await cluster.ChangeAsync($"\"shards\": {shards}");
        await cluster.WaitUntilShapedAsync(shards, 1, Within);
    }

    /// <param name="role">master or replica.</param>
    public async Task<string> PodAsync(string role)
    {
        // The status names no server that is too busy to answer the operator.
        JsonNode? pod = null;
        await Eventually.SeenAsync($"the status names a {role}", Within, async () =>
        {
            var shard = (await cluster.GetAsync())["status"]!["shards"]![0]!;
            pod = role == "master" ? shard["master"] : shard["replicas"]?.AsArray().FirstOrDefault();
            return pod is null ? shard.ToJsonString() : null;
        });
        return $"{pod}";
    }

    public Task<string> AddressOfAsync(string pod) => KubectlAsync("get", "pod", pod, "-o", "jsonpath={.status.podIP}");

    public Task<string> KubectlAsync(params string[] words) =>
        cluster.Kubernetes.KubectlAsync(["-n", cluster.Namespace, .. words]);

    public async Task<List<string>> UidsAsync() => [.. (await PodsAsync()).Select(pod => $"{pod["metadata"]!["uid"]}")];

    public async Task WaitUntilReplacedAsync(List<string> uids)
    {
        await Eventually.SeenAsync("the pods are replaced", Within, async () =>
            (await UidsAsync()).Intersect(uids).Any()
                ? string.Join("; ", (await cluster.ConditionsAsync()).Values)
                : null);
        await Eventually.SeenAsync("the new pods are ready", Within, async () => (await PodsAsync()).Count(pod =>
            (bool?)pod["status"]?["containerStatuses"]?[0]?["ready"] == true) >= 2 ? null : "fewer are");
        await cluster.WaitUntilReadyAsync();
    }

    async Task<List<JsonNode>> PodsAsync()
    {
        var selector = Uri.EscapeDataString($"{cluster.Selector},slotwise.dev/shard");
        var path = $"/api/v1/namespaces/{cluster.Namespace}/pods?labelSelector={selector}";
        return [.. (await cluster.Kubernetes.ReadAsync(path))["items"]!.AsArray().OfType<JsonNode>()];
    }

    async Task LookAsync()
    {
        if ((await cluster.ConditionsAsync()).GetValueOrDefault("WritesSlowed") is { Status: "True" } slowed)
        {
            _slowed[slowed.Reason] = true;
        }

        foreach (var pod in await PodsAsync())
        {
            var container = pod["status"]?["containerStatuses"]?[0];
            if ((int?)container?["restartCount"] > 0 || $"{container?["state"]}".Contains("OOMKilled"))
            {
                _kills[$"{pod["metadata"]!["name"]}: {container!["state"]} {container["lastState"]}"] = true;
            }

            await CountEvictionsAsync($"{pod["status"]?["podIP"]}");
        }
    }

    async Task CountEvictionsAsync(string address)
    {
        try
        {
            await using var server = await RedisConnection.ConnectAsync(new RedisEndpoint(address, 6379));
            var info = await server.ExecuteAsync(ServerCommands.Info("server", "stats"));
            _evicted[info.RunId] = info.EvictedKeys;
        }
        catch (Exception error) when (error is RedisException or ArgumentException)
        {
            // Its pod starts or ends.
        }
    }
}
