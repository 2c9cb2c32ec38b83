using System.Runtime.InteropServices;

namespace Slotwise.Redis.Relays;

/// <summary>A run of bytes from the server that the relay handles as a unit.</summary>
/// <param name="Length">Zero if more input is needed.</param>
/// <param name="Topology">The kind of topology request that the bytes answer, if any.</param>
/// <param name="IsRedirection">Whether the bytes are one complete MOVED or ASK error.</param>
/// <param name="EndsTopology">Whether the bytes complete the topology reply.</param>
readonly record struct ReplySegment(
    int Length, RequestKind Topology = RequestKind.Ordinary, bool IsRedirection = false, bool EndsTopology = false);

/// <summary>Finds the replies with addresses in a server's output, split at any byte, without buffering.</summary>
sealed class ReplyScanner(ReplyTracker tracker)
{
    // Lines and channel names up to this length are parsed only once they are complete.
    const int MaxTextLength = 512;

    readonly List<Collection> _open = [];
    long _blobLeft;
    bool _isInLongLine;
    bool _isRaw;

    RequestKind _topology;
    int _topologyDepth;

    // The type and item count of the top-level RESP collection being read, and its fields if it is a pub/sub push.
    RespType _type;
    long _items;
    Push? _push;

    public bool IsBetweenReplies => _open.Count == 0 && !IsInValue && !_isRaw;

    bool IsInValue => _blobLeft > 0 || _isInLongLine;

    long Index => _items - _open[0].Left;

    /// <summary>Returns the first segment of the input. The caller passes the remainder to the next call.</summary>
    public ReplySegment Next(ReadOnlySpan<byte> input)
    {
        var at = 0;
        while (at < input.Length)
        {
            var rest = input[at..];
            _isRaw |= IsBetweenReplies && (RespType)rest[0] != RespType.Error && tracker.ExpectsReplication;
            if (_isRaw)
            {
                return new ReplySegment(input.Length, _topology, EndsTopology: TryEndTopology());
            }

            if (IsInValue)
            {
                at += SkipValue(rest);
            }
            else
            {
                if (!RespLine.TryRead(rest, MaxTextLength, out var line))
                {
                    break;
                }

                if (_topology == RequestKind.Ordinary)
                {
                    var isRedirection =
                        line is { Type: RespType.Error, IsTruncated: false } && IsRedirection(line.Text);
                    var topology = TopologyOf(line.Type);
                    if ((isRedirection || topology != RequestKind.Ordinary) && at > 0)
                    {
                        break;
                    }

                    if (isRedirection)
                    {
                        TryRead(line, rest[line.Length..]);
                        return new ReplySegment(line.Length, IsRedirection: true);
                    }

                    _topology = topology;
                    _topologyDepth = _open.Count;
                }

                if (!TryRead(line, rest[line.Length..]))
                {
                    break;
                }

                at += line.Length;
            }

            if (_topology != RequestKind.Ordinary && !IsInValue && _open.Count <= _topologyDepth)
            {
                return new ReplySegment(at, _topology, EndsTopology: TryEndTopology());
            }
        }

        return new ReplySegment(at, _topology);
    }

    /// <summary>
    /// Stops marking the current reply, such as that to CLUSTER SLOTS, as one whose addresses are to be rewritten.
    /// Returns false if no such reply was being read.
    /// </summary>
    public bool TryEndTopology()
    {
        var hadBegun = _topology != RequestKind.Ordinary;
        _topology = RequestKind.Ordinary;
        return hadBegun;
    }

    static bool IsRedirection(ReadOnlySpan<byte> error) => error.StartsWith("MOVED "u8) || error.StartsWith("ASK "u8);

    static bool BeginsWithTime(ReadOnlySpan<byte> text) => !text.IsEmpty && char.IsAsciiDigit((char)text[0]);

    RequestKind TopologyOf(RespType type)
    {
        var kind = type is not (RespType.Array or RespType.BulkString or RespType.VerbatimString) ? RequestKind.Ordinary
            : _open.Count == 0 ? tracker.OldestPending
            : _open.Count == 1 && _type == RespType.Array ? tracker.QueuedAt(Index)
            : RequestKind.Ordinary;
        return kind.AsksForTopology() && !tracker.ArraysArePushes ? kind : RequestKind.Ordinary;
    }

