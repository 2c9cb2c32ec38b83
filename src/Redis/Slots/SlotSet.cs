using System.Collections;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Slotwise.Redis;

/// <summary>
/// An immutable set of hash slots, stored as a bitmap without leading and trailing zero words. One master's contiguous
/// range in a large cluster thus takes a few bytes, not 2 KB.
/// </summary>
public sealed class SlotSet : IEquatable<SlotSet>, IEnumerable<int>
{
    public const int SlotCount = 16384;

    internal const int WordCount = SlotCount / 64;

    public static readonly SlotSet Empty = new(0, []);

    public static readonly SlotSet Full = FromRange(0, SlotCount - 1);

    readonly int _offset;
    readonly ulong[] _words;

    SlotSet(int offset, ulong[] words)
    {
        _offset = offset;
        _words = words;
        var count = 0;
        foreach (var word in words)
        {
            count += BitOperations.PopCount(word);
        }

        Count = count;
    }

    public int Count { get; }

    public bool IsEmpty => Count == 0;

    public bool IsFull => Count == SlotCount;

    /// <summary>The maximal ranges of consecutive slots, in ascending order.</summary>
    public IEnumerable<SlotRange> Ranges
    {
        get
        {
            for (var first = NextSlot(0); first >= 0;)
            {
                var last = LastOfRun(first);
                yield return new SlotRange(first, last);
                first = NextSlot(last + 1);
            }
        }
    }

    public static SlotSet Of(params ReadOnlySpan<int> slots)
    {
        Span<ulong> bits = stackalloc ulong[WordCount];
        foreach (var slot in slots)
        {
            ThrowIfInvalidSlot(slot);
            bits[slot >> 6] |= 1UL << slot;
        }

        return FromBits(bits);
    }

    public static SlotSet UnionOf(IEnumerable<SlotSet> sets)
    {
        Span<ulong> bits = stackalloc ulong[WordCount];
        foreach (var set in sets)
        {
            for (var i = 0; i < set._words.Length; i++)
            {
                bits[set._offset + i] |= set._words[i];
            }
        }

        return FromBits(bits);
    }

    public static SlotSet FromRange(int first, int last)
    {
        Span<ulong> bits = stackalloc ulong[WordCount];
        SetRange(bits, first, last);
        return FromBits(bits);
    }

    /// <summary>Parses a list such as <c>0-5460,5462</c>. Spaces also separate, and the list may be empty.</summary>
    public static SlotSet Parse(string text)
    {
        var slots = new SlotSetBuilder();
        foreach (var part in text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries))
        {
            if (!SlotRange.TryParse(Encoding.UTF8.GetBytes(part), out var range))
            {
                throw new FormatException(
                    $"'{text}' is not a list of slot ranges: write for example 0-5460,5462 "
                    + $"with slots from 0 to {SlotCount - 1}.");
            }

            slots.Add(range.First, range.Last);
        }

