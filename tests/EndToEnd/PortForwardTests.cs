using System.Net;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using StackExchange.Redis;

namespace Slotwise.EndToEnd;

/// <summary>
/// Stock clients through <c>slotwise port-forward</c>. Pods can be reached from here too, so the tests look at where the
/// clients went, and one runs in a network that has nothing but the API server.
/// </summary>
public sealed partial class PortForwardTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 30;

    const string OnlyTheApiServer = """
        api=$1 program=$2; shift 2
        ip route flush dev eth0 && ip route add "$api" dev eth0 || exit
        "$program" port-forward "$@" > /dev/null &
        for _ in $(seq 300); do redis-cli ping > /dev/null 2>&1 && break; sleep 0.2; done
        timeout 60 redis-cli -c
        kill $! && wait $!
        """;

    static readonly string Reads = string.Concat(Enumerable.Range(0, Keys).Select(key => $"GET key:{key}\n"));

    [Fact]
    public async Task Clients_follow_a_restart_and_a_new_shard()
    {
        var (ns, cluster) = await CreateAsync(isSecured: false, replicas: 1);
        var forward = Kubernetes.StartSlotwise("port-forward", cluster.Name, "-n", ns.Name, "--port", "0");
        var port = await FirstPortAsync(forward);
        await using var redis = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},abortConnect=false,configCheckSeconds=1,allowAdmin=true");
        await WriteAsync(redis);
        await AssertCliReadsAsync(port);
        var before = await PortOfAsync(forward, $"{cluster.Name}-0-0");

        await ns.KubectlAsync("delete", "pod", $"{cluster.Name}-0-0");
        await cluster.ChangeAsync("\"shards\": 4");
        await cluster.WaitUntilShapedAsync(4, 1, Patience);

        var uid = await ns.KubectlAsync("get", "pod", $"{cluster.Name}-0-0", "-o", "jsonpath={.metadata.uid}");
        Assert.Contains(uid, (await Command.RunAsync("redis-cli", ["-p", before, "INFO", "server"])).Output);
        await PortOfAsync(forward, $"{cluster.Name}-3-1");
        await AssertCliReadsAsync(port);
        await WriteAsync(redis);
        AssertAllLocal(redis);
        var check = await Command.RunAsync("redis-cli", ["--cluster", "check", $"127.0.0.1:{port}"]);
        Assert.True(check.ExitCode == 0 && check.Output.Contains($"{Keys} keys in 4 masters", StringComparison.Ordinal), check.ToString());
        Assert.All(await cluster.AddressesAsync(), address => Assert.DoesNotContain(address, check.Output, StringComparison.Ordinal));
        await forward.TerminateAsync();
    }

    [Fact]
    public async Task Clients_need_only_the_password_and_a_way_to_the_API_server_for_a_cluster_with_TLS()
    {
        var (ns, cluster) = await CreateAsync(isSecured: true, replicas: 0);
        var forward = Kubernetes.StartSlotwise("port-forward", cluster.Name, "-n", ns.Name, "--port", "0");
        var port = await FirstPortAsync(forward);
        await PortOfAsync(forward, $"{cluster.Name}-2-0");

        var asPrinted = await Command.RunAsync("sh", ["-c", $"{forward.Output[2]}\n{forward.Output[3]} SET key:0 x"]);
        Assert.Equal("OK", asPrinted.Output.Trim());
        Assert.StartsWith("NOAUTH", (await Command.RunAsync("redis-cli", ["-p", port, "GET", "key:0"])).Output, StringComparison.Ordinal);
        await using var redis = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},abortConnect=false,user={TestCluster.Application},password={cluster.Password}");
        await WriteAsync(redis);
        AssertAllLocal(redis);
        await forward.TerminateAsync();

        Assert.SkipUnless(
            (await Kubernetes.KubectlAsync("config", "current-context")).StartsWith("slotwise-", StringComparison.Ordinal),
            "only a cluster that build/cluster.sh started has a network for clients outside");
        AssertRead(await Command.RunAsync(
            Path.Combine(Repository.Root, "build/outside.sh"),
            ["sh", "-c", OnlyTheApiServer, "sh", Kubernetes.Configuration.Server.Host, KubernetesFixture.Program, cluster.Name, "-n", ns.Name],
            Reads,
            new Dictionary<string, string> { ["REDISCLI_AUTH"] = cluster.Password! }));
    }

    static async Task<string> FirstPortAsync(RunningProgram forward) => await PortAfterAsync(forward, "Forwarding ");

    static async Task<string> PortOfAsync(RunningProgram forward, string pod) => await PortAfterAsync(forward, $"Pod {pod} ");

    static async Task<string> PortAfterAsync(RunningProgram forward, string beginning)
    {
        IEnumerable<string> Lines() => forward.Output.Where(line => line.StartsWith(beginning, StringComparison.Ordinal));
        await EventuallyAsync($"port-forward says {beginning}", () => Task.FromResult(Lines().Any() || forward.HasEnded ? null : forward.Tail));
        Assert.True(Lines().Count() == 1, forward.Tail);
        return LocalPort().Match(Lines().Single()).Value;
    }

    // The library gives up on a command while it connects to a new server.
    static Task WriteAsync(ConnectionMultiplexer redis) => EventuallyAsync("StackExchange.Redis writes to every shard", async () =>
    {
        try
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => redis.GetDatabase().StringSetAsync($"key:{key}", $"value:{key}")));
            return null;
        }
        catch (Exception error) when (error is RedisException or TimeoutException)
        {
            return error.Message;
        }
    });

    static void AssertAllLocal(ConnectionMultiplexer redis) =>
        Assert.All(redis.GetEndPoints(), endpoint => Assert.Equal(IPAddress.Loopback, Assert.IsType<IPEndPoint>(endpoint).Address));

    static async Task AssertCliReadsAsync(string port) => AssertRead(await Command.RunAsync("redis-cli", ["-c", "-p", port], Reads));

    static void AssertRead(CommandResult result)
    {
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToLookup(line => line.StartsWith("-> Redirected", StringComparison.Ordinal));
        Assert.True(result.ExitCode == 0 && lines[false].SequenceEqual(Enumerable.Range(0, Keys).Select(key => $"value:{key}")), result.ToString());
        Assert.NotEmpty(lines[true]);
        Assert.All(lines[true], line => Assert.Matches(LocalPort(), line));
    }

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)\d+")]
    private static partial Regex LocalPort();

    async Task<(TestNamespace Namespace, TestCluster Cluster)> CreateAsync(bool isSecured, int replicas)
    {
        var ns = await CreateNamespaceAsync("forward", hasOperator: false);
        await ns.StartOperatorAsync();
        var cluster = ns.Cluster("orders") with { IsSecured = isSecured };
        await cluster.ApplyAsync(3, replicas);
        await cluster.WaitUntilReadyAsync();
        return (ns, cluster);
    }
}
