using System.Diagnostics;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Redis.Tests.SlotMoves;

/// <summary>A promoted replica of Redis 8.4+ deletes its keys in the slots of its master's last failed import.</summary>
[Trait("Needs", "Linux")]
public sealed class LastTaskTests
{
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task A_key_in_an_open_slot_survives_a_promotion_only_if_the_task_was_replaced(bool isReplaced, int keys)
    {
        await using var cluster = await MovingCluster.StartAsync("redis", "8.8", masters: 3);
        Assert.Empty(await cluster.MoveAsync(0, 1, SlotSet.Of(0)));
        await cluster.FollowAsync(replica: 2, master: 1);
        await using var target = await cluster.ConnectAsync(1);
        await using var replica = await cluster.ConnectAsync(2);
        var slot = SlotHash.Of("arrived");
        await RunAsync(target, SlotJobCommands.ReplaceLastRedisTask(slot));
        if (isReplaced)
        {
            await RunAsync(target, SlotJobCommands.ReplaceLastRedisTask(1));
        }

        // The server rejects SETSLOT until it has trimmed the slot of the cancelled import.
        await PollAsync(async () =>
            !(await target.ExecuteAsync([ClusterCommands.SetSlotImporting(slot, cluster.Ids[0])]))[0].IsError);
        await RunAsync(target, [new("ASKING"), new("SET", "arrived", "only copy"), new("WAIT", 1, 5000)]);
        await PollAsync(async () => await CountAsync() == 1);
        await PollAsync(async () =>
            (await replica.ExecuteAsync(ClusterCommands.Nodes)).Find(cluster.Ids[1])!.Slots.Contains(0));

        await replica.ExecuteAsync(ClusterCommands.Failover(FailoverMode.Takeover));

        await PollAsync(async () =>
            !(await replica.ExecuteAsync([ClusterCommands.SetSlotImporting(slot, cluster.Ids[0])]))[0].IsError);
        Assert.Equal(keys, await replica.ExecuteAsync(ClusterCommands.CountKeysInSlot(slot)));

        async Task<long> CountAsync() => (await replica.ExecuteAsync(ServerCommands.Info("keyspace"))).KeyCount;
    }

    static async Task RunAsync(RedisConnection server, IReadOnlyList<RedisCommand> commands) =>
        Assert.DoesNotContain(await server.ExecuteAsync(commands), reply => reply.IsError);

    static async Task PollAsync(Func<Task<bool>> holds)
    {
        for (var start = Stopwatch.StartNew(); !await holds(); await Task.Delay(20))
        {
            Assert.True(start.Elapsed < TimeSpan.FromSeconds(30), "the servers did not get there within 30 s");
        }
    }
}
