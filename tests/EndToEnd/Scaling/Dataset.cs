using System.Globalization;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using StackExchange.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>Keys that nobody touches while a cluster changes its shape: afterwards every one is there, unchanged, and no other.</summary>
sealed class Dataset(TestCluster cluster, int keys, int valueSize = 100) : IAsyncDisposable
{
    ConnectionMultiplexer? _redis;

    public async Task WriteAsync()
    {
        var database = await ConnectAsync();
        foreach (var batch in Enumerable.Range(0, keys).Chunk(10_000_000 / valueSize))
        {
            await Task.WhenAll(batch.Select(index => database.StringSetAsync(Key(index), Value(index))));
        }
    }

    /// <summary>Asserts that every key is there, and that the masters hold nothing else.</summary>
    public async Task AssertThereAsync()
    {
        await DisposeAsync();
        var database = await ConnectAsync();

        // In batches: with TLS, some servers drop a client whose replies fill its socket (valkey #1135).
        var values = new List<RedisValue>();
        foreach (var batch in Enumerable.Range(0, keys).Chunk(300))
        {
            values.AddRange(await Task.WhenAll(batch.Select(index => database.StringGetAsync(Key(index)))));
        }

        var wrong = Enumerable.Range(0, keys).Where(index => values[index] != Value(index)).ToList();
        Assert.True(wrong.Count == 0, $"{wrong.Count} of {keys} keys are gone or changed, such as {Key(wrong.FirstOrDefault())}");
        if (await cluster.CountKeysAsync() is var count && count != keys)
        {
            var servers = (await cluster.AskAllAsync("KEYS", "*"))
                .Select(names => string.Concat(names.Trim().Split('\n').CountBy(name => name.Split(':')[0])));
            Assert.Fail($"the masters count {count} keys, not {keys}; each server has:\n{string.Join('\n', servers)}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_redis is { } redis)
        {
            _redis = null;
            await redis.CloseAsync();
            redis.Dispose();
        }
    }

    static string Key(int index) => string.Create(CultureInfo.InvariantCulture, $"dataset:{index}");

    string Value(int index) => string.Create(CultureInfo.InvariantCulture, $"value {index} ").PadRight(valueSize, '.');

    async Task<IDatabase> ConnectAsync()
    {
        var settings = await StackExchangeSettings.ForAsync(cluster);
        (settings.AbortOnConnectFail, settings.SyncTimeout) = (true, 30_000);
        _redis ??= await ConnectionMultiplexer.ConnectAsync(settings);
        return _redis.GetDatabase();
    }
}
