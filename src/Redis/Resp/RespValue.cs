namespace Slotwise.Redis;

/// <summary>One reply. Accessors accept the forms of RESP2 too: numbers as text, maps as flat arrays.</summary>
public readonly struct RespValue : IEquatable<RespValue>
{
    const int VerbatimPrefixLength = 4;

    /// <summary>The null reply, which equals <c>default</c>.</summary>
    public static readonly RespValue Null;

    public static readonly RespValue Ok = SimpleString("OK");

    // _content holds bytes, items or null. _number holds an integer, a boolean or the bits of a double.
    readonly object? _content;
    readonly long _number;

    internal RespValue(RespKind kind, byte[] bytes)
    {
        Kind = kind;
        _content = bytes;
    }

    internal RespValue(RespKind kind, RespValue[] items)
    {
        Kind = kind;
        _content = items;
    }

    internal RespValue(RespKind kind, long number)
    {
        Kind = kind;
        _number = number;
    }

    public RespKind Kind { get; }

    public bool IsNull => Kind == RespKind.Null;

    public bool IsError => Kind == RespKind.Error;

    /// <summary>The first word, such as <c>MOVED</c>; empty unless the reply is an error.</summary>
    public string ErrorCode => ErrorText.Split(' ', 2)[0];

    /// <summary>The error message including its code; empty unless the reply is an error.</summary>
    public string ErrorText => IsError ? Encoding.UTF8.GetString(Bytes) : "";

    /// <summary>The items of a collection, otherwise empty. A map alternates keys and values.</summary>
    public ReadOnlySpan<RespValue> Items => _content as RespValue[];

    /// <summary>The bytes of a string, big number or error; empty for any other reply.</summary>
    public ReadOnlySpan<byte> Bytes => AsMemory().Span;

    /// <summary>The items are not copied.</summary>
    public static RespValue Array(params RespValue[] items) => new(RespKind.Array, items);

    /// <summary>A bulk string.</summary>
    public static RespValue Text(string text) => new(RespKind.BulkString, Encoding.UTF8.GetBytes(text));

    /// <summary>A bulk string; the bytes are not copied.</summary>
    public static RespValue Blob(byte[] bytes) => new(RespKind.BulkString, bytes);

    /// <summary>The text must be a single line.</summary>
    public static RespValue SimpleString(string line) => new(RespKind.SimpleString, Encoding.UTF8.GetBytes(line));

    /// <summary>Such as <c>ERR Unknown node 0123</c>.</summary>
    public static RespValue Error(string line) => new(RespKind.Error, Encoding.UTF8.GetBytes(line));

    public static RespValue Integer(long number) => new(RespKind.Integer, number);

    public static RespValue Double(double number) => new(RespKind.Double, BitConverter.DoubleToInt64Bits(number));

    public static RespValue Boolean(bool value) => new(RespKind.Boolean, value ? 1 : 0);

    public ReadOnlyMemory<byte> AsMemory() => _content is byte[] bytes
        ? bytes.AsMemory(Kind == RespKind.VerbatimString ? VerbatimPrefixLength : 0)
        : default;

    /// <summary>Formats a scalar as redis-cli does. Returns null for null and for collections.</summary>
    public string? AsText() => Kind switch
    {
        RespKind.Integer => _number.ToString(CultureInfo.InvariantCulture),
        RespKind.Double => BitConverter.Int64BitsToDouble(_number).ToString(CultureInfo.InvariantCulture),
        RespKind.Boolean => _number != 0 ? "true" : "false",
        _ => _content is byte[]? Encoding.UTF8.GetString(Bytes) : null,
    };

    /// <summary>Reads an integer, a boolean, or a string that contains an integer.</summary>
    public bool TryGetInteger(out long number)
    {
        number = _number;
        return Kind switch
        {
            RespKind.Integer or RespKind.Boolean => true,
            RespKind.SimpleString or RespKind.BulkString or RespKind.BigNumber or RespKind.VerbatimString =>
                RespNumber.TryParseInteger(Bytes, out number),
            _ => false,
        };
    }

    /// <summary>Looks up a key in a map, or in a flat array of keys and values.</summary>
    public bool TryGetEntry(string key, out RespValue value)
    {
        var items = Items;
        for (var i = 0; i + 1 < items.Length; i += 2)
        {
            if (items[i].AsText() == key)
            {
                value = items[i + 1];
                return true;
            }
        }

        value = Null;
        return false;
    }

    public RespValue ThrowIfError() => IsError ? throw new RedisServerException(ErrorText) : this;

    public bool Equals(RespValue other) => Kind == other.Kind && _number == other._number && _content switch
    {
        byte[] bytes => other._content is byte[] theirs && bytes.AsSpan().SequenceEqual(theirs),
        RespValue[] items => other._content is RespValue[] theirs && items.AsSpan().SequenceEqual(theirs),
        _ => other._content is null,
    };

    public override bool Equals(object? obj) => obj is RespValue other && Equals(other);

    public override int GetHashCode() => HashCode.Combine(Kind, _number, Bytes.Length, Items.Length);

    public static bool operator ==(RespValue left, RespValue right) => left.Equals(right);

    public static bool operator !=(RespValue left, RespValue right) => !left.Equals(right);

    /// <summary>Formats the reply like redis-cli.</summary>
    public override string ToString() => Kind switch
    {
        RespKind.Null => "(nil)",
        RespKind.Error => "(error) " + ErrorText,
        RespKind.Array or RespKind.Map or RespKind.Set or RespKind.Push => "[" + string.Join(", ", Items.ToArray()) + "]",
        _ => AsText() ?? "",
    };
}
