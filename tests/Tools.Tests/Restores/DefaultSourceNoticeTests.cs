using Slotwise.Entities;
using Slotwise.Testing;
using Slotwise.Tools.Restores;

namespace Slotwise.Tools.Tests.Restores;

public sealed class DefaultSourceNoticeTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_terminal_gets_time_to_cancel(bool isTerminal)
    {
        var (errors, time) = (new StringWriter(), new FakeTimeProvider());
        var spec = new RedisRestoreSpec { Cluster = "orders", From = new() { Id = "latest" } };

        var notice = DefaultSourceNotice.ShowAsync(
            spec, errors, isTerminal, time, TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromSeconds(9));

        Assert.Contains("orders gets every key", $"{errors}");
        Assert.Equal(isTerminal, $"{errors}".Contains("Ctrl+C"));
        Assert.Equal(!isTerminal, notice.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await notice;
    }
}
