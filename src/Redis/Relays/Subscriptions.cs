namespace Slotwise.Redis.Relays;

/// <summary>Counts a connection's subscriptions from the server's confirmations.</summary>
struct Subscriptions
{
    long _channels;
    long _patterns;
    long _shardChannels;

    public readonly bool Any => _channels + _patterns + _shardChannels > 0;

    /// <param name="kind">What was confirmed.</param>
    /// <param name="count">The count in the confirmation: channels plus patterns, or shard channels alone.</param>
    /// <returns>The current number of subscriptions of that kind.</returns>
    public long Confirm(RequestKind kind, long count) => kind switch
    {
        RequestKind.Subscribe or RequestKind.Unsubscribe => _channels = count - _patterns,
        RequestKind.PatternSubscribe or RequestKind.PatternUnsubscribe => _patterns = count - _channels,
        _ => _shardChannels = count,
    };
}
