using Slotwise.Testing;

namespace Slotwise.Redis.Tests.Relays;

/// <summary>
/// For each version two masters and a replica of the first, started when they are first needed. Node N announces
/// 127.0.9.N and inside-N. The keys {b} are on the first master, and {a} on the second.
/// </summary>
public sealed class RelayedClusters : IAsyncDisposable
{
    public static readonly string[] Versions = ["redis 7.0", "redis 8.8", "valkey 9"];

    readonly Dictionary<string, RedisServer[]> _clusters = [];
    readonly List<RedisServer> _servers = [];

    /// <summary>Node N is outside-N:700N.</summary>
    internal static AddressTable Book(params int[] nodes)
    {
        var book = new AddressTable();
        foreach (var node in nodes)
        {
            book[$"127.0.9.{node}"] = book[$"inside-{node}"] = new RedisEndpoint($"outside-{node}", 7000 + node);
        }

        return book;
    }

    internal static bool NamesInside(string text) => text.Contains("127.0.9.", StringComparison.Ordinal) || text.Contains("inside-", StringComparison.Ordinal);

    internal async Task<RedisServer[]> OfAsync(string version) =>
        _clusters.TryGetValue(version, out var cluster) ? cluster : _clusters[version] = await FormAsync(version);

    internal async Task<RelayedClient> ConnectAsync(string version, int protocol = 2, int? seed = null)
    {
        var client = await RelayedClient.ConnectAsync((await OfAsync(version))[0], Book(1, 2, 3), seed);
        if (protocol == 3)
        {
            await client.AskAsync("HELLO 3");
        }

        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    internal static async Task<RespValue> AskAsync(RedisServer server, string line)
    {
        await using var direct = await server.ConnectAsync();
        return (await direct.ExecuteAsync([new RedisCommand([.. line.Split(' ').Select(word => (RedisArgument)word)])], TestContext.Current.CancellationToken))[0];
    }

    async Task<RedisServer[]> FormAsync(string version)
    {
        var program = ServerPrograms.Find(version.Split(' ')[0], version.Split(' ')[1]).Server;
        for (var node = 1; node <= 3; node++)
        {
            _servers.Add(await RedisServer.StartAsync(
                program, "--bind", "127.0.0.1", $"127.0.9.{node}", "--bind-source-addr", $"127.0.9.{node}", "--protected-mode", "no",
                "--cluster-announce-ip", $"127.0.9.{node}", "--cluster-announce-hostname", $"inside-{node}", "--enable-debug-command", "yes",
                "--cluster-allow-replica-migration", "no", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1"));
        }

        var servers = _servers[^3..].ToArray();
        for (var i = 0; i < 2; i++)
        {
            await AskAsync(servers[i], $"CLUSTER ADDSLOTSRANGE {i * 8192} {(i * 8192) + 8191}");
            await AskAsync(servers[i], $"CLUSTER SET-CONFIG-EPOCH {i + 1}");
            await AskAsync(servers[i + 1], $"CLUSTER SET-CONFIG-EPOCH {i + 2}");
            await AskAsync(servers[i + 1], $"CLUSTER MEET 127.0.9.1 {servers[0].Endpoint.Port}");
        }

        var master = await AskAsync(servers[0], "CLUSTER MYID");
        await FormedCluster.UntilAsync("the replica follows", async () => !(await AskAsync(servers[2], $"CLUSTER REPLICATE {master}")).IsError);
        await FormedCluster.UntilAsync("all serve and are listed", async () =>
            !(await AskAsync(servers[0], "SET {b}formed 1")).IsError && !(await AskAsync(servers[1], "GET a")).IsError
            && (await AskAsync(servers[0], "CLUSTER SLOTS")).ToString().Split("inside-").Length == 4);
        return servers;
    }
}
