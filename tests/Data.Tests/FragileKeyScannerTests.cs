using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Data.Tests;

public sealed class FragileKeyScannerTests
{
    [Theory]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task Only_streams_whose_pending_messages_are_gone_need_a_move_key_by_key(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server);
        await cluster.FillAsync(10_000);
        foreach (var key in (string[])["whole", "deleted", "trimmed", "emptied", "acknowledged"])
        {
            await cluster.RunAsync("EVAL", "for i = 9, 11 do redis.call('xadd', KEYS[1], i, 'a', 'b') end", 1, key);
            await cluster.RunAsync("XGROUP", "CREATE", key, "group", 0);
            await cluster.RunAsync("XREADGROUP", "GROUP", "group", "reader", "STREAMS", key, ">");
        }

        await cluster.RunAsync("XDEL", "deleted", 10);
        await cluster.RunAsync("XTRIM", "trimmed", "MAXLEN", 2);
        await cluster.RunAsync("XTRIM", "emptied", "MAXLEN", 0);
        await cluster.RunAsync("XACK", "acknowledged", "group", 10);
        await cluster.RunAsync("XDEL", "acknowledged", 10);
        var (search, all) = (FragileKeyScanner.StreamsWithDeletedPending(), SlotSet.Full);
        SlotSet? found = null;

        await LocalCluster.UntilAsync(async () => (found =
            await search.FindAsync(cluster.Masters.First(), all, all, "", TimeProvider.System, default)) != null);

        Assert.Equal(SlotSet.Of([SlotHash.Of("deleted"), SlotHash.Of("trimmed"), SlotHash.Of("emptied")]), found);
    }

    [Theory]
    [InlineData("redis 8.8", true)]
    [InlineData("valkey 9", true)]
    [InlineData("redis 7.0", false)]
    public async Task Other_slots_are_skipped_where_the_server_scans_slot_after_slot(string server, bool skips)
    {
        await using var cluster = await LocalCluster.StartAsync(server);
        await cluster.FillAsync(20_000);
        var keys = Enumerable.Range(0, 300).Select(number => $"stream:{number}").ToList();
        foreach (var key in keys)
        {
            await cluster.RunAsync("XADD", key, 1, "a", "b");
            await cluster.RunAsync("XGROUP", "CREATE", key, "group", 0);
            await cluster.RunAsync("XREADGROUP", "GROUP", "group", "reader", "STREAMS", key, ">");
            await cluster.RunAsync("XDEL", key, 1);
        }

        var fragile = SlotSet.Of([.. keys.Select(key => SlotHash.Of(key))]);
        var scope = SlotSet.FromRange(fragile.NextSlot(4000), 7000).Union(SlotSet.Of(fragile.NextSlot(12_000)));
        var search = FragileKeyScanner.StreamsWithDeletedPending();
        SlotSet? found = null;

        await LocalCluster.UntilAsync(async () => (found = await search.FindAsync(
            cluster.Masters.First(), SlotSet.Full, scope, "", TimeProvider.System, default)) != null);

        Assert.Equal(fragile.Intersect(scope), found!.Intersect(scope));
        Assert.Equal(skips, found != fragile);
    }

    [Theory]
    [InlineData("redis 8.8", true)]
    [InlineData("valkey 9", false)]
    public async Task No_search_is_needed_while_the_server_counts_all_keys_as_plain(string server, bool counts)
    {
        await using var cluster = await LocalCluster.StartAsync(server);
        foreach (var line in (string[])["SET a 1", "SET b long", "RPUSH c 1", "SADD d 1", "ZADD e 1 1", "HSET f 1 1"])
        {
            await cluster.RunAsync([.. line.Split(' ')]);
        }

        Assert.Equal(counts, await cluster.Masters.First().ExecuteAsync(SimpleKeyTypes.CoverAllKeys));
        await cluster.RunAsync("XADD", "stream", 1, "a", "b");
        Assert.False(await cluster.Masters.First().ExecuteAsync(SimpleKeyTypes.CoverAllKeys));
    }
}
