namespace Slotwise.Data.Restores.Writing;

/// <summary>A ring buffer of the truncated keys of unanswered commands, so that an error can name its key.</summary>
sealed class SentKeys(int capacity)
{
    /// <summary>The bytes per key name in the ring buffer: one for the length, and the rest for the name.</summary>
    const int Width = 64;

    readonly byte[] _ring = new byte[capacity * Width];
    readonly bool[] _isTransaction = new bool[capacity];
    int _first;

    public int Capacity => capacity;

    public int Count { get; private set; }

    /// <summary>Whether the first key was sent in a transaction, whose reply has several lines.</summary>
    public bool IsFirstInTransaction => _isTransaction[_first];

    public void Add(ReadOnlySpan<byte> key, bool isInTransaction = false)
    {
        _isTransaction[(_first + Count) % capacity] = isInTransaction;
        var entry = _ring.AsSpan((_first + Count) % capacity * Width, Width);
        entry[0] = (byte)Math.Min(key.Length, Width);
        key[..Math.Min(key.Length, Width - 1)].CopyTo(entry[1..]);
        Count++;
    }

    public void RemoveFirst()
    {
        _first = (_first + 1) % capacity;
        Count--;
    }

    public string DescribeFirst()
    {
        Span<byte> name = stackalloc byte[Width];
        _ring.AsSpan((_first * Width) + 1, Width - 1).CopyTo(name);
        return $"a key {KeyText.FormatNames([KeyText.Quote(name[.._ring[_first * Width]], Width - 1)], isAll: true)}";
    }
}
