using System.Runtime.CompilerServices;

namespace Slotwise.Redis;

/// <summary>
/// The header line that starts every RESP2 or RESP3 value. All readers share this parser, and differ in how much of the
/// following data they buffer.
/// </summary>
public readonly ref struct RespLine
{
    /// <summary>The length of CR LF, which also follows the bytes of a blob.</summary>
    public const int EndLength = 2;

    /// <summary>The maximum length of the header line of a blob or collection.</summary>
    public const int MaxHeaderLength = 1 + MaxDigits + EndLength;

    // The most digits in a RESP length. Doubling such a number, as for a map's keys and values, still fits a long.
    const int MaxDigits = 18;

    readonly ReadOnlySpan<byte> _bytes;

    RespLine(ReadOnlySpan<byte> bytes, RespType type, long count = 0)
    {
        _bytes = bytes;
        Type = type;
        Count = count;
    }

    public RespType Type { get; }

    /// <summary>The byte count of a blob or the entry count of a collection; -1 for RESP2 nulls.</summary>
    public long Count { get; }

    /// <summary>The number of input bytes consumed.</summary>
    public int Length => _bytes.Length;

    /// <summary>Whether the line was too long and is truncated.</summary>
    public bool IsTruncated => _bytes[^1] != '\n';

    public bool BeginsBlob => IsBlob(Type);

    public bool BeginsCollection => IsCollection(Type);

    /// <summary>How many values follow in a collection.</summary>
    public long Items => Type is RespType.Map or RespType.Attributes ? Count * 2 : Count;

    /// <summary>The line without its terminator.</summary>
    public ReadOnlySpan<byte> Content => _bytes switch
    {
        [.. var content, (byte)'\r', (byte)'\n'] => content,
        [.. var content, (byte)'\n'] => content,
        _ => _bytes,
    };

    /// <summary>The line without its type byte and terminator.</summary>
    public ReadOnlySpan<byte> Text => Type == RespType.Invalid ? Content : _bytes[1..^(IsTruncated ? 0 : EndLength)];

    /// <summary>The value of an integer, or the announced size of a blob or collection; otherwise null.</summary>
    public long? Number => Type switch
    {
        RespType.Integer when RespNumber.TryParseInteger(Text, out var number) => number,
        _ when BeginsBlob || BeginsCollection => Count,
        _ => null,
    };

    /// <summary>Reads the line at the beginning of the input. False when more bytes are needed.</summary>
    /// <param name="maxLength">Longer lines are truncated. At least <see cref="MaxHeaderLength"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryRead(ReadOnlySpan<byte> input, int maxLength, out RespLine line)
    {
        if (!TryReadCount(input, out line))
        {
            line = ReadText(input, maxLength);
        }

        return line.Length > 0;
    }

    /// <summary>Returns how many input bytes belong to the rest of a truncated line.</summary>
    public static int MeasureRest(ReadOnlySpan<byte> input, out bool continues)
    {
        var end = input.IndexOf((byte)'\n');
        continues = end < 0;
        return continues ? input.Length : end + 1;
    }

    /// <summary>Creates the exception for a malformed line. The message does not quote the line.</summary>
    public RedisProtocolException ToException() => new(_bytes switch
    {
        not [_, .., (byte)'\r', (byte)'\n'] => "a line is empty or does not end with CR LF",
        [var first, ..] when !HasCount((RespType)first) && !IsSimple((RespType)first) =>
            $"a reply begins with byte 0x{first:x2}, which is not a RESP type",
        _ => $"a number or length of {Content.Length - 1} bytes is malformed",
    });

    // Most lines have a few digits, so reading them is the quickest way to find the end.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static bool TryReadCount(ReadOnlySpan<byte> input, out RespLine line)
    {
        line = default;
        if (input.IsEmpty || !HasCount((RespType)input[0]))
        {
            return false;
        }

        var count = 0L;
        var end = 1;
        for (; end < input.Length && end <= MaxDigits && char.IsAsciiDigit((char)input[end]); end++)
        {
            count = (count * 10) + (input[end] - '0');
        }

        if (end == 1 || input[end..] is not [(byte)'\r', (byte)'\n', ..])
        {
            return false;
        }

        line = new RespLine(input[..(end + EndLength)], (RespType)input[0], count);
        return true;
    }

    static RespLine ReadText(ReadOnlySpan<byte> input, int maxLength)
    {
        var length = MeasureRest(input[..Math.Min(input.Length, maxLength)], out var isTruncated);
        if (isTruncated && length < maxLength)
        {
            return default;
        }

        var bytes = input[..length];
        var type = (RespType)bytes[0];
        if (IsSimple(type) && (isTruncated || bytes[^EndLength] == '\r'))
        {
            return new RespLine(bytes, type);
        }

        var isNull = HasCount(type) && type != RespType.Attributes && bytes[1..].SequenceEqual("-1\r\n"u8);
        return isNull ? new RespLine(bytes, type, count: -1) : new RespLine(bytes, RespType.Invalid);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static bool HasCount(RespType type) => IsBlob(type) || IsCollection(type);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static bool IsBlob(RespType type) => type is RespType.BulkString or RespType.BulkError or RespType.VerbatimString;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static bool IsCollection(RespType type) =>
        type is RespType.Array or RespType.Map or RespType.Set or RespType.Push or RespType.Attributes;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static bool IsSimple(RespType type) => type is RespType.SimpleString or RespType.Error or RespType.Integer
        or RespType.Null or RespType.Double or RespType.Boolean or RespType.BigNumber;
}
