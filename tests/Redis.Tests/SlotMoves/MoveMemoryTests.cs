using System.Security.Cryptography;
using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Redis.Tests.SlotMoves;

/// <summary>The memory that a key-by-key move takes on real servers, and the replicas that it waits for.</summary>
[Trait("Needs", "Linux")]
public sealed class MoveMemoryTests
{
    const long MiB = 1 << 20;
    const string Key = "{a}large";

    static readonly SlotSet Slot = SlotSet.Of(SlotHash.Of(Key));

    /// <summary>The first elements of each key are small, so that a sample of five underestimates it.</summary>
    public static TheoryData<string, string> Types => new()
    {
        { "list", "redis.call('RPUSH', KEYS[1], value)" },
        { "hash", "redis.call('HSET', KEYS[1], i, value)" },
        { "set", "redis.call('SADD', KEYS[1], i .. value)" },
        { "zset", "redis.call('ZADD', KEYS[1], i, i .. value)" },
        { "stream", "redis.call('XADD', KEYS[1], '*', 'field', value)" },
        { "string", "redis.call('APPEND', KEYS[1], value)" },
    };

    [Theory]
    [MemberData(nameof(Types))]
    public async Task A_key_stays_until_every_server_has_the_limit_that_the_refusal_names(string type, string add)
    {
        await using var cluster = await MovingCluster.StartAsync("redis", "7.0", 3, "--rdbcompression", "no");
        await cluster.FollowAsync(replica: 2, master: 1);
        await using var source = await cluster.ConnectAsync(0);
        await using var target = await cluster.ConnectAsync(1);
        await using var replica = await cluster.ConnectAsync(2);
        await target.ExecuteAsync(ServerCommands.ConfigSet("client-output-buffer-limit", "replica 2mb 0 0"));
        var script = $"for i = 1, 20000 do local value = i > 19000 and ARGV[1] or 'x' {add} end";
        (await source.ExecuteAsync(new RedisCommand("EVAL", script, 1, Key, RandomNumberGenerator.GetBytes(24_000))))
            .ThrowIfError();
        var key = (await new KeySizer(commands => source.ExecuteAsync(commands), RedisInfo.Parse("redis_version:7.0.0"))
            .MeasureAsync([System.Text.Encoding.UTF8.GetBytes(Key)]))[0];
        Assert.Equal(type, key.Type);

        // Each role is refused on its own.
        foreach (var tight in (string[])["source", "target", "replica"])
        {
            var obstacle = Assert.Single(await cluster.MoveAsync(0, 1, Slot, move => Limit(move, tight, 64 * MiB)));
            Assert.Equal(SlotMoveObstacleKind.KeyNeedsMemory, obstacle.Kind);
            Assert.Contains($"(namely \"{Key}\")", obstacle.Message, StringComparison.Ordinal);
            Assert.Contains($" on {tight}, ", obstacle.Message, StringComparison.Ordinal);
            Assert.Matches("memory to (128|192)Mi", obstacle.Message);
            await cluster.AssertOwnerAsync(0, 1, Slot);
        }

        Assert.Empty(await cluster.MoveAsync(0, 1, Slot, move => Limit(move, "source", 192 * MiB)));

        // The key exceeds the replica's output buffer limit, and still arrives without a full sync.
        await cluster.AssertOwnerAsync(1, 0, Slot);
        Assert.Equal(1, await replica.ExecuteAsync(ServerCommands.DbSize));
        Assert.Equal(1, (await target.ExecuteAsync(ServerCommands.Info("stats"))).Number("sync_full"));
        var limits = await target.ExecuteAsync(ServerCommands.ConfigGet("client-output-buffer-limit"));
        Assert.Contains("slave 2097152 0 0", limits.Values.Single(), StringComparison.Ordinal);

        // Last, as a server counts this reply among its buffers until its next cron, and would seem to have room.
        Assert.InRange((await target.ExecuteAsync(new RedisCommand("DUMP", Key))).Bytes.Length, 1, key.DumpBytes);

        SlotMove Limit(SlotMove move, string tight, long limit)
        {
            return move with
            {
                Source = Side(move.Source, "source"),
                Target = Side(move.Target, "target"),
                TargetReplicas = [Side(new(replica, cluster.Ids[2]), "replica")],
                MaxStall = SlotMove.StallLimit,
            };

            SlotMoveSide Side(SlotMoveSide side, string name) =>
                side with { Name = name, MemoryLimit = name == tight ? limit : 192 * MiB };
        }
    }

    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task No_key_moves_while_a_replica_is_behind(string product, string version)
    {
        await using var cluster = await MovingCluster.StartAsync(product, version, masters: 3);
        await cluster.FollowAsync(replica: 2, master: 1);
        await using var source = await cluster.ConnectAsync(0);
        await using var target = await cluster.ConnectAsync(1);
        await using var replica = await cluster.ConnectAsync(2);
        var writes = Enumerable.Range(0, 3000).Select(key => new RedisCommand("SET", $"{Key}{key}", 1));
        await source.ExecuteAsync([.. writes]);
        await source.ExecuteAsync(ClusterCommands.SetSlotMigrating(Slot.First(), cluster.Ids[1]));
        await target.ExecuteAsync(ClusterCommands.SetSlotImporting(Slot.First(), cluster.Ids[0]));
        var unreplicated = new UnreplicatedKeys();

        // A paused replica answers, but applies nothing.
        await replica.ExecuteAsync(new RedisCommand("CLIENT", "PAUSE", 60_000, "WRITE"));
        var obstacle = Assert.Single(await cluster.MoveAsync(0, 1, Slot, Guard));

        Assert.Equal(SlotMoveObstacleKind.Postponed, obstacle.Kind);
        var moved = await target.ExecuteAsync(ServerCommands.DbSize);
        Assert.InRange(moved, 0, 64);
        Assert.Equal(moved > 0 ? Slot : null, unreplicated.Pending?.Slots);

        await replica.ExecuteAsync(new RedisCommand("CLIENT", "UNPAUSE"));
        await cluster.MoveUntilDoneAsync(0, 1, Slot, Guard);

        Assert.Equal(3000, await replica.ExecuteAsync(ServerCommands.DbSize));
        Assert.Null(unreplicated.Pending);

        SlotMove Guard(SlotMove move) =>
            move with { TargetReplicas = [new(replica, cluster.Ids[2])], Unreplicated = unreplicated };
    }
}
