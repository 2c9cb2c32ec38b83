using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Rollout;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;
using static Slotwise.Redis.SlotMoves.SlotMoveMethod;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class MoveMethodsTests
{
    const int Half = 8192;
    const string FailedTwice = "2 job-2 2026-01-01T12:00:20Z";

    [Theory]
    [InlineData("9.0.5", "3", "1", SetSlot)]
    [InlineData("9.1.0", "2", "2", SetSlot)]
    [InlineData("9.1.1", "3", "3", SetSlot)]
    [InlineData("9.1.1", "1", "3", ValkeyJob)]
    [InlineData("9.0.6", "3", "3", ValkeyJob)]
    [InlineData("9.1.2", "3", "3", ValkeyJob)]
    public void A_source_that_would_break_its_job_starts_none(
        string version, string sourceThreads, string targetThreads, SlotMoveMethod method)
    {
        var given = ScalingOutBy(ValkeyJob).Servers(server =>
        {
            server.Info["valkey_version"] = version;
            server.Config["io-threads"] = server.Shard == 0 ? sourceThreads : targetThreads;
        });

        Assert.Equal([(method, Half)], MovesOf(given));
    }

    [Theory]
    [InlineData(ValkeyJob)]
    [InlineData(RedisTask)]
    public void After_two_failures_all_slots_move_key_by_key_without_a_pause(SlotMoveMethod best) =>
        Assert.Equal([(SetSlot, Half)], MovesOf(ScalingOutBy(best).Retrying(FailedTwice)));

    [Theory]
    [InlineData(RedisTask, 0, ThrottleCause.Fork, SetSlot)]
    [InlineData(RedisTask, 1, ThrottleCause.Fork, SetSlot)]
    [InlineData(ValkeyJob, 0, ThrottleCause.Fork, ValkeyJob)]
    [InlineData(ValkeyJob, 0, ThrottleCause.CopyAborted, SetSlot)]
    public void A_shard_whose_writes_are_slowed_starts_no_job_that_would_fail(
        SlotMoveMethod best, int shard, ThrottleCause cause, SlotMoveMethod method)
    {
        var report = MemoryReport.None with { Shards = [new(shard, cause, "")] };

        Assert.Equal([(method, Half)], MovesOf(ScalingOutBy(best).Observed(seen => seen with { Memory = report })));
    }

    [Fact]
    public void A_source_that_cannot_fork_starts_no_job() =>
        Assert.Equal([(SetSlot, Half)], MovesOf(ScalingOutBy(ValkeyJob).NearsLimit("orders-0-0")));

    [Fact]
    public void The_second_failure_counts_before_it_is_recorded()
    {
        var given = ScalingOutBy(ValkeyJob)
            .Retrying("1 job-0 2026-01-01T11:59:30Z")
            .Server("orders-0-0", Exports(SlotSet.Of(1), "orders-1-0", SlotMoveJobState.Failed));

        Assert.Equal([(SetSlot, Half)], MovesOf(given));
    }

    [Fact]
    public void Indexes_that_only_a_job_carries_wait_for_the_next_job()
    {
        Assert.Empty(MovesOf(Indexed(FailedTwice)));
        Assert.Equal("MoveFailed", BackOffFailedMoves.Plan(Indexed(FailedTwice).Build()).Refusals.Single().Reason);
        Assert.Equal([(RedisTask, Half / 4)], MovesOf(Indexed("2 job-2 2026-01-01T12:00:00Z")));

        static Given Indexed(string retry) =>
            ScalingOutBy(RedisTask).Retrying(retry)
                .Server("orders-0-0", one => one.Info["search_number_of_indexes"] = "1");
    }

    static IEnumerable<(SlotMoveMethod, int)> MovesOf(Given given) =>
        RebalanceSlots.Plan(given.Build()).Steps.Cast<MoveSlots>().Select(move => (move.Method, move.Slots.Count));
}
