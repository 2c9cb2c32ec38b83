using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>Which of a shard's servers start with what is on their volumes, and which give way to one that has more (law 5).</summary>
public sealed class DiskGateTests
{
    static readonly (string, string)[] Aof = [("appendonly", "yes")];

    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_master_that_writes_everything_at_once_starts_at_once(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1, [.. Aof, ("appendfsync", "always")]);
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);

        await master.KillAsync();
        await master.StartAsync();

        await cluster.SettledAsync();
        Assert.True((await master.MyselfAsync()).IsMaster);
        Assert.Equal(("redis.conf", keys), (await master.StartedAsync(), await master.KeysAsync()));
    }

    /// <summary>Others ban a node that they forgot for a minute, and tell each other of the ban.</summary>
    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_replica_that_the_others_forgot_comes_back_as_another_node(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1, Aof);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 1000);
        var before = (await replica.MyselfAsync()).Id;
        await replica.KillAsync();
        foreach (var other in cluster.Pods.Where(pod => pod != replica))
        {
            await other.AskAsync("CLUSTER", "FORGET", before.ToString());
        }

        await replica.StartAsync();
        await cluster.JoinAsync(replica, master);

        await cluster.SettledAsync();
        await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
        await cluster.SettledAsync();
        Assert.NotEqual(before, (await replica.MyselfAsync()).Id);
        Assert.Equal(keys, await replica.KeysAsync());
    }

    /// <summary>Writes that had not reached the file had reached the replica.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_master_that_writes_every_second_gives_way_to_the_replica_that_lived_on(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1, Aof);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 1000);

        await master.KillAsync();
        await master.StartAsync();

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
    }

    /// <summary>When its connection broke says nothing of what had come over it; what the master told on the bus does.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task It_does_not_give_way_to_a_replica_that_lacks_what_it_told_of(string shell, string product, string version)
    {
        // The servers must not elect the replica by themselves while a busy machine starts the master.
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 3, replicas: 1, [.. Aof, ("cluster-node-timeout", "10000")]);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var (ours, theirs) = ((await master.MyselfAsync()).Id, (await replica.MyselfAsync()).Id);
        await cluster.WriteAsync(master, 10);
        await replica.AskAsync(ServerCommands.ConfigSet("masteruser", "nobody"));
        await master.AskAsync("CLIENT", "KILL", "TYPE", "replica");
        var keys = await cluster.WriteAsync(master, 1000, copies: 0);
        await Eventually.HoldsAsync("the replica hears of the writes", async () => await replica.AskAsync(ClusterCommands.Offsets) is var told && told[ours] > told[theirs] ? null : "not yet");

        await master.KillAsync();
        await master.StartAsync();
        await Eventually.HoldsAsync("the master is back", async () => await master.StartedAsync() == "redis.conf" ? null : "by decision of the gate");
        await replica.AskAsync(ServerCommands.ConfigSet("masteruser", "slotwise-replication"));

        await cluster.SettledAsync();
        Assert.True((await master.MyselfAsync()).IsMaster);
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task It_starts_with_its_file_when_nobody_promotes_that_replica(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 1, Aof);
        var master = cluster[0, 0];
        await cluster.WriteAsync(master, 1000);
        await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);

        await master.KillAsync();
        await master.StartAsync();

        await cluster.SettledAsync();
        Assert.Contains("for at most 8 s", master.ReadLog(), StringComparison.Ordinal);
        Assert.True((await master.MyselfAsync()).IsMaster);
        Assert.Equal(("redis.conf", 1000), (await master.StartedAsync(), await master.KeysAsync()));
    }

    /// <summary>Of a pod that was deleted by force nobody else can tell; without a majority the operator promotes nobody before it knows.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task It_tells_that_the_server_of_the_pod_before_it_has_ended(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 1, Aof);
        var master = cluster[0, 0];
        await cluster.WriteAsync(master, 10);
        var first = master.Uid;

        await master.KillAsync();
        master.Replace();
        await master.StartAsync();

        await Eventually.HoldsAsync("the gate tells it", async () => await master.AskGateAsync("outlived") is var told && told == first ? null : $"it says {told}");
    }

    /// <summary>Where there is no other master nobody else knows that it took over, and what is written here meanwhile would be lost.</summary>
    [Theory]
    [InlineData("dash", "everysec")]
    [InlineData("busybox", "everysec")]
    [InlineData("dash", "always")]
    public async Task It_waits_for_a_replica_that_took_over_and_does_not_answer(string shell, string appendfsync)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 1, [.. Aof, ("appendfsync", appendfsync)]);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 1000);
        await master.KillAsync();
        await replica.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
        await Eventually.HoldsAsync("the replica is the master", async () => (await replica.MyselfAsync()).IsMaster ? null : "not yet");
        await replica.SignalAsync("STOP");

        await master.StartAsync();
        await Eventually.HoldsAsync("it says what it waits for", async () =>
            (await master.AskGateAsync())?.Contains("no other master can tell: orders-0-1;", StringComparison.Ordinal) == true ? null : master.ReadLog());
        await replica.SignalAsync("CONT");

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.True((await replica.MyselfAsync()).IsMaster);
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
    }

    [Fact]
    public async Task Servers_with_files_that_were_stopped_together_do_not_wait_for_each_other()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, [.. Aof, ("cluster-node-timeout", "15000")]);
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);
        await Task.WhenAll(cluster.Pods.Select(pod => pod.SignalAsync("TERM")));
        await Task.WhenAll(cluster.Pods.Select(pod => pod.EndedAsync()));
        await Task.WhenAll(cluster.Pods.Select(pod => pod.KillAsync()));

        await Task.WhenAll(cluster.Pods.Select(pod => pod.StartAsync()));

        await cluster.SettledAsync();
        Assert.DoesNotContain("waiting until it is the master", master.ReadLog(), StringComparison.Ordinal);
        Assert.Equal((keys, keys), (await master.KeysAsync(), await cluster[0, 1].KeysAsync()));
    }

    /// <summary>It was killed in the middle of a move: whoever got the first slots is not whoever has all of them.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_master_keeps_the_slots_that_it_did_not_get_to_give_away(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 2, replicas: 0, Aof);
        var (master, taker) = (cluster[0, 0], cluster[1, 0]);
        var (ours, theirs) = ((await master.MyselfAsync()).Id, (await taker.MyselfAsync()).Id);
        await master.AskAsync("SET", $"{{{Enumerable.Range(0, int.MaxValue).First(number => SlotHash.Of($"{number}") is > 100 and < 8000)}}}", "v");

        await master.KillAsync();
        await taker.AskAsync("CLUSTER", "SETSLOT", "0", "IMPORTING", $"{ours}");
        await taker.AskAsync("CLUSTER", "SETSLOT", "0", "NODE", $"{theirs}");
        await master.StartAsync();

        await cluster.SettledAsync();
        await Eventually.HoldsAsync("it heard of the slot", async () => (await master.MyselfAsync()).Slots.Contains(0) ? "not yet" : null);
        Assert.Equal(("redis.conf", 1, 8191), (await master.StartedAsync(), await master.KeysAsync(), (await master.MyselfAsync()).Slots.Count));
    }

    /// <summary>The file is from before the server lived in memory alone, so the replica has more.</summary>
    [Fact]
    public async Task One_of_an_earlier_life_does_not_count()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, Aof);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 10);
        await master.AskAsync(ServerCommands.ConfigSet("appendonly", "no"));
        cluster.Configure(master, "appendonly", "no");
        await master.KillAsync();
        await master.StartAsync();
        await master.ReplacedAsync();
        await cluster.SettledAsync();

        // until the replica has forgotten the votes of its election, with which it would make itself master under an old epoch
        await Task.Delay(TimeSpan.FromSeconds(9), TestContext.Current.CancellationToken);
        await master.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
        await cluster.SettledAsync();
        var keys = await cluster.WriteAsync(master, 1000);

        cluster.Configure(master, "appendonly", "yes");
        await master.KillAsync();
        await master.StartAsync();

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
    }

    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task Servers_that_were_stopped_together_come_back_from_their_dumps(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1, ("save", "3600 1"));
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);

        foreach (var pod in cluster.Pods)
        {
            await pod.SignalAsync("TERM");
        }

        foreach (var pod in cluster.Pods)
        {
            await pod.EndedAsync();
            await pod.KillAsync();
            await pod.StartAsync();
        }

        await cluster.SettledAsync();
        Assert.Equal("redis-restored.conf", await master.StartedAsync());
        Assert.Equal((keys, keys), (await master.KeysAsync(), await cluster[0, 1].KeysAsync()));
    }

    [Fact]
    public async Task A_dump_does_not_count_against_a_replica_that_lived_on()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1, ("save", "3600 1"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 10);
        await master.AskAsync("SAVE");
        var keys = await cluster.WriteAsync(master, 1000);

        await master.KillAsync();
        await master.StartAsync();

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
    }

    /// <summary>The replica that was stopped as it should be has more than the dump of a master that was killed.</summary>
    [Fact]
    public async Task Of_two_dumps_the_older_one_waits()
    {
        (string, string)[] config =
            [("save", "3600 1"), ("key-load-delay", "2000"), ("loading-process-events-interval-bytes", "1024")];
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", 1, 1, config);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 10);
        await master.AskAsync("SAVE");
        var keys = await cluster.WriteAsync(master, 20_000);
        await replica.SignalAsync("TERM");
        await replica.EndedAsync();
        await replica.KillAsync();
        await master.KillAsync();

        await master.StartAsync();
        await SaysAsync("orders-0-1 does not answer");
        await replica.StartAsync();

        await SaysAsync("orders-0-1 is loading");
        await replica.AskAsync("CONFIG", "SET", "key-load-delay", "0");
        await SaysAsync("orders-0-1 still has them");
        Assert.Equal(keys, await replica.KeysAsync());

        Task SaysAsync(string words) => Eventually.HoldsAsync($"the gate says that {words}", async () =>
            (await master.AskGateAsync())?.Contains(words, StringComparison.Ordinal) == true ? null : master.ReadLog());
    }
}
