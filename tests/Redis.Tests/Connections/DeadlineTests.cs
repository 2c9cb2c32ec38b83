using Slotwise.Testing;

namespace Slotwise.Redis.Tests;

[Trait("Needs", "Linux")]
public sealed class DeadlineTests
{
    readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(0, 1000)]
    [InlineData(1050, 1100)]
    [InlineData(int.MaxValue, 1500)]
    public void An_answer_that_waits_to_be_read_puts_it_off_for_a_bounded_time(int waitsUntil, int expires)
    {
        using var deadline = new Deadline(TimeSpan.FromSeconds(1), _time, CancellationToken.None);
        deadline.IsSocketReady = () => _time.Elapsed.TotalMilliseconds < waitsUntil;

        _time.Advance(TimeSpan.FromMilliseconds(expires - 1));
        Assert.False(deadline.Token.IsCancellationRequested);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(deadline.Token.IsCancellationRequested);
    }
}
