using Slotwise.Redis.SlotMoves;

namespace Slotwise.Redis.Tests.SlotMoves;

/// <summary>A key arrives, but its source never hears so. A client then changes the key at the source.</summary>
[Trait("Needs", "Linux")]
public sealed class BrokenTransferTests
{
    const string Key = "counter";

    static readonly int Slot = SlotHash.Of(Key);

    readonly OpenedSlots _broken = new();

    [Fact]
    public async Task A_later_call_moves_the_value_that_clients_have_seen()
    {
        await using var cluster = await BreakAsync();

        Assert.Empty(await MoveAsync(cluster));

        Assert.Equal("2", (await AskAsync(cluster, 1, "GET", Key)).AsText());
        await cluster.AssertOwnerAsync(1, 0, SlotSet.Of(Slot));
    }

    [Fact]
    public async Task Both_copies_stay_if_the_source_has_lost_its_mark()
    {
        await using var cluster = await BreakAsync();
        await AskAsync(cluster, 0, "CLUSTER", "SETSLOT", Slot, "STABLE");

        Assert.Equal(SlotMoveObstacleKind.KeyConflict, Assert.Single(await MoveAsync(cluster)).Kind);

        Assert.Equal("2", (await AskAsync(cluster, 0, "GET", Key)).AsText());
        Assert.Equal("1", (await AskAsync(cluster, 1, "GET", Key)).AsText());
    }

    static async Task<RespValue> AskAsync(MovingCluster cluster, int server, params RedisArgument[] command)
    {
        await using var connection = await cluster.ConnectAsync(server);
        return (await connection.ExecuteAsync([new("ASKING"), new RedisCommand(command)]))[1].ThrowIfError();
    }

    Task<IReadOnlyList<SlotMoveObstacle>> MoveAsync(MovingCluster cluster) =>
        cluster.MoveAsync(0, 1, SlotSet.Of(Slot), move => move with { Opened = _broken });

    async Task<MovingCluster> BreakAsync()
    {
        var cluster = await MovingCluster.StartAsync("redis", "7.0");
        await AskAsync(cluster, 0, "INCR", Key);
        await Assert.ThrowsAsync<RedisConnectionException>(() => cluster.MoveAsync(0, 1, SlotSet.Of(Slot), move =>
            move with { Opened = _broken, Source = move.Source with { Session = new Unanswered(move) } }));
        await AskAsync(cluster, 0, "INCR", Key);
        return cluster;
    }

    sealed class Unanswered(SlotMove move) : IRedisSession
    {
        public RedisEndpoint Endpoint => move.Source.Session.Endpoint;

        public async Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (commands is not [{ Name: "MIGRATE" }, ..])
            {
                return await move.Source.Session.ExecuteAsync(commands, timeout, cancellationToken);
            }

            var target = move.Target.Session.Endpoint;
            var copy = new RedisCommand("MIGRATE", target.Host, target.Port, Key, 0, 10_000, "COPY");
            await move.Source.Session.ExecuteAsync([copy], timeout, cancellationToken);
            throw new RedisConnectionException(Endpoint, "the test cut it");
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
