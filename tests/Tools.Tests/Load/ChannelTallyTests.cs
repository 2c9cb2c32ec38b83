using Slotwise.Redis;
using Slotwise.Tools.Load;

namespace Slotwise.Tools.Tests.Load;

[Trait("Needs", "Linux")]
public sealed class ChannelTallyTests
{
    readonly ChannelTally _tally = new(TimeProvider.System);

    [Theory]
    [InlineData(new long[] { 1, 2, 3 }, 3, 0, 0)]
    [InlineData(new long[] { 1, 2, 1, 2, 3, 3 }, 3, 0, 0)]
    [InlineData(new long[] { 1, 3, 3 }, 2, 1, 0)]
    [InlineData(new long[] { 1, 3, 2 }, 3, 1, 1)]
    public void A_message_counts_once(long[] arrivals, int received, int missed, int outOfOrder)
    {
        for (var number = 1; number <= 3; number++)
        {
            _tally.Publish(number, new RedisEndpoint("first", 6379));
        }

        Array.ForEach(arrivals, _tally.Receive);

        Assert.Equal(new PubSubReport(3, 3, received, missed, outOfOrder, 0), _tally.Report);
    }

    /// <summary>A letter is the server that delivered a message, and a dash one that nobody heard.</summary>
    [Theory]
    [InlineData("-aa", 0)]
    [InlineData("abb", 1)]
    [InlineData("a--b", 1)]
    [InlineData("a-ab", 2)]
    public void A_subscription_that_ends_or_moves_is_one_interruption(string servers, int interruptions)
    {
        foreach (var (number, server) in servers.Index())
        {
            _tally.Publish(number, server == '-' ? null : new RedisEndpoint($"{server}", 6379));
        }

        Assert.Equal(interruptions, _tally.Report.Interruptions);
    }
}
