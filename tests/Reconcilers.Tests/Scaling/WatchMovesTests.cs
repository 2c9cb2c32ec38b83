using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class WatchMovesTests
{
    /// <param name="answers">The milliseconds of each answer, all of which the step must ask for.</param>
    [Theory]
    [InlineData(new[] { 1, 1, 500 }, true, 50)]
    [InlineData(new[] { 200, 125 }, true, 200)]
    [InlineData(new[] { 20 }, true, 100)]
    [InlineData(new[] { 100, 100, 100 }, false, 100)]
    [InlineData(new[] { 1, 1000 }, false, 25)]
    public async Task Only_a_pause_that_was_seen_from_its_start_sizes_the_next_job(int[] answers, bool ends, int next)
    {
        var view = ScalingOut().Server("orders-0-0", Exports(SlotSet.FromRange(0, 99), "orders-1-0")).Build();
        var step = Assert.IsType<WatchMoves>(Assert.Single(RebalanceSlots.Plan(view).Steps));
        var source = new Source(answers, ends);
        Assert.Equal(step.Jobs[0].Slots, Next());

        await (step with { Interval = TimeSpan.Zero })
            .ExecuteAsync(new StepContext(view.Observation, null!, source, null!, source), default);

        Assert.Equal((answers.Length, next), (source.Answered, Next().Count));

        SlotSet Next() =>
            step.Jobs[0].Size.TakeNext(SlotSet.Full.Take(600), [.. Enumerable.Repeat(1000L, 600)], default);
    }

    [Theory]
    [InlineData(1, 50)]
    [InlineData(60, 1000)]
    [InlineData(-60, 1000)]
    public void Old_servers_are_asked_soon_again_after_a_job(int secondsAgo, int milliseconds)
    {
        var given = ScalingOut().Server("orders-0-0", server =>
        {
            Exports(SlotSet.Of(0), "orders-1-0", SlotMoveJobState.Done)(server);
            server.Jobs = [server.Jobs[0] with { UpdatedAt = Given.Now.AddSeconds(-secondsAgo) }];
        });

        Assert.Equal(milliseconds, given.Build().GossipInterval.TotalMilliseconds);
    }

    /// <summary>A server, and a clock that only its answers advance.</summary>
    sealed class Source(int[] answers, bool ends) : TimeProvider, IRedisServers, IRedisServer
    {
        public int Answered { get; private set; }

        public RedisEndpoint Endpoint => new("127.0.0.1", 6379);

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => answers.Take(Answered).Sum();

        public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) => this;

        public Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (answers[Answered++] >= timeout.TotalMilliseconds)
            {
                throw new RedisTimeoutException(Endpoint, "no answer");
            }

            var first = ends && Answered == answers.Length ? 100 : 0;
            var nodes = $"{IdOf("orders-0-0")} {Endpoint}@16379 myself,master - 0 0 1 connected {first}-16383\n";
            return Task.FromResult<IReadOnlyList<RespValue>>([RespValue.Text(nodes)]);
        }

        public Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
            IReadOnlyList<RedisCommand> queries,
            Func<IReadOnlyList<RespValue>, bool> predicate,
            IReadOnlyList<RedisCommand> commands,
            TimeSpan timeout,
            CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<IRedisSession> OpenAsync(
            RedisEndpoint endpoint,
            RedisCredentials? credentials,
            TimeSpan timeout,
            CancellationToken cancellationToken) => throw new NotSupportedException();

        public void Forget(string key) => throw new NotSupportedException();
    }
}
