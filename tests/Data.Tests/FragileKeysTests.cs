using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Data.Tests;

public sealed class FragileKeysTests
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
        var (search, all) = (FragileKeys.StreamsWithDeletedPending(), SlotSet.Full);
        SlotSet? found = null;

        await LocalCluster.UntilAsync(async () => (found =
            await search.FindAsync(cluster.Masters.First(), all, all, "", TimeProvider.System, default)) != null);

        Assert.Equal(SlotSet.Of([SlotHash.Of("deleted"), SlotHash.Of("trimmed"), SlotHash.Of("emptied")]), found);
    }
}
