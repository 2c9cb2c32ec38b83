using Slotwise.Data.Rdb;
using Slotwise.Data.Tests.Following;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>
/// Listpack entries whose length the servers encode differently. The pinned Redis 8.8.0 and Valkey 9.1.0 use the short
/// form, and Redis 7.0 the long one.
/// </summary>
public sealed class BackLengthTests : IDisposable
{
    static readonly string[] LargeListpacks =
        ["--hash-max-listpack-value", "3000000", "--zset-max-listpack-value", "3000000", "--repl-backlog-size", "64mb"];

    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("redis 8.8", "redis 7.0")]
    [InlineData("redis 7.0", "redis 8.8")]
    [InlineData("redis 7.0", "valkey 9")]
    [InlineData("valkey 9", "redis 8.8")]
    public async Task Restored_values_can_be_read(string from, string to)
    {
        await using var source = await LocalCluster.StartAsync(from, 1, 0, LargeListpacks);
        await using var target = await LocalCluster.StartAsync(to, 1, 0, LargeListpacks);
        await FillAsync(source, "key");

        await _store.BackUpAsync(source);
        await _store.RestoreAsync(target);

        Assert.Equal(await Contents.DescribeAsync(source.Masters), await Contents.DescribeAsync(target.Masters));
    }

    [Theory]
    [InlineData("redis 7.0", "redis 8.8")]
    public async Task Followed_values_can_be_read_also_after_a_RESTORE_on_the_source(string from, string to)
    {
        await using var source = await LocalCluster.StartSingleAsync(from, 0, LargeListpacks);
        await using var standby = await Standby.MakeAsync(source.Endpoint, to, shards: 1);
        await FillAsync(source, "key");
        await standby.Start().CatchUpAsync();

        await source.RunAsync("RESTORE", "copy", 0, (await source.RunAsync("DUMP", "key:stream:16378")).AsMemory());

        await standby.AssertEqualsAsync(source);
        await standby.AssertComparesAsync();
    }

    [Fact]
    public async Task Masters_that_disagree_get_all_values_but_those()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0");
        var mixed = new RdbVersion(10) { BackLengthForm = BackLengthForm.Mixed };
        await source.RunAsync("XADD", "near", "1-1", "field", new byte[16_379]);
        await source.RunAsync("XADD", "exact", "1-1", "field", new byte[16_378]);
        var (near, exact) = (await source.RunAsync("DUMP", "near"), await source.RunAsync("DUMP", "exact"));

        Assert.Equal(near.Bytes[..^10].ToArray(), Copy(near));
        Assert.Contains("the same version", Assert.Throws<TransferException>(() => Copy(exact)).Message);

        byte[] Copy(RespValue dump)
        {
            var copy = new MemoryStream();
            RdbPayloads.Copy(new(new(new MemoryStream(dump.Bytes[1..].ToArray())), RdbType.Stream2), mixed, copy);
            return copy.ToArray();
        }
    }

    /// <summary>An entry has five bytes before its text.</summary>
    static async Task FillAsync(LocalCluster cluster, string prefix)
    {
        foreach (var length in (int[])[16_377, 16_378, 16_379, 2_097_146])
        {
            var (same, random) = (new string('x', length), new Random(length).GetHexString(length));
            await cluster.RunAsync("XADD", $"{prefix}:stream:{length}", "1-1", "a", same, "b", random, "c", "last");
            await cluster.RunAsync("HSET", $"{prefix}:hash:{length}", "a", random, "b", "last");
            await cluster.RunAsync("ZADD", $"{prefix}:zset:{length}", 1, same, 2, "last");
            await cluster.RunAsync("RPUSH", $"{prefix}:list:{length}", "first", same, "last");
        }
    }
}
