namespace Slotwise.Data.Restores;

/// <summary>The beginnings of the keys whose commands await replies, so that a refusal can name its key.</summary>
sealed class SentKeys(int capacity)
{
    /// <summary>One byte for the length, and the rest for the name.</summary>
    const int Width = 64;

    readonly byte[] _ring = new byte[capacity * Width];
    int _first;

    public int Capacity => capacity;

    public int Count { get; private set; }

    public void Add(ReadOnlySpan<byte> key)
    {
        var place = _ring.AsSpan((_first + Count) % capacity * Width, Width);
        place[0] = (byte)Math.Min(key.Length, Width);
        key[..Math.Min(key.Length, Width - 1)].CopyTo(place[1..]);
        Count++;
    }

    public void RemoveFirst()
    {
        _first = (_first + 1) % capacity;
        Count--;
    }

    /// <summary>As redis-cli shows it.</summary>
    public string DescribeFirst()
    {
        var length = _ring[_first * Width];
        var name = _ring.Skip((_first * Width) + 1).Take(Math.Min((int)length, Width - 1))
            .Select(one => (char)one is < ' ' or > '~' or '\\' or '"' ? $"\\x{one:x2}" : $"{(char)one}");
        return $"the key \"{string.Concat(name)}{(length == Width ? "..." : "")}\"";
    }
}
