using Slotwise.Bench.OnCluster;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Bench.Sizing;

/// <summary>The overheads from which docs/sizing.md calculates, on single servers in cluster mode.</summary>
static class SizingBenchmark
{
    const int Keys = 300_000;
    const int KeyBytes = 20;
    const int Connections = 5000;
    const int WritesDuringFork = 5000;

    static readonly TimeSpan Within = TimeSpan.FromMinutes(2);

    /// <summary>A server samples its resident memory ten times a second.</summary>
    static readonly TimeSpan Sampled = TimeSpan.FromMilliseconds(300);

    public static async Task RunAsync(CancellationToken token)
    {
        Report.Header();
        foreach (var (product, version) in new[] { ("redis", "7.0"), ("redis", "8.8"), ("valkey", "9") })
        {
            foreach (var valueBytes in new[] { 100, 1000 })
            {
                await using var server = await RedisServer.StartAsync(
                    ServerPrograms.Find(product, version).Server, "--rdbcompression", "no");
                await MeasureAsync($"{product} {version}, values of {valueBytes} B", server, valueBytes, token);
            }
        }
    }

    static async Task MeasureAsync(string name, RedisServer server, int valueBytes, CancellationToken token)
    {
        await using var link = await server.ConnectAsync();
        await link.ExecuteAsync(new RedisCommand("CLUSTER", "ADDSLOTSRANGE", 0, 16383), token);
        await Waiting.UntilAsync(
            "the slots are served",
            Within,
            async () => (await link.ExecuteAsync(ClusterCommands.Info, token)).IsOk,
            token);
        var (value, random, empty) = (new byte[valueBytes], new Random(1), await AskAsync());

        await WriteAsync(Enumerable.Range(0, Keys));
        var full = await AskAsync();
        var used = full.UsedMemory - empty.UsedMemory;
        Report.Alone($"{name}: memory of a key with a TTL", used / Keys, "B");
        Report.Alone($"{name}: resident memory", 100.0 * (full.ResidentMemory - empty.ResidentMemory) / used, "%");

        // The delay keeps the fork running until the writes are done.
        await link.ExecuteAsync([ServerCommands.ConfigSet("rdb-key-save-delay", "-10"), new("BGSAVE")], token);
        await WriteAsync(Enumerable.Range(0, WritesDuringFork).Select(_ => random.Next(Keys)));
        await Waiting.UntilAsync("the dump is complete", Within, async () => !(await AskAsync()).HasFork, token);
        var copied = (await AskAsync()).Number("rdb_last_cow_size");
        Report.Alone($"{name}: copied by a write during a fork", copied / WritesDuringFork, "B");
        Report.Alone($"{name}: a key in a dump", new FileInfo($"{server.Folder}/dump.rdb").Length / Keys, "B");

        var (before, pool) = (await AskAsync(), new List<RedisConnection>());
        while (pool.Count < Connections)
        {
            pool.Add(await server.ConnectAsync());
            await pool[^1].ExecuteAsync(new RedisCommand("GET", NameOf(pool.Count)), token);
        }

        var after = await AskAsync();
        Report.Alone($"{name}: memory of a connection", (after.UsedMemory - before.UsedMemory) / Connections, "B");
        await Task.WhenAll(pool.Select(client => client.DisposeAsync().AsTask()));

        async Task WriteAsync(IEnumerable<int> keys)
        {
            foreach (var some in keys.Chunk(1000))
            {
                var writes = Array.ConvertAll(some, key => new RedisCommand("SET", NameOf(key), value, "EX", 3600));
                _ = (await link.ExecuteAsync(writes, Within, token))[0].ThrowIfError();
            }
        }

        async Task<RedisInfo> AskAsync()
        {
            await Task.Delay(Sampled, token);
            return await link.ExecuteAsync(ServerCommands.Info("memory", "persistence"), token);
        }
    }

    static string NameOf(int key) => $"{key}".PadLeft(KeyBytes, 'k');
}