    int SkipValue(ReadOnlySpan<byte> rest)
    {
        if (_isInLongLine)
        {
            return RespLine.MeasureRest(rest, out _isInLongLine);
        }

        var length = (int)Math.Min(_blobLeft, rest.Length);
        _blobLeft -= length;
        return length;
    }

    // Handles the header line of one RESP value, and counts the value as a reply or as an item of the open collection.
    // Returns false if more input is needed.
    bool TryRead(in RespLine line, ReadOnlySpan<byte> following)
    {
        _isInLongLine = line.IsTruncated;
        switch (line.Type)
        {
            case RespType.Invalid:
                _isRaw = true;
                return true;
            case RespType.SimpleString when tracker.IsMonitoring && BeginsWithTime(line.Text):
                return true;
            case RespType.SimpleString when _open.Count == 0:
                tracker.ReceiveStatus(line.Text);
                return true;
            case RespType.Error when _open.Count == 0:
                tracker.ReceiveError(line.Text);
                return true;
            case RespType.Integer when _push is { } push && _open.Count == 1 && line.Number is { } count:
                _push = push with { Count = count };
                break;
            case var _ when line is { BeginsBlob: true, Count: >= 0 }:
                if (_push is not null && _open.Count == 1 && Index < 2 && line.Count <= MaxTextLength)
                {
                    if (following.Length < line.Count)
                    {
                        return false;
                    }

                    ReadPushed(following[..(int)line.Count]);
                }

                _blobLeft = line.Count + RespLine.EndLength;
                break;
            case var type when line.BeginsCollection:
                Open(type, line.Items);
                return true;
        }

        if (_open.Count == 0)
        {
            tracker.ReceiveValue(isMap: false);
        }
        else
        {
            CountItem();
        }

        return true;
    }

    // Reads one of the first two items of a pub/sub push: its type, such as "subscribe", and then its channel.
    void ReadPushed(ReadOnlySpan<byte> item)
    {
        if (Index == 1)
        {
            _push = _push is { Kind: RequestKind.ShardUnsubscribe } push ? push with { Slot = SlotHash.Of(item) } : _push;
        }
        else if (_type == RespType.Array && item.SequenceEqual("pong"u8))
        {
            _push = null;
        }
        else if (item.Length <= RequestKinds.MaxWordLength)
        {
            Span<char> word = stackalloc char[item.Length];
            Encoding.Latin1.GetChars(item, word);
            _push = new Push(RequestKinds.Of(word, [], [], words: 1));
        }
    }

    void Open(RespType type, long items)
    {
        if (_open.Count == 0)
        {
            _type = type;
            _items = items;
            var isPush = type == RespType.Push || (type == RespType.Array && tracker.ArraysArePushes);
            _push = isPush ? default(Push) : null;
        }

        // Attributes and pushes can appear inside an EXEC reply, but do not count as its items.
        _open.Add(new Collection(Math.Max(items, 1), IsItem: type is not (RespType.Attributes or RespType.Push)));
        if (items <= 0)
        {
            CountItem();
        }
    }

    void CountItem()
    {
        while (--CollectionsMarshal.AsSpan(_open)[^1].Left == 0)
        {
            var isItem = _open[^1].IsItem;
            _open.RemoveAt(_open.Count - 1);
            if (_open.Count == 0)
            {
                EndOutermost();
            }

            if (_open.Count == 0 || !isItem)
            {
                return;
            }
        }
    }

    void EndOutermost()
    {
        if (_push is { } push && push.Kind.ChangesSubscriptions())
        {
            tracker.ReceiveConfirmation(push.Kind, push.Slot, push.Count);
        }
        else if (_push is null && _type != RespType.Attributes)
        {
            tracker.ReceiveValue(isMap: _type == RespType.Map);
        }

        _push = null;
    }

    record struct Collection(long Left, bool IsItem);

    readonly record struct Push(RequestKind Kind, int? Slot = null, long Count = 0);
}
