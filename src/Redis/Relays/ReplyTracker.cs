namespace Slotwise.Redis.Relays;

/// <summary>
/// Matches a connection's replies to its requests by counting both. Only requests whose replies matter are stored, so a
/// pipeline of ordinary commands costs no memory. If even the client could not count, as after a rejected CLIENT REPLY,
/// tracking stops: no later reply is treated as a topology, and a reply always counts as outstanding.
/// </summary>
sealed class ReplyTracker
{
    const int MaxTracked = 4096;
    const int NoSlot = -1;

    readonly Queue<(long Position, RequestKind Kind, int Arguments)> _tracked = new();
    readonly Dictionary<long, RequestKind> _queuedTopologies = [];

    // What the client has sent so far: the number of replies due, and modes such as MULTI and CLIENT REPLY.
    long _sent;
    long _sentUpToBlocking;
    bool _isInMulti;
    bool _isWatching;
    bool _repliesAreOff;
    bool _skipsNextReply;
    bool _hasDisabledReplies;
    bool _hasUncountedSync;

    // What the server has sent so far: the number of replies, queued commands and confirmed subscriptions.
    long _answered;
    long _queued;
    int _confirmed;
    int _slotJustLeft = NoSlot;
    Subscriptions _subscriptions;

    public bool HasLostTrack { get; private set; }

    public bool IsResp3 { get; private set; }

    public bool IsMonitoring { get; private set; }

    /// <summary>Whether the server has executed a request. Before a login it accepts only RESET and QUIT.</summary>
    public bool HasExecutedRequest { get; private set; }

    public bool HasPendingReply => _answered < _sent;

    public bool HasPendingBlockingReply => _answered < _sentUpToBlocking;

    public bool IsInTransaction => _isInMulti || _isWatching;

    /// <summary>
    /// Whether so many tracked requests await replies that the proxy should stop reading from the client.
    /// </summary>
    public bool IsFull => _tracked.Count >= MaxTracked;

    /// <summary>Whether the next reply starts a replication stream, unless it is an error.</summary>
    public bool ExpectsReplication => _hasUncountedSync || OldestPending == RequestKind.Sync;

    /// <summary>Whether arrays are pub/sub pushes. In RESP2, a subscriber receives no stored values.</summary>
    public bool ArraysArePushes => !IsResp3 && (_subscriptions.Any || OldestPending.ChangesSubscriptions());

    /// <summary>The kind of the oldest request that has no reply yet.</summary>
    public RequestKind OldestPending =>
        _tracked.TryPeek(out var request) && request.Position == _answered ? request.Kind : RequestKind.Ordinary;

    /// <summary>
    /// Returns which topology command, such as CLUSTER SLOTS, an item of the next EXEC reply answers; <c>Ordinary</c>
    /// for any other command.
    /// </summary>
    public RequestKind QueuedAt(long index) => _queuedTopologies.Count == 0 ? RequestKind.Ordinary : _queuedTopologies.GetValueOrDefault(index);

    public void Send(RequestKind kind, int arguments)
    {
        // Replies become unpredictable if CLIENT REPLY precedes an empty request or is inside MULTI: servers differ.
        var isUnclear = kind == RequestKind.Empty ? _skipsNextReply : _isInMulti && kind is RequestKind.ReplyOn or RequestKind.ReplyOff or RequestKind.ReplySkip;
        var hasNoReply = TrackRequest(kind);
        if (HasLostTrack || isUnclear || (hasNoReply && kind.ChangesReplies()))
        {
            _hasUncountedSync |= kind == RequestKind.Sync;
            kind = RequestKind.Uncountable;
            hasNoReply = HasLostTrack;
        }

        if (hasNoReply)
        {
            return;
        }

        if (kind.AsksForTopology() || kind.ChangesReplies())
        {
            _tracked.Enqueue((_sent, kind, arguments));
            HasLostTrack = kind == RequestKind.Uncountable;
        }

        _sent++;
        _sentUpToBlocking = kind == RequestKind.Blocking ? _sent : _sentUpToBlocking;
        SkipSecondMonitor();
    }

