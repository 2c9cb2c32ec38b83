using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>What goes into a backup comes back, value by value.</summary>
public sealed class RoundTripTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("redis 7.0", 3, "redis 8.8", 5, false)]
    [InlineData("redis 8.8", 3, "valkey 9", 1, true)]
    [InlineData("valkey 9", 2, "redis 8.0", 3, true, Explicit = true)]
    [InlineData("redis 8.8", 1, "redis 7.0", 1, false)]
    [InlineData("valkey 8.1", 1, "valkey 9", 1, false, Explicit = true)]
    public async Task Every_type_comes_back_in_another_shape(string from, int shards, string to, int into, bool hasTtls)
    {
        await using var source = await LocalCluster.StartAsync(from, shards, 0, "--maxmemory-policy", "allkeys-lfu");
        await using var target = await LocalCluster.StartAsync(to, into);
        for (var seed = 1; seed <= 4; seed++)
        {
            _store.Key = seed > 1 ? null : new EncryptionKey("secret"u8);
            await Task.WhenAll(source.FlushAsync(), target.FlushAsync());
            await Contents.FillAsync(source, (100 * shards) + (10 * into) + seed, hasTtls);

            var backup = await _store.BackUpAsync(source);
            var result = await _store.RestoreAsync(target);

            Assert.Equal((90, Verification.Records, 90), (backup.Keys, backup.Verified, result!.Written));
            Assert.Equal(await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(target.Masters));
            foreach (var master in target.Masters)
            {
                Assert.Equal("42", (await master.ExecuteAsync(new RedisCommand("FCALL", "answer", 0))).AsText());
                Assert.Equal(1, await master.ExecuteAsync(ServerCommands.FunctionLibraryCount));
            }
        }
    }

    [Theory]
    [InlineData("redis 8.8", "valkey 9")]
    [InlineData("valkey 9", "redis 8.8")]
    [InlineData("valkey 9", "valkey 9")]
    [InlineData("redis 8.0", "redis 8.0", Explicit = true)]
    public async Task Expired_keys_and_fields_stay_away(string from, string to)
    {
        await using var source = await LocalCluster.StartAsync(from, 1, 0, "--repl-diskless-sync", "no");
        await using var target = await LocalCluster.StartAsync(to);
        await source.RunOnAsync(0, "DEBUG", "SET-ACTIVE-EXPIRE", 0);
        await source.RunAsync("SET", "gone", 1, "PX", 50);
        await source.RunAsync("HSET", "half", "stays", 1);
        foreach (var key in new[] { "half", "all" })
        {
            await source.RunAsync("HSET", key, "goes", 1);
            await source.RunAsync("HPEXPIRE", key, 50, "FIELDS", 1, "goes");
        }

        await Task.Delay(100);
        await _store.BackUpAsync(source);

        Assert.Equal(1, (await _store.RestoreAsync(target))!.Expired);
        await LocalCluster.UntilAsync(async () => await target.CountAsync() == 1);
        Assert.Equal("stays", Assert.Single((await target.RunAsync("HKEYS", "half")).Items.ToArray()).AsText());
    }

    [Fact]
    public async Task Large_values_come_back_without_a_large_command()
    {
        await using var source = await LocalCluster.StartAsync("redis 8.8");
        await using var target = await LocalCluster.StartAsync("valkey 9", 1, 1);
        var random = new Random(1);
        await source.RunAsync("SET", "packed", random.GetItems("aaaaab"u8, 9 << 20), "PXAT", Contents.Future);
        await source.RunAsync("SET", "plain", random.GetHexString(5 << 20));
        await source.RunAsync("XADD", "stream", "1-1", "field", random.GetHexString(2 << 20));
        for (var number = 0; number < 300; number++)
        {
            // Around 16,383 bytes, the length at the end of a listpack's entry grows.
            var item = random.GetHexString(16_200 + number);
            await source.RunOnAsync(0, "CONFIG", "SET", "list-max-listpack-size", -5);
            await source.RunAsync("RPUSH", "list", item, -number * 9999L, "");
            await source.RunAsync("SADD", "set", item);
            await source.RunAsync("HSET", "hash", number, item);
            await source.RunAsync("ZADD", "zset", number == 0 ? "-inf" : $"{random.NextDouble()}", item);
        }

        await _store.BackUpAsync(source);
        await _store.RestoreAsync(target);

        Assert.Equal(await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(target.Masters));
        Assert.Contains("cmdstat_restore:calls=1,", (await target.RunOnAsync(0, "INFO", "commandstats")).AsText());
    }

    [Fact]
    public async Task Values_of_modules_and_arrays_need_servers_that_have_them()
    {
        await using var source = await LocalCluster.StartAsync("redis 8.8");
        await using var same = await LocalCluster.StartAsync("redis 8.8");
        await using var other = await LocalCluster.StartAsync("valkey 9");
        await source.FillAsync(100);
        await source.RunAsync("VADD", "vectors", "VALUES", 2, 1, 2, "first");
        await _store.BackUpAsync(source);
        await TestStore.FailsAsync(Failure.UnsupportedData, "module type vectorset", _store.RestoreAsync(other));

        await source.RunAsync("ARSET", "array", 5, 7, "1.5", "text", new string('x', 100));
        await _store.BackUpAsync(source);
        await TestStore.FailsAsync(Failure.UnsupportedData, "arrays", _store.RestoreAsync(other));
        await _store.RestoreAsync(same);

        Assert.Equal(0, await other.CountAsync());
        Assert.Equal(await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(same.Masters));
    }

    [Fact]
    public async Task An_older_server_gets_a_stream_without_its_producers_and_none_with_released_entries()
    {
        await using var source = await LocalCluster.StartAsync("redis 8.8");
        await using var target = await LocalCluster.StartAsync("valkey 9");
        var id = (await source.RunAsync("XADD", "stream", "IDMP", "producer", "first", "*", "field", 1)).AsText()!;
        await source.RunOnAsync(0, "XGROUP", "CREATE", "stream", "workers", 0);
        await source.RunOnAsync(0, "XREADGROUP", "GROUP", "workers", "one", "STREAMS", "stream", ">");
        await _store.BackUpAsync(source);
        await _store.RestoreAsync(target);
        Assert.Equal(await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(target.Masters));

        await source.RunAsync("XNACK", "stream", "workers", "FAIL", "IDS", 1, id);
        await _store.BackUpAsync(source);
        await target.FlushAsync();

        await TestStore.FailsAsync(Failure.UnsupportedData, "XNACK", _store.RestoreAsync(target));
    }

    /// <summary>Never write these files anew: every later release must restore them.</summary>
    [Fact]
    public async Task A_backup_of_format_1_comes_back()
    {
        await using var target = await LocalCluster.StartAsync("redis 7.0");
        var folder = Path.Combine(AppContext.BaseDirectory, "Format1");
        (_store.Store, _store.Key) = (new StoreAddress(folder).Open(), new EncryptionKey("format 1\n"u8));

        await _store.RestoreAsync(target);

        Assert.Equal(
            File.ReadLines(Path.Combine(folder, "contents.txt")), await Contents.DescribeAsync(target.Masters));
    }
}
