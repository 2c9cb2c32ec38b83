using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.Tests.Scaling;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Tests.Modules;

public sealed class ModuleMovesTests
{
    [Theory]
    [InlineData(SlotMoveMethod.ValkeyJob, 0, 0, "SetSlot")]
    [InlineData(SlotMoveMethod.ValkeyJob, 2, 1, "WouldLoseIndexes")]
    [InlineData(SlotMoveMethod.ValkeyJob, 2, 2, "SetSlot")]
    [InlineData(SlotMoveMethod.SetSlot, 1, 0, "WouldLoseIndexes")]
    [InlineData(SlotMoveMethod.RedisTask, 1, 0, "RedisTask")]
    public void Slots_move_unless_indexes_stay_behind(SlotMoveMethod best, int ofSource, int ofTarget, string expected)
    {
        var given = GivenScaling.ScalingOut().Servers(GivenModules.Loads).Servers(server =>
        {
            server.MoveMethod = best;
            server.Info["search_number_of_indexes"] = $"{(server.Shard == 0 ? ofSource : ofTarget)}";
        });

        var plan = RebalanceSlots.Plan(given.Build());

        var moves = plan.Steps.Cast<MoveSlots>().Select(move => $"{move.Method}");
        Assert.Equal([expected], moves.Concat(plan.Refusals.Select(refusal => refusal.Reason)));
    }
}