    /// <summary>Handles a simple string reply, passed without its plus sign.</summary>
    public void ReceiveStatus(ReadOnlySpan<byte> text)
    {
        var oldest = OldestPending;
        if (!text.SequenceEqual("QUEUED"u8))
        {
            IsMonitoring |= oldest == RequestKind.Monitor;
            if (oldest == RequestKind.Reset)
            {
                (IsMonitoring, IsResp3, _subscriptions) = (false, false, default);
            }

            var hadExecuted = HasExecutedRequest;
            ReceiveValue(isMap: false);
            HasExecutedRequest = hadExecuted || !text.SequenceEqual("RESET"u8);
            return;
        }

        // Give up matching replies to requests if MULTI queues too many topology commands, or a command such as
        // SUBSCRIBE, which adds more items to the EXEC reply than its header announces.
        if (oldest.ChangesReplies() || _queuedTopologies.Count >= MaxTracked)
        {
            StopTracking();
        }
        else if (oldest.AsksForTopology())
        {
            _queuedTopologies[_queued] = oldest;
        }

        _queued++;
        CountReply();
    }

    /// <summary>Handles an error reply, passed without its minus sign.</summary>
    public void ReceiveError(ReadOnlySpan<byte> text)
    {
        if (_hasDisabledReplies && MayRejectClientReply(text))
        {
            StopTracking();
        }
        else if (_slotJustLeft != NoSlot && Ascii.Equals(text[..(text.LastIndexOf((byte)' ') + 1)], $"MOVED {_slotJustLeft} "))
        {
            // The slot moved before SUNSUBSCRIBE arrived. So the confirmation just seen came from the move, and this
            // MOVED error is the real reply to that request, which is already counted.
            _slotJustLeft = NoSlot;
        }
        else if (text.StartsWith("EXECABORT"u8))
        {
            ReceiveValue(isMap: false);
        }
        else
        {
            CountReply();
        }
    }

    /// <summary>Counts a reply that needs no special handling, unlike errors and pub/sub confirmations.</summary>
    public void ReceiveValue(bool isMap)
    {
        HasExecutedRequest = true;
        IsResp3 = OldestPending == RequestKind.Hello ? isMap : IsResp3;
        _queued = 0;
        _queuedTopologies.Clear();
        CountReply();
    }

    /// <summary>Handles a pub/sub confirmation. A request gets one per channel, and some are unsolicited.</summary>
    public void ReceiveConfirmation(RequestKind kind, int? slot, long count)
    {
        HasExecutedRequest = true;
        var left = _subscriptions.Confirm(kind, count);
        if (kind != OldestPending)
        {
            return;
        }

        var channels = _tracked.Peek().Arguments;
        if (channels == 0 ? left == 0 : ++_confirmed == channels)
        {
            CountReply();
            _slotJustLeft =
                kind == RequestKind.ShardUnsubscribe && channels > 0 && HasPendingReply ? slot ?? NoSlot : NoSlot;
        }
    }

    static bool MayRejectClientReply(ReadOnlySpan<byte> error) =>
        error.StartsWith("NOAUTH "u8) || error.StartsWith("BUSY "u8) || error.IndexOf("'client|reply'"u8) >= 0
        || Encoding.ASCII.GetString(error).StartsWith("ERR unknown command 'client'", StringComparison.OrdinalIgnoreCase);

    // Tracks the client's MULTI, WATCH and CLIENT REPLY modes. Returns true if the server will not answer the request.
    bool TrackRequest(RequestKind kind)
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
                _hasDisabledReplies = true;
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

    void CountReply()
    {
        var oldest = OldestPending;
        _confirmed = 0;
        _slotJustLeft = NoSlot;

        // Do not count a reply that matches no request, such as an error that a server sends before it disconnects.
        if (oldest == RequestKind.Uncountable || !HasPendingReply)
        {
            return;
        }

        if (oldest != RequestKind.Ordinary)
        {
            _tracked.Dequeue();
        }

        _answered++;
        SkipSecondMonitor();
    }

    // A server does not reply to MONITOR if the client is already monitoring.
    void SkipSecondMonitor()
    {
        while (IsMonitoring && OldestPending == RequestKind.Monitor)
        {
            _tracked.Dequeue();
            _answered++;
        }
    }

    void StopTracking()
    {
        _hasUncountedSync |= _tracked.Any(request => request.Kind == RequestKind.Sync);
        _tracked.Clear();
        _queuedTopologies.Clear();
        _tracked.Enqueue((_answered, RequestKind.Uncountable, 0));
        _sent++;
        HasLostTrack = true;
    }
}
