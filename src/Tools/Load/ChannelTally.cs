namespace Slotwise.Tools.Load;

/// <summary>Counts the published, received and missed messages of one channel.</summary>
sealed class ChannelTally(TimeProvider time)
{
    const int MaxRemembered = 256;

    readonly Lock _lock = new();
    readonly Queue<(long Number, long At)> _awaited = new();
    readonly Queue<long> _remembered = new();
    RedisEndpoint? _lastDeliveredBy;
    long _last;
    long _published;
    long _delivered;
    long _received;
    long _missed;
    long _outOfOrder;
    long _interruptions;

    public PubSubReport Report
    {
        get
        {
            lock (_lock)
            {
                return new PubSubReport(_published, _delivered, _received, _missed, _outOfOrder, _interruptions);
            }
        }
    }

    /// <summary>Counts a pub/sub test message that a server has accepted.</summary>
    /// <param name="deliveredBy">The server that delivered the message, or null if it had no subscriber.</param>
    public void Publish(long number, RedisEndpoint? deliveredBy)
    {
        lock (_lock)
        {
            _published++;
            _interruptions += _lastDeliveredBy is not null && deliveredBy != _lastDeliveredBy ? 1 : 0;
            _lastDeliveredBy = deliveredBy;
            if (deliveredBy is null)
            {
                return;
            }

            _delivered++;

            // Await the message only if the subscriber has not received it yet: it may outrun the SPUBLISH reply.
            if (number > _last)
            {
                _awaited.Enqueue((number, time.GetTimestamp()));
            }
        }
    }

    public void Receive(long number)
    {
        lock (_lock)
        {
            // Ignore duplicates: after a failover, the client may be subscribed on the new and the old master.
            if (_remembered.Contains(number))
            {
                return;
            }

            _remembered.Enqueue(number);
            if (_remembered.Count > MaxRemembered)
            {
                _remembered.Dequeue();
            }

            _received++;
            if (number <= _last)
            {
                _outOfOrder++;
                return;
            }

            _last = number;
            while (_awaited.TryPeek(out var awaited) && awaited.Number <= number)
            {
                _missed += awaited.Number < number ? 1 : 0;
                _awaited.Dequeue();
            }
        }
    }

    /// <summary>Counts messages as missed if they have not arrived within the given time of their delivery.</summary>
    public void CountMissed(TimeSpan after)
    {
        lock (_lock)
        {
            while (_awaited.TryPeek(out var awaited) && time.GetElapsedTime(awaited.At) > after)
            {
                _missed++;
                _awaited.Dequeue();
            }
        }
    }
}
