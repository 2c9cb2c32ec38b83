using System.Buffers.Text;
using Slotwise.Applications;

namespace Slotwise.Tools.Load;

/// <summary>Publishes numbered messages on shard channels, and checks that delivered ones arrive.</summary>
sealed class PubSubProbe(ApplicationClient client, string prefix, TimeProvider time)
{
    const int Channels = 8;

    /// <summary>The time after which a delivered message that has not arrived counts as missed.</summary>
    static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(1);

    static readonly TimeSpan BetweenMessages = TimeSpan.FromMilliseconds(100);

    readonly ChannelTally[] _tallies = [.. Enumerable.Range(0, Channels).Select(_ => new ChannelTally(time))];

    public PubSubReport Report => _tallies.Select(tally => tally.Report).Aggregate((sum, one) => new PubSubReport(
        sum.Published + one.Published,
        sum.Delivered + one.Delivered,
        sum.Received + one.Received,
        sum.Missed + one.Missed,
        sum.OutOfOrder + one.OutOfOrder,
        sum.Interruptions + one.Interruptions));

    /// <summary>Publishes numbered test messages on shard channels and counts their arrival, until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await Task.WhenAll(_tallies.Select((tally, index) => RunAsync($"{prefix}:channel:{index}", tally, stop)));
        await Task.Delay(ArrivalTimeout, time, CancellationToken.None);
        Array.ForEach(_tallies, tally => tally.CountMissed(TimeSpan.Zero));
    }

    async Task RunAsync(string channel, ChannelTally tally, CancellationToken stop)
    {
        var isSubscribed = false;
        for (var number = 1L; !stop.IsCancellationRequested; number++)
        {
            isSubscribed = isSubscribed
                ? await PublishAsync(channel, number, tally)
                : await client.TrySubscribeAsync(channel, Receive);
            await Task.Delay(BetweenMessages, time, CancellationToken.None);
        }

        void Receive(ReadOnlyMemory<byte> message)
        {
            if (Utf8Parser.TryParse(message.Span, out long number, out _))
            {
                tally.Receive(number);
            }
        }
    }

    /// <summary>Publishes one numbered test message. Returns false if the server reports no subscriber.</summary>
    async Task<bool> PublishAsync(string channel, long number, ChannelTally tally)
    {
        try
        {
            var (reply, server) =
                await client.ExecuteWithServerAsync(new("SPUBLISH", channel, number), RedisCallOptions.Default);
            var isDelivered = reply.TryGetInteger(out var receivers) && receivers > 0;
            tally.Publish(number, isDelivered ? server : null);
            tally.CountMissed(ArrivalTimeout);
            return isDelivered;
        }
        catch (RedisException)
        {
            return true; // The publish failed, so no message is expected.
        }
    }
}
