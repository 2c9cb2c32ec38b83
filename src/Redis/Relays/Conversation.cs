namespace Slotwise.Redis.Relays;

/// <summary>
/// Matches a connection's replies to its requests by counting both. Only requests whose replies matter are stored, so a
/// pipeline of ordinary commands costs no memory. If even the client could not count, as after a rejected CLIENT REPLY,
/// tracking stops: no later reply is treated as a topology, and a reply always counts as outstanding.
/// </summary>
sealed class Conversation
{
    const int MostRemembered = 4096;
    const int NoSlot = -1;

    readonly Queue<(long Position, RequestKind Kind, int Arguments)> _remembered = new();
    readonly Dictionary<long, RequestKind> _queuedTopologies = [];

    // State derived from requests.
    long _sent;
    long _sentUpToBlocking;
    bool _isInMulti;
    bool _isWatching;
    bool _repliesAreOff;
    bool _skipsNextReply;
    bool _hasAskedForSilence;
    bool _hasUncountedSync;

    // State derived from replies.
    long _answered;
    long _queued;
    int _confirmed;
    int _slotJustLeft = NoSlot;
    Subscriptions _subscriptions;

    public bool HasGivenUp { get; private set; }

    public bool IsResp3 { get; private set; }

    public bool IsMonitoring { get; private set; }

    /// <summary>Whether the server has executed a request. Before a login it accepts only RESET and QUIT.</summary>
    public bool HasServed { get; private set; }

    public bool OwesReply => _answered < _sent;

    public bool OwesBlockingReply => _answered < _sentUpToBlocking;

    public bool IsInTransaction => _isInMulti || _isWatching;

    /// <summary>Whether the client should wait for replies before it sends more.</summary>
    public bool IsFull => _remembered.Count >= MostRemembered;

    /// <summary>Whether the next reply starts a replication stream, unless it is an error.</summary>
    public bool ExpectsReplication => _hasUncountedSync || Due == RequestKind.Sync;

    /// <summary>Whether arrays are pub/sub pushes. In RESP2, a subscriber receives no stored values.</summary>
    public bool ArraysArePushes => !IsResp3 && (_subscriptions.Any || Due.ChangesSubscriptions());

    /// <summary>The kind of the oldest request that has no reply yet.</summary>
    public RequestKind Due => _remembered.TryPeek(out var request) && request.Position == _answered ? request.Kind : RequestKind.Ordinary;

    /// <summary>Returns the kind of the queued request at an index of the next EXEC reply.</summary>
    public RequestKind QueuedAt(long index) => _queuedTopologies.Count == 0 ? RequestKind.Ordinary : _queuedTopologies.GetValueOrDefault(index);

    public void Send(RequestKind kind, int arguments)
    {
        // Servers differ in how they handle CLIENT REPLY before an empty request and inside MULTI.
        var isUnclear = kind == RequestKind.Empty ? _skipsNextReply : _isInMulti && kind is RequestKind.ReplyOn or RequestKind.ReplyOff or RequestKind.ReplySkip;
        var isSilent = Follow(kind);
        if (HasGivenUp || isUnclear || (isSilent && kind.ChangesReplies()))
        {
            _hasUncountedSync |= kind == RequestKind.Sync;
            kind = RequestKind.Uncountable;
            isSilent = HasGivenUp;
        }

        if (isSilent)
        {
            return;
        }

        if (kind.AsksForTopology() || kind.ChangesReplies())
        {
            _remembered.Enqueue((_sent, kind, arguments));
            HasGivenUp = kind == RequestKind.Uncountable;
        }

        _sent++;
        _sentUpToBlocking = kind == RequestKind.Blocking ? _sent : _sentUpToBlocking;
        SkipSecondMonitor();
    }

    /// <summary>Handles a simple string reply, passed without its plus sign.</summary>
    public void ReceiveStatus(ReadOnlySpan<byte> text)
    {
        var due = Due;
        if (!text.SequenceEqual("QUEUED"u8))
        {
            IsMonitoring |= due == RequestKind.Monitor;
            if (due == RequestKind.Reset)
            {
                (IsMonitoring, IsResp3, _subscriptions) = (false, false, default);
            }

            var hadServed = HasServed;
            ReceiveValue(isMap: false);
            HasServed = hadServed || !text.SequenceEqual("RESET"u8);
            return;
        }

        // A subscription inside MULTI adds more items to the EXEC reply than its header announces.
        if (due.ChangesReplies() || _queuedTopologies.Count >= MostRemembered)
        {
            GiveUp();
        }
        else if (due.AsksForTopology())
        {
            _queuedTopologies[_queued] = due;
        }

        _queued++;
        Answer();
    }

