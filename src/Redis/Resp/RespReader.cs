using System.Buffers;
using System.Runtime.CompilerServices;

namespace Slotwise.Redis;

/// <summary>
/// Parses one connection's RESP2 and RESP3 replies incrementally, from input split at any byte. It keeps a partial
/// reply, so nothing is scanned twice. It cannot be used after an exception.
/// </summary>
public sealed class RespReader(RespLimits? limits = null)
{
    const int FirstBlobAllocation = 64 << 10;
    const int FirstItemsAllocation = 64;

    static readonly int ItemSize = Unsafe.SizeOf<RespValue>();

    readonly RespLimits _limits = limits ?? RespLimits.Default;
    readonly Stack<Collection> _open = new();
    Blob? _blob;
    long _charged;

    /// <summary>Advances the buffer past the consumed bytes. Returns false if the reply is incomplete.</summary>
    public bool TryRead(ref ReadOnlySequence<byte> buffer, out RespValue value)
    {
        while (true)
        {
            if (_blob is null)
            {
                if (!TryReadLine(ref buffer, out var line))
                {
                    value = default;
                    return false;
                }

                if (!TryStart(line, out value))
                {
                    continue;
                }
            }
            else if (!TryFillBlob(ref buffer, out value))
            {
                return false;
            }

            if (TryClose(ref value))
            {
                _charged = 0;
                return true;
            }
        }
    }

    bool TryReadLine(scoped ref ReadOnlySequence<byte> buffer, out RespLine line)
    {
        // The limit does not count the line feed.
        var longest = _limits.MaxLineBytes + 1;
        if (!RespLine.TryRead(buffer.FirstSpan, longest, out line)
            && !RespLine.TryRead(JoinLine(buffer, longest), longest, out line))
        {
            return false;
        }

        if (line.IsTruncated)
        {
            throw new RedisProtocolException($"a line is longer than {_limits.MaxLineBytes} bytes");
        }

        buffer = buffer.Slice(line.Length);
        return true;
    }

    // Copies a line that spans segments, once it is complete or too long.
    static byte[] JoinLine(ReadOnlySequence<byte> buffer, int longest)
    {
        var start = buffer.Slice(0, Math.Min(buffer.Length, longest));
        if (start.PositionOf((byte)'\n') is { } end)
        {
            return start.Slice(0, start.GetPosition(1, end)).ToArray();
        }

        return start.Length == longest ? start.ToArray() : [];
    }

    // Returns true if the line is a complete value.
    bool TryStart(in RespLine line, out RespValue value)
    {
        value = RespValue.Null;
        if (line.Count < 0)
        {
            return true;
        }

        if (line.BeginsBlob)
        {
            StartBlob(line);
            return false;
        }

        if (line.BeginsCollection)
        {
            return StartCollection(line, out value);
        }

        value = ValueOf(line);
        return true;
    }

    RespValue ValueOf(in RespLine line) => line.Type switch
    {
        RespType.SimpleString when line.Text.SequenceEqual("OK"u8) => RespValue.Ok,
        RespType.SimpleString => new RespValue(RespKind.SimpleString, Copy(line.Text)),
        RespType.Error => new RespValue(RespKind.Error, Copy(line.Text)),
        RespType.Integer when line.Number is { } number => RespValue.Integer(number),
        RespType.Null => RespValue.Null,
        RespType.Double when RespNumber.TryParseDouble(line.Text, out var real) => RespValue.Double(real),
        RespType.Boolean when line.Text is [(byte)'t' or (byte)'f'] => RespValue.Boolean(line.Text[0] == 't'),
        RespType.BigNumber => new RespValue(RespKind.BigNumber, Copy(line.Text)),
        _ => throw line.ToException(),
    };

    void StartBlob(in RespLine line)
    {
        var kind = line.Type switch
        {
            RespType.BulkError => RespKind.Error,
            RespType.VerbatimString => RespKind.VerbatimString,
            _ => RespKind.BulkString,
        };
        Charge(line.Count, 1);
        _blob = new Blob(kind, new byte[Math.Min(line.Count, FirstBlobAllocation)], (int)line.Count);
    }

