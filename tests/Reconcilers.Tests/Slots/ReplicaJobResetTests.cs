using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Slots;

public sealed class ReplicaJobResetTests
{
    [Theory]
    [InlineData(SlotMoveMethod.RedisTask, false, SlotMoveJobState.Failed, true)]
    [InlineData(SlotMoveMethod.RedisTask, false, SlotMoveJobState.Cancelled, true)]
    [InlineData(SlotMoveMethod.RedisTask, true, SlotMoveJobState.Done, true)]
    [InlineData(SlotMoveMethod.RedisTask, false, SlotMoveJobState.Done, false)]
    [InlineData(SlotMoveMethod.RedisTask, true, SlotMoveJobState.Failed, false)]
    [InlineData(SlotMoveMethod.ValkeyJob, false, SlotMoveJobState.Failed, false)]
    public void A_move_resets_only_a_job_whose_slots_a_promoted_replica_would_delete(
        SlotMoveMethod method, bool isExport, SlotMoveJobState state, bool resets)
    {
        var job = Job(SlotSet.Full, state) with { Method = method, IsExport = isExport };
        var view = ScalingOut().Server("orders-1-0", target => target.Jobs = [job]).Build();

        var move = Assert.IsType<MoveSlots>(Assert.Single(RebalanceSlots.Plan(view).Steps));

        Assert.Equal(resets, move.Reset is not null);
        Assert.False(move.Reset is { } reset && move.Slots.Contains(reset.Slot));
    }

    [Theory]
    [InlineData("0-99", "50-200", 0)]
    [InlineData("0-99", "100-200", null)]
    [InlineData("5-99", "0-16383", 5)]
    [InlineData("5", "0-16383", null)]
    public void The_reset_names_a_slot_that_stays_away_if_there_is_one(string last, string incoming, int? slot)
    {
        var earlier = Job(SlotSet.Full, SlotMoveJobState.Failed) with { UpdatedAt = Given.Now.AddMinutes(-1) };
        var jobs = new[] { Job(SlotSet.Parse(last), SlotMoveJobState.Cancelled), earlier };
        var view = ScalingOut().Server("orders-1-0", target => target.Jobs = [.. jobs]).Build();

        var reset = ReplicaJobReset.For(view.Find(IdOf("orders-1-0"))!, SlotSet.Parse(incoming));

        Assert.Equal(slot, reset?.Slot);
    }

    static SlotMoveJob Job(SlotSet slots, SlotMoveJobState state) =>
        new("job-1", SlotMoveMethod.RedisTask, IsExport: false, slots, null, null, state, "", Given.Now);
}
