using System.Diagnostics;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>Tests the scripts' connections on servers that enforce <c>maxmemory-clients</c>.</summary>
public sealed class ClientEvictionTests
{
    /// <summary>The replies are OK, an error, and a value that is an empty line.</summary>
    const string Commands = """
        query_own 'CONFIG SET maxmemory-samples 5
        GET key
        CONFIG GET replica-announce-ip'
        """;

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task Queries_are_exempt_and_print_only_their_own_replies(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        const string Expected = @"\AOK\nNOPERM [^\n]*'get'[^\n]*\n\nreplica-announce-ip\n\n\z";

        Assert.Matches(@"flags=e .*cmd=client\|list", await cluster.RunShellAsync(pod, "query_own 'CLIENT LIST'"));
        Assert.Matches(Expected, await cluster.RunShellAsync(pod, Commands));

        // The gate lacks this permission.
        await pod.AskAsync("ACL", "SETUSER", Credentials.OperatorUser, "-client|no-evict");
        Assert.Matches(Expected, await cluster.RunShellAsync(pod, Commands));
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_hook_that_is_evicted_retries_and_hands_over(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await using var admin = await master.ConnectAsync();
        await admin.ExecuteAsync(new RedisCommand("CLIENT", "NO-EVICT", "on"));
        var pool = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => master.ConnectAsync()));
        try
        {
            // A new connection has larger buffers than these, so the server evicts it right after AUTH.
            await Task.Delay(TimeSpan.FromSeconds(4), TestContext.Current.CancellationToken);
            await admin.ExecuteAsync(new RedisCommand("CONFIG", "SET", "maxmemory-clients", "1gb"));
            await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
            var used = await ReadAsync(admin, "mem_clients_normal");
            await admin.ExecuteAsync(new RedisCommand("CONFIG", "SET", "maxmemory-clients", used - 10_000));
            var before = await ReadAsync(admin, "evicted_clients");

            var hook = master.HandOverAsync();
            await Eventually.HoldsAsync("the hook is evicted", async () =>
                await ReadAsync(admin, "evicted_clients") > before ? null : "it is not");
            await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
            Assert.False(hook.IsCompleted);
            await CloseAsync(pool[..100]);

            var (code, said) = await hook;
            Assert.Equal(0, code);
            Assert.EndsWith("has the slots\n", said, StringComparison.Ordinal);
            Assert.True(await replica.MyselfAsync() is { IsMaster: true, Slots.IsEmpty: false });
        }
        finally
        {
            await CloseAsync(pool);
        }
    }

    [Fact]
    public async Task A_hook_exits_at_once_if_no_server_listens()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 1, replicas: 1);
        await cluster[0, 0].AskAsync("CONFIG", "SET", "port", 6390);
        var took = Stopwatch.StartNew();

        Assert.Equal((0, "handover: the server does not answer\n"), await cluster[0, 0].HandOverAsync());
        Assert.InRange(took.Elapsed.TotalSeconds, 0, HandoverLimits.BusySeconds / 3);
    }

    static async Task<long> ReadAsync(RedisConnection connection, string field) =>
        (await connection.ExecuteAsync(ServerCommands.Info("everything"))).Number(field);

    static async Task CloseAsync(RedisConnection[] connections)
    {
        foreach (var connection in connections)
        {
            await connection.DisposeAsync();
        }
    }
}
