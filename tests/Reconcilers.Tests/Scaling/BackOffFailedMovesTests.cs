using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class BackOffFailedMovesTests
{
    const string Records = "record when shard 0 may move slots again";
    const string Ends = "end the retry delay of shard 0";

    static readonly SlotSet Half = SlotSet.FromRange(0, 8191);

    static readonly RuleTable Table = new(BackOffFailedMoves.Plan)
    {
        { "slots move without jobs", ScalingOut() },

        // Failures
        { "a Valkey job failed", Valkey(SlotMoveJobState.Failed), Records, "waits: MoveFailed", "refuses: MoveFailed" },
        {
            "a Redis job failed, which the target retries until it is cancelled",
            ScalingOutBy(SlotMoveMethod.RedisTask)
                .Server("orders-1-0", Imports(Half, "orders-0-0", SlotMoveJobState.Failed)),
            "cancel slot migrations of orders-1-0", Records, "waits: MoveFailed", "refuses: MoveFailed"
        },
        {
            "a client pause cancelled a Redis job, which the target lists but does not retry",
            ScalingOutBy(SlotMoveMethod.RedisTask).Server("orders-1-0", target =>
            {
                Imports(Half, "orders-0-0", SlotMoveJobState.Failed)(target);
                target.Jobs = [target.Jobs[0] with { WasCancelledByPause = true }];
            }),
            Records, "waits: MoveFailed", "refuses: MoveFailed"
        },
        {
            "the source still has a failed Redis job, whose error the status quotes",
            FailedAtRedisSource().Retrying("1 job-1 2026-01-01T12:00:05Z"),
            "waits: MoveFailed", "refuses: MoveFailed"
        },
        {
            "the source still has a failed Redis job, which blocks moving its slots key by key",
            FailedAtRedisSource().Retrying("2 job-1 2026-01-01T12:00:20Z"),
            "cancel slot migrations of orders-0-0"
        },
        {
            "the failure is recorded",
            Valkey(SlotMoveJobState.Failed).Retrying("1 job-1 2026-01-01T12:00:05Z"),
            "waits: MoveFailed", "refuses: MoveFailed"
        },
        {
            "the failure is recorded, and the pause is over",
            Valkey(SlotMoveJobState.Failed).Retrying("1 job-1 2026-01-01T12:00:00Z"),
            "refuses: MoveFailed"
        },
        {
            "the next job failed as well",
            Valkey(SlotMoveJobState.Failed).Retrying("1 job-0 2026-01-01T11:59:00Z"),
            "record that orders-0-0 moves its slots key by key, as a job has failed: timeout"
        },
        { "slots move key by key by now", Valkey(SlotMoveJobState.Failed).Retrying("2 job-1 2026-01-01T12:00:20Z") },
        {
            "a job of an earlier operation has failed",
            Valkey(SlotMoveJobState.Failed).Server("orders-0-0", source =>
                source.Jobs = [source.Jobs[0] with { UpdatedAt = Given.Now.AddHours(-1) }])
        },
        {
            "the server restarted and forgot the failed job",
            ScalingOutBy(SlotMoveMethod.ValkeyJob).Retrying("1 job-1 2026-01-01T12:00:05Z"),
            "waits: MoveFailed", "refuses: MoveFailed"
        },
        { "a user cancelled the job", Valkey(SlotMoveJobState.Cancelled) },

        // Jobs that run
        { "a Valkey job is running", Valkey(SlotMoveJobState.InProgress) },
        { "a Redis job is running", ScalingOut().Server("orders-1-0", Imports(Half, "orders-0-0")) },
        { "the next job is running", Valkey(SlotMoveJobState.InProgress).Retrying("1 job-0 2026-01-01T11:59:00Z") },
        {
            "a job is running that the operator did not start",
            Given.Cluster(2).Server("orders-0-0", Exports(Half, "orders-1-0")),
            "waits: Moving"
        },

        // Successes
        { "a job succeeded", Valkey(SlotMoveJobState.Done) },
        { "the next job succeeded", Valkey(SlotMoveJobState.Done).Retrying("1 job-0 2026-01-01T11:59:00Z"), Ends },
        { "no slot has to move any more", Given.Cluster(2).Retrying("1 job-1 2026-01-01T12:00:05Z"), Ends },
        {
            "a job failed, and later one succeeded",
            ScalingOut().Server("orders-0-0", source =>
            {
                Exports(Half, "orders-1-0")(source);
                var job = source.Jobs[0];
                source.Jobs =
                [
                    job with { Id = "job-1", State = SlotMoveJobState.Failed, UpdatedAt = Given.Now.AddSeconds(-20) },
                    job with { Id = "job-2", State = SlotMoveJobState.Done, UpdatedAt = Given.Now.AddSeconds(-10) },
                ];
            })
        },

        // Not now
        {
            "a job failed, and some slots have no owner",
            Valkey(SlotMoveJobState.Failed).Server("orders-0-0", source => source.Slots = Half)
        },
        { "a job failed, and the StatefulSet is missing", Valkey(SlotMoveJobState.Failed).StatefulSet(0, _ => null) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>10 s, then twice as long each time, at most 10 min.</summary>
    [Theory]
    [InlineData(null, "1 job-1 2026-01-01T12:00:10Z")]
    [InlineData("1 job-0 2026-01-01T11:59:00Z", "2 job-1 2026-01-01T12:00:20Z")]
    [InlineData("6 job-0 2026-01-01T11:59:00Z", "7 job-1 2026-01-01T12:10:00Z")]
    [InlineData("100 job-0 2026-01-01T11:59:00Z", "100 job-1 2026-01-01T12:10:00Z")]
    public void Pauses_grow_with_every_failure(string? before, string after)
    {
        var last = MoveRetry.Parse(before);

        Assert.Equal(after, MoveRetry.After(last, "job-1", Given.Now).ToString());
    }

    static Given FailedAtRedisSource() => ScalingOutBy(SlotMoveMethod.RedisTask).Server("orders-0-0", source =>
    {
        Exports(Half, "orders-1-0", SlotMoveJobState.Failed)(source);
        source.Jobs = [source.Jobs[0] with { Method = SlotMoveMethod.RedisTask }];
    });

    /// <summary>Half of the slots are to move to the new shard, in a job of the source.</summary>
    static Given Valkey(SlotMoveJobState state) =>
        ScalingOutBy(SlotMoveMethod.ValkeyJob).Server("orders-0-0", Exports(Half, "orders-1-0", state));
}
