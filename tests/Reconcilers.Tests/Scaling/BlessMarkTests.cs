using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

/// <summary>The marks with which BLESS of Redis 8.12 protects keys from eviction.</summary>
public sealed class BlessMarkTests
{
    [Theory]
    [InlineData(SlotMoveMethod.SetSlot, true, "WouldLoseMarks")]
    [InlineData(SlotMoveMethod.SetSlot, false, null)]
    [InlineData(SlotMoveMethod.RedisTask, true, null)]
    public async Task Only_a_move_that_would_drop_a_mark_is_refused(SlotMoveMethod method, bool moves, string? reason)
    {
        var view = ScalingOut().Servers(server => server.Info["redis_version"] = "8.12.2").Build();
        var move = RebalanceSlots.Plan(view).Steps.OfType<MoveSlots>().First() with { Method = method };
        var slots = moves ? move.Slots : move.Search!.Owned.Except(move.Slots);
        var key = Enumerable.Range(0, 1000).Select(index => $"{index}").First(one => slots.Contains(SlotHash.Of(one)));
        var source = new Source($"config_file:{view.Find(move.Source.Id)!.Server.Info.ConfigFile}", key);
        var context = new StepContext(view.Observation, null!, source, null!, TimeProvider.System);

        var result = await move.Search!.NarrowAsync(move, context, default);

        Assert.Equal(reason is null ? move : null, result.Value as MoveSlots);
        Assert.Equal(reason, (result.Value as StepOutcome)?.Event);
    }

    [Theory]
    [InlineData("8.12.2", "8.12.2", true)]
    [InlineData("8.12.2", "8.10.5", false)]
    [InlineData("7.0.15", "7.0.15", false)]
    public void A_restore_may_set_marks_once_every_server_knows_the_command(string most, string one, bool isAllowed)
    {
        var view = Given.Cluster(2)
            .Servers(server => server.Info["redis_version"] = most)
            .Server("orders-1-1", server => server.Info["redis_version"] = one)
            .Wants(spec => spec with { RestoreFrom = new() { Backup = "nightly" } })
            .Observed(seen =>
            {
                var closed = new ClientUsers([new(AclUser.Default, "", AclUser.DisabledRules)], []);
                var secret =
                    Credentials.BuildSecret(seen.Cluster, "a", "b", closed, null, (Credentials.RestoreUser, "c"));
                return seen with { Jobs = new([], "image"), Objects = seen.Objects with { Secrets = [secret] } };
            })
            .Build();

        var user = UserState.Of(view).Users.Single(user => user.Name == Credentials.RestoreUser);

        Assert.Equal(isAllowed, user.RuleTokens.Contains("+bless|set"));
    }

    /// <summary>A master with one key that has a mark.</summary>
    sealed class Source(string identity, string key) : IRedisServers, IRedisSession
    {
        public RedisEndpoint Endpoint => new("127.0.0.1", 6379);

        public Task<IRedisSession> OpenAsync(
            RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken token) =>
            Task.FromResult<IRedisSession>(this);

        public Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken token) =>
            Task.FromResult<IReadOnlyList<RespValue>>([.. commands.Select(command => command.ArgumentText(0) == "BLESS"
                ? RespValue.Array(RespValue.Text("0"), RespValue.Array(RespValue.Text(key)))
                : RespValue.Text($"{identity}\r\nblessed_keys:1\r\n"))]);

        public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) =>
            throw new NotSupportedException();

        public void Forget(string key) => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
