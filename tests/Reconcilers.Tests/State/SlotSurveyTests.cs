using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.State;

public sealed class SlotSurveyTests
{
    [Fact]
    public async Task A_survey_that_comes_early_makes_up_for_the_rest_that_it_cut_short()
    {
        var time = new FakeTimeProvider();
        var (start, survey) = (time.GetUtcNow(), new SlotSurvey(time, TimeSpan.FromSeconds(5)));
        var masters = Given.Cluster(1, replicas: 0).Build().Members;

        await survey.RunAsync(masters, _ => new SlowEmptyNode(time), null, TestContext.Current.CancellationToken);
        await survey.RunAsync(masters, _ => new SlowEmptyNode(time), null, TestContext.Current.CancellationToken);

        Assert.InRange(time.Elapsed / (survey.PausedUntil - start), 0.009, 0.01);
    }

    sealed class SlowEmptyNode(FakeTimeProvider time) : IRedisServer
    {
        public RedisEndpoint Endpoint => new("localhost", 6379);

        public Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return Task.FromResult<IReadOnlyList<RespValue>>([.. commands.Select(_ => RespValue.Integer(0))]);
        }

        public Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
            IReadOnlyList<RedisCommand> queries,
            Func<IReadOnlyList<RespValue>, bool> predicate,
            IReadOnlyList<RedisCommand> commands,
            TimeSpan timeout,
            CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
