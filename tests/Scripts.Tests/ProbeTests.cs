using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>What the kubelet is told of a server, with real ones.</summary>
public sealed class ProbeTests
{
    static readonly string[] Probes = ["readiness", "liveness"];

    /// <summary>So long that no probe here comes to its end.</summary>
    static readonly TimeSpan Stay = TimeSpan.FromMinutes(1);

    static string StaySeconds => Stay.TotalSeconds.ToString(CultureInfo.InvariantCulture);

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task Masters_and_replicas_in_sync_are_ready(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        foreach (var pod in cluster.Pods)
        {
            foreach (var probe in Probes)
            {
                Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, probe));
            }
        }
    }

    /// <summary>Who has no majority keeps its place in the Service and in the budget; who lost its master does not.</summary>
    [Fact]
    public async Task A_lost_majority_takes_no_master_out_of_the_service()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 3, replicas: 1);
        Assert.Equal((0, ""), await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "readiness"));
        await Task.WhenAll(cluster[1, 0].KillAsync(), cluster[1, 1].KillAsync(), cluster[2, 0].KillAsync(), cluster[2, 1].KillAsync());
        await Eventually.HoldsAsync("the majority is lost", async () => (await cluster[0, 0].AskAsync(ClusterCommands.Info)).IsOk ? "it is not" : null);
        Assert.Equal((0, ""), await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "readiness"));

        await cluster[0, 0].KillAsync();
        await Eventually.HoldsAsync("the replica is not ready", async () => (await cluster[0, 1].RunAsync(ConfigMaps.ProbeScript, "readiness")).Code == 1 ? null : "it is");
        Assert.Equal(0, (await cluster[0, 1].RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);
    }

    /// <summary>It could not take over without a wait, so its shard has nobody to spare, and the budget lets nobody evict the master.</summary>
    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task A_replica_that_is_far_behind_is_not_ready(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);

        // What comes from the master waits as well.
        await replica.AskAsync("CLIENT", "PAUSE", 60000, "WRITE");
        await using (var connection = await master.ConnectAsync())
        {
            await connection.ExecuteAsync(new RedisCommand("SET", "large", new string('v', 20_000_000)));
        }

        await Eventually.HoldsAsync("the replica is not ready", async () => (await replica.RunAsync(ConfigMaps.ProbeScript, "readiness")) is (1, var said) && said.Contains("bytes behind", StringComparison.Ordinal) ? null : "it is");
        Assert.Equal((0, ""), await master.RunAsync(ConfigMaps.ProbeScript, "readiness"));
        await replica.AskAsync("CLIENT", "UNPAUSE");
        await Eventually.HoldsAsync("the replica is ready", async () => (await replica.RunAsync(ConfigMaps.ProbeScript, "readiness")).Code == 0 ? null : "it is not");
    }

    /// <summary>It is known by the pings of the master, which come as often as that was told to send them.</summary>
    [Fact]
    public async Task A_replica_whose_master_misses_three_pings_is_not_ready()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 1, replicas: 1, ("repl-ping-replica-period", "1"));
        await cluster[0, 0].SignalAsync("STOP");

        // The silence begins with the last ping, not with the signal, so only the replica knows its length.
        var silence = Match.Empty;
        await Eventually.HoldsAsync("the replica is not ready", async () =>
        {
            var (code, said) = await cluster[0, 1].RunAsync(ConfigMaps.ProbeScript, "readiness");
            silence = Regex.Match(said, @"has been silent for (\d+) s");
            return code == 1 && silence.Success ? null : "it is";
        });
        Assert.InRange(int.Parse(silence.Groups[1].Value, CultureInfo.InvariantCulture), 4, 20);
    }

    /// <summary>As on a machine that is out of processors: a server that lives must not be killed for it.</summary>
    [Fact]
    public async Task A_server_on_a_host_that_takes_seconds_to_start_a_client_is_alive()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        cluster.Slow("redis-cli", seconds: 6);
        Assert.Equal((0, ""), await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "liveness", "10"));
    }

    /// <summary>Long before its time is over, and without being asked again and again.</summary>
    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task A_probe_that_stays_tells_at_once_what_is_new(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        Assert.Equal((0, ""), await AskAsync(replica));

        var broken = AskUntilAsync(replica, code: 1);
        await Task.Delay(TimeSpan.FromSeconds(3));
        var clock = Stopwatch.StartNew();
        await master.KillAsync();
        Assert.Contains("not ready: the link to the master is down", await broken, StringComparison.Ordinal);
        Assert.True(clock.Elapsed < Stay / 2, $"{clock.Elapsed}");

        var mended = AskUntilAsync(replica, code: 0);
        clock.Restart();
        await replica.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
        await mended;
        Assert.True(clock.Elapsed < Stay / 2, $"{clock.Elapsed}");
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_probe_that_stays_tells_of_a_replica_that_falls_behind(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        Assert.Equal((0, ""), await AskAsync(replica));
        var behind = AskUntilAsync(replica, code: 1);

        await replica.AskAsync("CLIENT", "PAUSE", 60000, "WRITE");
        await using (var connection = await master.ConnectAsync())
        {
            await connection.ExecuteAsync(new RedisCommand("SET", "large", new string('v', 20_000_000)));
        }

        Assert.Contains("bytes behind its master", await behind, StringComparison.Ordinal);
    }

    /// <summary>The next one is that of another kubelet, which knows nothing yet.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task After_a_probe_that_was_killed_the_next_one_answers_at_once(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        Assert.Equal((0, ""), await AskAsync(pod));
        while ((await pod.RunForAsync(TimeSpan.FromSeconds(3), ConfigMaps.ProbeScript, "readiness", StaySeconds)).Code == 0)
        {
        }

        var clock = Stopwatch.StartNew();
        Assert.Equal((0, ""), await AskAsync(pod));
        Assert.True(clock.Elapsed < Stay / 2, $"{clock.Elapsed}");
    }

    /// <summary>The server inherits what a probe leaves, and never asks what became of it.</summary>
    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task Probes_leave_no_process_behind(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 1, replicas: 0);

        // The first probe writes the volume's reserve under a timeout, of which BusyBox leaves one process.
        await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "liveness");
        var before = await cluster[0, 0].CountChildrenAsync();
        for (var time = 0; time < 3; time++)
        {
            await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "liveness");
            await cluster[0, 0].RunAsync(ConfigMaps.ProbeScript, "readiness");
        }

        Assert.Equal(before, await cluster[0, 0].CountChildrenAsync());
    }

    [Fact]
    public async Task A_server_that_hangs_for_less_time_than_its_liveness_probe_may_take_is_alive()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.SignalAsync("STOP");
        var alive = pod.RunAsync(ConfigMaps.ProbeScript, "liveness", StaySeconds);
        await Task.Delay(TimeSpan.FromSeconds(6));
        await pod.SignalAsync("CONT");
        Assert.Equal((0, ""), await alive);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_server_that_hangs_is_not_alive_and_one_that_runs_a_slow_script_is(string shell)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, "redis", "7.0", shards: 1, replicas: 0, ("busy-reply-threshold", "100"));
        var pod = cluster[0, 0];
        await pod.SignalAsync("STOP");
        var (code, said) = await pod.RunAsync(ConfigMaps.ProbeScript, "liveness");
        await pod.SignalAsync("CONT");
        Assert.Equal(1, code);
        Assert.StartsWith("no answer: ", said, StringComparison.Ordinal);

        await using var connection = await pod.ConnectAsync();
        await using var other = await pod.ConnectAsync();
        var script = connection.ExecuteAsync(new RedisCommand("EVAL", "while true do end", 0));
        await Eventually.HoldsAsync("the server is busy", async () =>
        {
            var answer = await other.ExecuteAsync([new RedisCommand("PING")]);
            return answer[0].IsError ? null : "it is not";
        });
        Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, "liveness"));
        await other.ExecuteAsync(new RedisCommand("SCRIPT", "KILL"));
        await Assert.ThrowsAsync<RedisServerException>(() => script);
    }

    [Fact]
    public async Task A_server_that_hangs_while_it_saves_is_alive()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        await pod.RunAsync(ConfigMaps.ProbeScript, "liveness");
        await pod.SignalAsync("STOP");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(pod.Data, "temp-1.rdb"), "a part of it");
            Assert.Equal(0, (await pod.RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);

            // nothing was added since
            Assert.Equal(1, (await pod.RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);
        }
        finally
        {
            await pod.SignalAsync("CONT");
        }
    }

    [Fact]
    public async Task A_server_that_loads_has_started_and_is_not_ready()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0, ("save", "3600 1"), ("enable-debug-command", "yes"), ("key-load-delay", "2000"), ("loading-process-events-interval-bytes", "1024"));
        var pod = cluster[0, 0];
        await pod.AskAsync("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
        await Eventually.HoldsAsync("it serves", async () => (await pod.AskAsync("DEBUG", "POPULATE", 5000)).IsError ? "not yet" : null);
        await pod.AskAsync("SAVE");
        await pod.KillAsync();
        await pod.StartAsync();
        await Eventually.HoldsAsync("it loads", async () => (await pod.AskAsync(ServerCommands.Info("persistence"))).IsLoading ? null : "it does not");
        Assert.Equal(0, (await pod.RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);
        Assert.Equal(0, (await pod.RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);
        Assert.Equal(1, (await pod.RunAsync(ConfigMaps.ProbeScript, "readiness")).Code);
    }

    static Task<(int Code, string Output)> AskAsync(ScriptedPod pod) => pod.RunAsync(ConfigMaps.ProbeScript, "readiness", StaySeconds);

    /// <summary>Asks as a kubelet does, again as soon as there is an answer; what was said with the wanted one.</summary>
    static async Task<string> AskUntilAsync(ScriptedPod pod, int code)
    {
        while (true)
        {
            var (answer, said) = await AskAsync(pod);
            if (answer == code)
            {
                return said;
            }
        }
    }
}
