using System.Globalization;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Clients;

/// <summary>The code of docs/clients with the recommended ACL rules. <c>make suite NAME=clients</c> runs it.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Clients")]
public sealed class RecipeTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Unlike once.lua, it shows when it has run twice.</summary>
    const string Script = "#!lua\nredis.call('TIME')\nreturn tostring(redis.call('INCR', KEYS[1]))";

    static readonly TimeSpan Soon = TimeSpan.FromSeconds(90);

    static readonly string[] Writes = ["incr", "transaction", "script"];

    static readonly string[] Allowed =
    [
        "MULTI", "WATCH cart:7", "TIME", "PUBLISH cart:7 x", "SUBSCRIBE cart:7", "DEL cart:7", "EXPIRE cart:7 1",
        "EXISTS cart:7", "TYPE cart:7", "TTL cart:7", "PTTL cart:7", "HSCAN cart:7 0",
    ];

    static readonly string[] Forbidden =
    [
        "FLUSHALL", "FLUSHDB", "KEYS *", "CONFIG GET save", "CONFIG SET hz 1", "SCRIPT FLUSH", "SCRIPT KILL",
        "FUNCTION FLUSH", "FUNCTION DELETE x", "CLIENT KILL ID 1", "CLIENT PAUSE 1", "CLUSTER FAILOVER",
        "CLUSTER RESET", "CLUSTER DELSLOTS 1", "GET other", "PUBLISH other x",

        // These reveal the names of other users' keys or channels.
        "SCAN 0", "RANDOMKEY", "CLUSTERSCAN 0", "CLUSTER GETKEYSINSLOT 1 1", "CLIENT TRACKING on BCAST", "MONITOR",
        "SLOWLOG GET", "ACL LOG", "PUBSUB CHANNELS", "PUBSUB SHARDCHANNELS", "PSUBSCRIBE *",
    ];

    [Fact(Explicit = true)]
    public async Task Every_write_counts_once_while_a_fenced_master_loses_its_replica()
    {
        var ns = await CreateNamespaceAsync("recipes");
        var shop = new ClientCluster(ns);
        var cluster = shop.Cluster;
        await shop.CreateFastAsync();
        await Eventually.SeenAsync("every server has the rules", Soon, () => FindWrongRightAsync(cluster));
        var pods = (await cluster.GetAsync())["status"]!["shards"]![0]!;
        var master = await ns.KubectlAsync("get", "pod", $"{pods["master"]}", "-o", "jsonpath={.status.podIP}");
        var shard = new FencedShard(cluster, master.Trim(), $"{pods["replicas"]![0]}");
        var counters = ClientLibrary.All.Where(library => !library.IsMissing)
            .Select(library => new Counter(library, cluster))
            .ToList();
        try
        {
            await Task.WhenAll(counters.Select(counter => counter.BeginAsync()));
            await CountThroughCrashAsync(shard, counters);

            // The operator lifts the fence too soon for every library to meet it with every kind of write.
            await ns.KubectlAsync("scale", "deployment/slotwise", "--replicas=0");
            await Eventually.SeenAsync("the operator is gone", Soon, async () =>
                (await ns.KubectlAsync("get", "pods", "-o", "name")).Split('\n')
                    .FirstOrDefault(pod => pod.StartsWith("pod/slotwise-", StringComparison.Ordinal)));
            foreach (var write in Writes)
            {
                await CountAtClosedFenceAsync(shard, counters, write);
            }

            foreach (var counter in counters)
            {
                await counter.HearAsync("after");
                var stored = (await cluster.AskAsync(shard.Master, "GET", counter.Key)).Trim();
                Assert.True(stored == $"{counter.Count}", $"{counter.Key} is {stored} after {counter.Count} writes");
            }
        }
        finally
        {
            counters.ForEach(counter => counter.Dispose());
        }

        Assert.SkipWhen(
            counters.Count < ClientLibrary.All.Count,
            "the others have passed, but build/clients.sh could not get Jedis");
    }

    static async Task<string?> FindWrongRightAsync(TestCluster cluster)
    {
        foreach (var command in Forbidden.Concat(Allowed))
        {
            // Only Valkey has CLUSTERSCAN, and ACL DRYRUN fails for an unknown command.
            if (command == "CLUSTERSCAN 0" && !cluster.Image.Contains("valkey:9", StringComparison.Ordinal))
            {
                continue;
            }

            var answers = await cluster.AskAllAsync(["ACL", "DRYRUN", TestCluster.Application, .. command.Split(' ')]);
            if (answers.FirstOrDefault(answer => (answer.Trim() == "OK") != Allowed.Contains(command)) is { } wrong)
            {
                return $"{command}: {wrong}";
            }
        }

        return null;
    }

    static async Task CountThroughCrashAsync(FencedShard shard, List<Counter> counters)
    {
        await shard.WaitForGoodReplicasAsync(1);
        var before = await shard.RefusalsAsync();
        var crash = shard.CrashReplicaAsync();
        await Task.WhenAll(counters.Select(async counter =>
        {
            while (!crash.IsCompleted)
            {
                await counter.CountAsync(Writes[counter.Count % Writes.Length]);
                await Task.Delay(10);
            }
        }));
        await crash;
        Assert.True(await shard.RefusalsAsync() > before, "the master refused no write when its replica crashed");
    }

    static async Task CountAtClosedFenceAsync(FencedShard shard, List<Counter> counters, string write)
    {
        List<Task> counting;
        await shard.WaitForGoodReplicasAsync(1);
        await shard.SignalReplicaAsync("pause");
        try
        {
            await shard.WaitForGoodReplicasAsync(0);
            var enough = await shard.RefusalsAsync() + (10 * counters.Count);
            counting = counters.ConvertAll(counter => counter.CountAsync(write));
            await Eventually.SeenAsync($"the master refuses each {write} several times", Soon, async () =>
            {
                if (counting.Find(task => task.IsCompleted) is { } early)
                {
                    await early;
                    Assert.Fail($"a master without a replica has acknowledged: {write}");
                }

                return await shard.RefusalsAsync() < enough ? "too few refusals" : null;
            });
        }
        finally
        {
            await shard.SignalReplicaAsync("resume");
        }

        await Task.WhenAll(counting);
    }

    /// <param name="master">Its address.</param>
    /// <param name="replica">Its pod.</param>
    sealed class FencedShard(TestCluster cluster, string master, string replica)
    {
        public string Master => master;

        public async Task SignalReplicaAsync(string verb) =>
            await cluster.Kubernetes.LocalkubeAsync(verb, replica, "-n", cluster.Namespace);

        public async Task CrashReplicaAsync()
        {
            var processes = await cluster.ProcessesAsync();
            await SignalReplicaAsync("kill");
            await Eventually.SeenAsync("the replica has restarted", Soon, async () =>
                await cluster.ProcessesAsync() == processes ? "the same containers" : null);
            await cluster.WaitUntilReadyAsync();
            await WaitForGoodReplicasAsync(1);
        }

        /// <summary>A master counts its good replicas only while it is fenced.</summary>
        public Task WaitForGoodReplicasAsync(int count) =>
            Eventually.SeenAsync($"the master is fenced and has {count} good replicas", Soon, async () =>
            {
                var info = await cluster.AskAsync(master, "INFO", "replication");
                return info.Contains($"min_slaves_good_slaves:{count}", StringComparison.Ordinal) ? null : info;
            });

        public async Task<int> RefusalsAsync() => (await cluster.AskAsync(master, "INFO", "errorstats")).Split('\n')
            .Where(line => line.StartsWith("errorstat_NOREPLICAS:", StringComparison.Ordinal))
            .Sum(line => int.Parse(line.Split('=')[1], CultureInfo.InvariantCulture));
    }

    /// <summary>An application whose every write adds one to its key. Its channel has the same name.</summary>
    sealed class Counter(ClientLibrary library, TestCluster cluster) : IDisposable
    {
        readonly Application _application = new(library, Binding.Create(cluster, library.User), script: Script);

        volatile string? _heard;

        public string Key { get; } = $"cart:{library.Name}";

        public int Count { get; private set; }

        public async Task BeginAsync()
        {
            foreach (var write in Writes)
            {
                await CountAsync(write);
            }

            _application.Received += (_, message) => _heard = message;
            await AskAsync($"subscribe {Key}");
            await HearAsync("before");
        }

        public async Task CountAsync(string write)
        {
            var answer = await AskAsync(write == "script" ? $"script {Key} {Key}" : $"{write} {Key}");
            Count++;
            Assert.True(answer == $"{Count}", $"{write} {Key}: '{answer}' instead of {Count}");
        }

        public Task HearAsync(string message) => Eventually.SeenAsync($"{Key} delivers '{message}'", Soon, async () =>
        {
            await AskAsync($"publish {Key} {message}");
            return _heard == message ? null : "silence";
        });

        public void Dispose() => _application.Dispose();

        async Task<string?> AskAsync(string request)
        {
            var (result, error) = await _application.AskAsync(request);
            Assert.True(error is null, $"{request}: {error}");
            return result;
        }
    }
}