    /// <summary>Handles an error reply, passed without its minus sign.</summary>
    public void ReceiveError(ReadOnlySpan<byte> text)
    {
        if (_hasAskedForSilence && MayRefuseSilence(text))
        {
            GiveUp();
        }
        else if (_slotJustLeft != NoSlot && Ascii.Equals(text[..(text.LastIndexOf((byte)' ') + 1)], $"MOVED {_slotJustLeft} "))
        {
            // The slot moved before SUNSUBSCRIBE arrived. The earlier confirmation was unsolicited; this is the reply.
            _slotJustLeft = NoSlot;
        }
        else if (text.StartsWith("EXECABORT"u8))
        {
            ReceiveValue(isMap: false);
        }
        else
        {
            Answer();
        }
    }

    /// <summary>Handles any other reply.</summary>
    public void ReceiveValue(bool isMap)
    {
        HasServed = true;
        IsResp3 = Due == RequestKind.Hello ? isMap : IsResp3;
        _queued = 0;
        _queuedTopologies.Clear();
        Answer();
    }

    /// <summary>Handles a pub/sub confirmation. A request gets one per channel, and some are unsolicited.</summary>
    public void ReceiveConfirmation(RequestKind kind, int? slot, long count)
    {
        HasServed = true;
        var left = _subscriptions.Confirm(kind, count);
        if (kind != Due)
        {
            return;
        }

        var channels = _remembered.Peek().Arguments;
        if (channels == 0 ? left == 0 : ++_confirmed == channels)
        {
            Answer();
            _slotJustLeft = kind == RequestKind.ShardUnsubscribe && channels > 0 && OwesReply ? slot ?? NoSlot : NoSlot;
        }
    }

    static bool MayRefuseSilence(ReadOnlySpan<byte> error) =>
        error.StartsWith("NOAUTH "u8) || error.StartsWith("BUSY "u8) || error.IndexOf("'client|reply'"u8) >= 0
        || Encoding.ASCII.GetString(error).StartsWith("ERR unknown command 'client'", StringComparison.OrdinalIgnoreCase);

    // Updates the request state, and returns true if the request gets no reply.
    bool Follow(RequestKind kind)
    {
        var isSkipped = _skipsNextReply;
        _skipsNextReply = false;
        switch (kind)
        {
            case RequestKind.Empty:
                return true;
            case RequestKind.ReplyOn:
                _repliesAreOff = false;
                return false;
            case RequestKind.ReplyOff or RequestKind.ReplySkip:
                _repliesAreOff |= kind == RequestKind.ReplyOff;
                _skipsNextReply = !_repliesAreOff;
                _hasAskedForSilence = true;
                return true;
            case RequestKind.Multi:
                _isInMulti = true;
                break;
            case RequestKind.Watch or RequestKind.Unwatch:
                _isWatching = kind == RequestKind.Watch;
                break;
            case RequestKind.EndOfMulti or RequestKind.Reset:
                _isInMulti = _isWatching = false;
                _repliesAreOff &= kind != RequestKind.Reset;
                break;
        }

        return isSkipped || _repliesAreOff;
    }

    void Answer()
    {
        var due = Due;
        _confirmed = 0;
        _slotJustLeft = NoSlot;

        // A server may send an unsolicited error before it closes the connection.
        if (due == RequestKind.Uncountable || !OwesReply)
        {
            return;
        }

        if (due != RequestKind.Ordinary)
        {
            _remembered.Dequeue();
        }

        _answered++;
        SkipSecondMonitor();
    }

    // A server does not reply to MONITOR if the client is already monitoring.
    void SkipSecondMonitor()
    {
        while (IsMonitoring && Due == RequestKind.Monitor)
        {
            _remembered.Dequeue();
            _answered++;
        }
    }

    void GiveUp()
    {
        _hasUncountedSync |= _remembered.Any(request => request.Kind == RequestKind.Sync);
        _remembered.Clear();
        _queuedTopologies.Clear();
        _remembered.Enqueue((_answered, RequestKind.Uncountable, 0));
        _sent++;
        HasGivenUp = true;
    }
}
