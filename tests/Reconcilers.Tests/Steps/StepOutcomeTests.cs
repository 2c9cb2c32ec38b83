using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Steps;

public sealed class StepOutcomeTests
{
    static readonly StepOutcome Closed = StepOutcome.Done("SlotsClosed", "closed 2 slots");

    [Fact]
    public void Commands_that_were_not_sent_are_skipped() =>
        Assert.Equal(StepOutcome.Skipped("it is no master"), Of(null, "it is no master"));

    [Fact]
    public void One_command_that_failed_fails_the_step() =>
        Assert.Equal(
            StepOutcome.Failed("did not close 2 slots: ERR no"),
            Of([RespValue.Ok, RespValue.Error("ERR no")]));

    [Fact]
    public void A_step_is_done_when_all_commands_succeeded() => Assert.Equal(Closed, Of([RespValue.Ok, RespValue.Ok]));

    static StepOutcome Of(RespValue[]? replies, string reason = "") =>
        StepOutcome.Of(replies is null ? reason : new Answer(replies), "did not close 2 slots", Closed);
}