    bool StartCollection(in RespLine line, out RespValue value)
    {
        value = default;
        RespKind? kind = line.Type switch
        {
            RespType.Array => RespKind.Array,
            RespType.Map => RespKind.Map,
            RespType.Set => RespKind.Set,
            RespType.Push => RespKind.Push,
            _ => null,
        };
        Charge(line.Items, ItemSize);
        if (line.Items == 0)
        {
            // Empty attributes are ignored.
            value = kind is null ? default : new RespValue(kind.Value, Array.Empty<RespValue>());
            return kind is not null;
        }

        if (_open.Count == _limits.MaxDepth)
        {
            throw new RedisProtocolException($"collections are nested deeper than {_limits.MaxDepth}");
        }

        var total = (int)line.Items;
        _open.Push(new Collection(kind, new RespValue[Math.Min(total, FirstItemsAllocation)], total));
        return false;
    }

    bool TryFillBlob(ref ReadOnlySequence<byte> buffer, out RespValue value)
    {
        value = default;
        var blob = _blob!;
        while (blob.Filled < blob.Length && !buffer.IsEmpty)
        {
            // Grow with the received data, not with the announced length.
            if (blob.Filled == blob.Bytes.Length)
            {
                Array.Resize(ref blob.Bytes, (int)Math.Min(blob.Length, blob.Bytes.Length * 2L));
            }

            var part = buffer.Slice(0, Math.Min(buffer.Length, blob.Bytes.Length - blob.Filled));
            part.CopyTo(blob.Bytes.AsSpan(blob.Filled));
            blob.Filled += (int)part.Length;
            buffer = buffer.Slice(part.End);
        }

        if (blob.Filled < blob.Length || buffer.Length < RespLine.EndLength)
        {
            return false;
        }

        Span<byte> end = stackalloc byte[RespLine.EndLength];
        buffer.Slice(0, RespLine.EndLength).CopyTo(end);
        if (!end.SequenceEqual("\r\n"u8))
        {
            throw new RedisProtocolException("a string is longer than its declared length");
        }

        if (blob.Kind == RespKind.VerbatimString && (blob.Length < 4 || blob.Bytes[3] != (byte)':'))
        {
            throw new RedisProtocolException("a verbatim string lacks its format");
        }

        buffer = buffer.Slice(RespLine.EndLength);
        value = new RespValue(blob.Kind, blob.Bytes);
        _blob = null;
        return true;
    }

    // Adds a value to its collection and closes all completed collections. Returns true if the reply is complete.
    bool TryClose(ref RespValue value)
    {
        while (_open.TryPeek(out var collection))
        {
            if (collection.Count == collection.Items.Length)
            {
                Array.Resize(ref collection.Items, (int)Math.Min(collection.Total, collection.Items.Length * 2L));
            }

            collection.Items[collection.Count++] = value;
            if (collection.Count < collection.Total)
            {
                return false;
            }

            _open.Pop();
            if (collection.Kind is not { } kind)
            {
                // Attributes are metadata about the next value, and are discarded.
                return false;
            }

            value = new RespValue(kind, collection.Items);
        }

        return true;
    }

    byte[] Copy(ReadOnlySpan<byte> text)
    {
        Charge(text.Length, 1);
        return text.ToArray();
    }

    void Charge(long count, int each)
    {
        if (count > _limits.MaxReplyBytes)
        {
            throw new RedisProtocolException($"a length of {count} is not within 0 to {_limits.MaxReplyBytes}");
        }

        _charged += count * each;
        if (_charged > _limits.MaxReplyBytes)
        {
            throw new RedisProtocolException($"a reply takes more than {_limits.MaxReplyBytes} bytes");
        }
    }

    sealed class Blob(RespKind kind, byte[] bytes, int length)
    {
        public readonly RespKind Kind = kind;
        public readonly int Length = length;
        public byte[] Bytes = bytes;
        public int Filled;
    }

    /// <summary>An incomplete collection. The kind is null for attributes.</summary>
    sealed class Collection(RespKind? kind, RespValue[] items, int total)
    {
        public readonly RespKind? Kind = kind;
        public readonly int Total = total;
        public RespValue[] Items = items;
        public int Count;
    }
}

/// <summary>
/// Limits for one reply, so that a server cannot exhaust memory. Announced lengths count before the data arrives. Redis
/// itself nests replies fewer than 10 levels deep.
/// </summary>
public sealed record RespLimits(int MaxReplyBytes = 64 << 20, int MaxDepth = 32, int MaxLineBytes = 64 << 10)
{
    public static readonly RespLimits Default = new();
}