        return slots.Build();
    }

    /// <summary>Returns false for a number outside the slot range.</summary>
    public bool Contains(int slot) => (uint)slot < SlotCount && (Word(slot >> 6) & (1UL << slot)) != 0;

    public SlotSet Union(SlotSet other)
    {
        if (other.IsSubsetOf(this))
        {
            return this;
        }

        if (IsSubsetOf(other))
        {
            return other;
        }

        var first = Math.Min(_offset, other._offset);
        var words = new ulong[Math.Max(End, other.End) - first];
        _words.CopyTo(words, _offset - first);
        var theirs = other._words;
        var place = words.AsSpan(other._offset - first, theirs.Length);
        for (var i = 0; i < place.Length; i++)
        {
            place[i] |= theirs[i];
        }

        return new SlotSet(first, words);
    }

    public SlotSet Except(SlotSet other)
    {
        if (!Overlaps(other))
        {
            return this;
        }

        Span<ulong> words = stackalloc ulong[_words.Length];
        _words.CopyTo(words);
        var theirs = other.Within(this);
        var place = words.Slice(Math.Max(0, other._offset - _offset), theirs.Length);
        for (var i = 0; i < place.Length; i++)
        {
            place[i] &= ~theirs[i];
        }

        return FromBits(words, _offset);
    }

    public SlotSet Intersect(SlotSet other)
    {
        var mine = Within(other);
        var theirs = other.Within(this);
        Span<ulong> words = stackalloc ulong[mine.Length];
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = mine[i] & theirs[i];
        }

        return FromBits(words, Math.Max(_offset, other._offset));
    }

    public SlotSet Complement() => Full.Except(this);

    public bool Overlaps(SlotSet other)
    {
        var mine = Within(other);
        var theirs = other.Within(this);
        for (var i = 0; i < mine.Length; i++)
        {
            if ((mine[i] & theirs[i]) != 0)
            {
                return true;
            }
        }

        return false;
    }

    public bool IsSubsetOf(SlotSet other)
    {
        for (var i = 0; i < _words.Length; i++)
        {
            if ((_words[i] & ~other.Word(_offset + i)) != 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The lowest slots, or all if there are fewer.</summary>
    public SlotSet Take(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        if (count >= Count)
        {
            return this;
        }

        Span<ulong> bits = stackalloc ulong[WordCount];
        for (var i = 0; count > 0; i++)
        {
            var word = _words[i];
            var surplus = BitOperations.PopCount(word) - count;
            for (; surplus > 0; surplus--)
            {
                word &= ~(1UL << BitOperations.Log2(word));
            }

            bits[_offset + i] = word;
            count -= BitOperations.PopCount(word);
        }

        return FromBits(bits);
    }

    /// <summary>The lowest slot that is <paramref name="from"/> or above, or -1.</summary>
    public int NextSlot(int from) => FirstBit(Math.Max(from, _offset * 64), End, 0);

    public bool Equals(SlotSet? other) =>
        other is not null && (ReferenceEquals(this, other) || (_offset == other._offset && _words.AsSpan().SequenceEqual(other._words)));

    public override bool Equals(object? obj) => Equals(obj as SlotSet);

    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.Add(_offset);
        hash.AddBytes(MemoryMarshal.AsBytes<ulong>(_words));
        return hash.ToHashCode();
    }

    public static bool operator ==(SlotSet? left, SlotSet? right) => left is null ? right is null : left.Equals(right);

    public static bool operator !=(SlotSet? left, SlotSet? right) => !(left == right);

    /// <summary>Such as <c>0-5460,5462</c>.</summary>
    public override string ToString() => string.Join(',', Ranges);

    public IEnumerator<int> GetEnumerator()
    {
        for (var slot = NextSlot(0); slot >= 0; slot = NextSlot(slot + 1))
        {
            yield return slot;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal static void SetRange(Span<ulong> bits, int first, int last)
    {
        ThrowIfInvalidSlot(first);
        ThrowIfInvalidSlot(last);
        ArgumentOutOfRangeException.ThrowIfLessThan(last, first);
        var firstWord = first >> 6;
        var lastWord = last >> 6;
        var head = ulong.MaxValue << first;
        var tail = ulong.MaxValue >> (63 - (last & 63));
        if (firstWord == lastWord)
        {
            bits[firstWord] |= head & tail;
            return;
        }

        bits[firstWord] |= head;
        bits[(firstWord + 1)..lastWord].Fill(ulong.MaxValue);
        bits[lastWord] |= tail;
    }

    internal static SlotSet FromBits(ReadOnlySpan<ulong> bits, int offset = 0)
    {
        var first = bits.IndexOfAnyExcept(0UL);
        return first < 0 ? Empty : new SlotSet(offset + first, bits[first..(bits.LastIndexOfAnyExcept(0UL) + 1)].ToArray());
    }

    static void ThrowIfInvalidSlot(int slot)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(slot);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(slot, SlotCount);
    }

    /// <summary>Returns the last slot of the range that contains this slot, which must be in the set.</summary>
    int LastOfRun(int slot) => FirstBit(slot, WordCount, ulong.MaxValue) is >= 0 and var gap ? gap - 1 : SlotCount - 1;

    /// <summary>The index, in the full bitmap of all slots, after the last 64-bit word that this set stores.</summary>
    int End => _offset + _words.Length;

    /// <summary>This set's bitmap words in the index range that the other set stores too.</summary>
    ReadOnlySpan<ulong> Within(SlotSet other)
    {
        var first = Math.Max(_offset, other._offset);
        var end = Math.Min(End, other.End);
        return first < end ? _words.AsSpan((first - _offset)..(end - _offset)) : [];
    }

    /// <summary>
    /// Returns the first slot at or after <c>from</c> that is in the set (if <paramref name="flip"/> is 0) or not in it
    /// (if all bits are 1). Returns -1 if there is none before the bitmap word <c>endWord</c>.
    /// </summary>
    int FirstBit(int from, int endWord, ulong flip)
    {
        for (var i = from >> 6; i < endWord; i++)
        {
            var word = (Word(i) ^ flip) & (i == from >> 6 ? ulong.MaxValue << from : ulong.MaxValue);
            if (word != 0)
            {
                return (i * 64) + BitOperations.TrailingZeroCount(word);
            }
        }

        return -1;
    }

    ulong Word(int index) => (uint)(index - _offset) < (uint)_words.Length ? _words[index - _offset] : 0;
}
