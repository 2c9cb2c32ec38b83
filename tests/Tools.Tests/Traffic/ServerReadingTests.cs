using System.Text.Json;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Tools.Keys;
using Slotwise.Tools.Live;
using Slotwise.Tools.Top;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Tests.Traffic;

/// <summary>What top and keys make of real servers. tests/EndToEnd/Slow has the commands.</summary>
[Trait("Needs", "Linux")]
public sealed class ServerReadingTests : IAsyncDisposable
{
    readonly ServerSessions _sessions = new(login: null, TimeSpan.FromSeconds(30));
    readonly DataGaps _gaps = new();

    public ValueTask DisposeAsync() => _sessions.DisposeAsync();

    [Fact]
    public async Task The_slow_log_shows_keys_escaped_and_no_value()
    {
        await using var server = await StartAsync("--slowlog-log-slower-than", "0");
        await using var client = await server.ConnectAsync();
        await client.ExecuteAsync(
        [
            new("SET", "red\e[31m", "SECRET"), new("ECHO", "SECRET"), new("PUBLISH", "SECRET", "SECRET"),
            new("EVAL", "return 'SECRET'", 0, "SECRET"), new("EVAL", "return 'SECRET'", 1, "scripted", "SECRET"),
            new("XREAD", "COUNT", 1, "STREAMS", "events", 0), new("OBJECT", "ENCODING", "inner"),
            new("SET", new string('k', 300), "SECRET"),
        ]);

        var report = await LookAsync(Ask(server, 0));

        string[] keys = ["events", "inner", $"{new string('k', 128)}...", @"red\x1b[31m", "scripted"];
        Assert.Equal(keys, report.SlowLog.Select(calls => calls.Key).OfType<string>().Order());
        Assert.DoesNotContain("SECRET", JsonSerializer.Serialize(report, TopJson.Default.TopReport).ToUpperInvariant());
    }

    [Fact]
    public async Task Servers_that_are_down_or_refuse_leave_named_gaps()
    {
        await using var servers = await ServerGroup.StartAsync(3, "--cluster-enabled", "no");
        await servers[0].KillAsync();
        await Ask(servers[1], 1)
            .QueryAsync(new RedisCommand("ACL", "SETUSER", "default", "-slowlog", "-scan"), default);
        await Ask(servers[2], 2).QueryAsync(new RedisCommand("SET", "a", "b"), default);
        ServerClient[] all = [.. servers.Select(Ask)];

        var report = await LookAsync(all);
        var survey = new KeySurvey(_gaps);
        await survey.RunAsync(all, default);

        Assert.Equal([1, 2], report.Shards.Select(shard => shard.Shard));
        Assert.Contains("pod-0: no figures, as the server is down", report.Gaps);
        Assert.Contains("pod-1: no slow log, as the ACL of user default forbids that", report.Gaps);
        Assert.Contains("pod-1: no sizes of keys, as the ACL of user default forbids that", _gaps.Lines);
        Assert.True(KeysReport.OfServers("orders", survey, _gaps.Lines) is { Exact: false, Total.Keys: 1 });
    }

    [Fact]
    public async Task A_server_that_counts_accesses_names_its_hot_key()
    {
        await using var server = await StartAsync("--maxmemory-policy", "allkeys-lfu");
        var asked = Ask(server, 0);
        await asked.QueryAsync(
            [new("INCR", "cold"), .. Enumerable.Repeat(new RedisCommand("INCR", "hot"), 50_000)], default);
        var info = await asked.QueryAsync(ServerCommands.Info(), default);

        var found = await new HotKeySearch(asked).FindAsync(info, TimeSpan.Zero, _gaps, default);

        Assert.Equal("hot", Assert.Single(found!).Key);
    }

    [Fact]
    public async Task A_sample_says_that_it_is_one_and_comes_near_the_whole_count()
    {
        await using var server = await StartAsync("--enable-debug-command", "yes");
        var asked = Ask(server, 0);
        await asked.QueryAsync(
            [new("DEBUG", "POPULATE", 30_000, "cart", 300), new("DEBUG", "POPULATE", 30_000, "seen", 10)], default);
        var (whole, sample) = (new KeySurvey(_gaps), new KeySurvey(_gaps) { Budget = TimeSpan.FromMilliseconds(1) });

        await Task.WhenAll(whole.RunAsync([asked], default), sample.RunAsync([asked], default));

        var (exact, estimate) = (KeysReport.OfServers("a", whole, []), KeysReport.OfServers("a", sample, []));
        Assert.True(exact is { Exact: true, Prefixes: [{ Prefix: "cart:", Keys: 30_000, WithoutTtl: 1 }, _] });
        Assert.True(estimate is { Exact: false, Total.Keys: 60_000 });
        Assert.Equal(exact.Prefixes[0].Bytes, estimate.Prefixes[0].Bytes, 2.0 * estimate.Prefixes[0].MarginBytes);
        Assert.Contains("MARGIN", estimate.Write(80));
    }

    static Task<RedisServer> StartAsync(string directive, string value) =>
        RedisServer.StartAsync("--cluster-enabled", "no", directive, value);

    ServerClient Ask(RedisServer server, int shard) =>
        new($"pod-{shard}", shard, IsMaster: true, server.Endpoint, _sessions);

    async Task<TopReport> LookAsync(params ServerClient[] servers)
    {
        await using var kubernetes = await ApiServer.StartAsync();
        using var api = new LiveApi(KubernetesConfiguration.Load(kubernetes.Kubeconfig, null, TimeProvider.System));
        var traffic = await new TrafficWatch(api, "shop").PollAsync(servers, monitor: null, _gaps, default);
        return TopReport.Of("shop/orders", traffic, _gaps.Lines);
    }
}
