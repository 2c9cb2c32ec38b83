using Slotwise.Reconcilers.Fencing;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Fencing;

public sealed class ResponseTimesTests
{
    [Theory]
    [InlineData(10, 0.2, 3.1)]
    [InlineData(10, 4, 3.1)]
    [InlineData(10, 150, 6.6)]
    [InlineData(100, 1, 3.204)]
    [InlineData(100, 15, 6.06)]
    [InlineData(400, 1, 4.004)]
    public void The_wait_grows_with_the_last_answers_and_the_ticks(int hz, double milliseconds, double seconds)
    {
        var info = RedisInfo.Parse($"hz:{hz}\r\n");
        var times = new ResponseTimes();
        times.Add(TimeSpan.FromSeconds(2), info);

        for (var answer = 0; answer < 15; answer++)
        {
            times.Add(TimeSpan.FromMilliseconds(milliseconds), info);
        }

        Assert.Equal(seconds, times.FenceClosesWithin.TotalSeconds, precision: 3);
    }
}
