using System.Runtime.InteropServices;

namespace Slotwise.Data.Keys;

/// <summary>
/// Sums key sizes by prefix, and tracks the largest keys. Lossy counting bounds its memory: a prefix is dropped if it
/// has less than <see cref="KeptFraction"/> of the bytes added since it was first seen. So no prefix is undercounted by
/// more than that fraction of the total.
/// </summary>
public sealed class SizeTally
{
    public const int MaxNameLength = 256;
    const int MaxKeys = 10;
    const int MaxPrefixes = 20;
    const int MinPruneSize = 30_000;
    const double KeptFraction = 0.0005;
    const double ShownFraction = 0.01;

    /// <summary>The sums by prefix. Prefixes are Latin-1 strings, so each character is one byte.</summary>
    readonly Dictionary<string, (KeySum Sum, double BytesBefore)> _prefixes = new(StringComparer.Ordinal);
    readonly List<LargeKey> _largest = [];
    int _prunesAt = MinPruneSize;

    public KeySum Total { get; private set; }

    /// <summary>The largest keys, in descending order of size.</summary>
    public IReadOnlyList<LargeKey> Largest => _largest;

    internal int TableSize => _prefixes.Count;

    public void Add(ReadOnlySpan<byte> key, long bytes, bool expires, string? type = null)
    {
        var sum = new KeySum(1, bytes, expires ? 0 : 1, Variance: (double)bytes * bytes);
        Span<char> name = stackalloc char[KeyPrefixes.MaxLength];
        Encoding.Latin1.GetChars(key[..Math.Min(key.Length, name.Length)], name);
        foreach (var end in KeyPrefixes.FindEnds(key, stackalloc int[KeyPrefixes.MaxDepth]))
        {
            AddTo(name[..end], sum);
        }

        AddToTotal(sum);
        if (IsAmongLargest(bytes))
        {
            Offer(new(key[..Math.Min(key.Length, MaxNameLength + 1)].ToArray(), bytes, expires, type));
        }
    }

    /// <summary>Adds the sums of one shard, but not its largest keys.</summary>
    /// <param name="weight">The number of keys that each sampled key represents, or null if all were counted.</param>
    public void Add(SizeTally shard, double? weight)
    {
        foreach (var (prefix, (sum, _)) in shard._prefixes)
        {
            AddTo(prefix, sum.Scale(weight));
        }

        AddToTotal(shard.Total.Scale(weight));
    }

    /// <summary>Adds a key to the list of largest keys if it qualifies, without changing the size totals.</summary>
    public void Offer(LargeKey key)
    {
        if (IsAmongLargest(key.Bytes) && !_largest.Exists(known => known.Name.AsSpan().SequenceEqual(key.Name)))
        {
            _largest.Insert(_largest.FindLastIndex(known => known.Bytes >= key.Bytes) + 1, key);
            _largest.RemoveRange(Math.Min(MaxKeys, _largest.Count), Math.Max(0, _largest.Count - MaxKeys));
        }
    }

    /// <summary>Returns the top prefixes, largest first. One is omitted if a longer one covers all its keys.</summary>
    public List<(byte[] Prefix, KeySum Sum)> FindPrefixes()
    {
        var large = _prefixes.Select(entry => (Name: entry.Key, entry.Value.Sum))
            .Where(one => one.Sum.Bytes >= Total.Bytes * ShownFraction)
            .ToList();
        var distinct =
            from one in large
            where !large.Exists(longer => longer.Name.Length > one.Name.Length
                && longer.Name.StartsWith(one.Name, StringComparison.Ordinal)
                && longer.Sum.Keys > one.Sum.Keys - 0.5)
            orderby one.Sum.Bytes descending, one.Name.Length
            select (Encoding.Latin1.GetBytes(one.Name), one.Sum);
        return [.. distinct.Take(MaxPrefixes)];
    }

    bool IsAmongLargest(long bytes) => _largest.Count < MaxKeys || bytes > _largest[^1].Bytes;

    void AddTo(ReadOnlySpan<char> prefix, KeySum sum)
    {
        ref var entry = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _prefixes.GetAlternateLookup<ReadOnlySpan<char>>(), prefix, out var isKnown);
        entry = isKnown ? (entry.Sum.Plus(sum), entry.BytesBefore) : (sum, Total.Bytes);
    }

    void AddToTotal(KeySum added)
    {
        Total = Total.Plus(added);
        if (_prefixes.Count < _prunesAt)
        {
            return;
        }

        foreach (var (prefix, (sum, before)) in _prefixes)
        {
            if (sum.Bytes <= (Total.Bytes - before) * KeptFraction)
            {
                _prefixes.Remove(prefix);
            }
        }

        _prunesAt = Math.Max(MinPruneSize, 2 * _prefixes.Count);
    }
}

/// <param name="WithoutTtl">The number of keys without a TTL.</param>
/// <param name="Variance">The variance of the bytes, if they are estimated from a sample.</param>
public readonly record struct KeySum(double Keys, double Bytes, double WithoutTtl, double Variance)
{
    /// <summary>The margin of error of the bytes, at 95% confidence.</summary>
    public double Margin => 1.96 * Math.Sqrt(Variance);

    internal KeySum Plus(KeySum other) =>
        new(Keys + other.Keys, Bytes + other.Bytes, WithoutTtl + other.WithoutTtl, Variance + other.Variance);

    internal KeySum Scale(double? weight) =>
        weight is { } by ? new(Keys * by, Bytes * by, WithoutTtl * by, Variance * by * by) : this with { Variance = 0 };
}

/// <param name="Name">Cut to <see cref="SizeTally.MaxNameLength"/> + 1 bytes, so that a cut is detectable.</param>
public sealed record LargeKey(byte[] Name, long Bytes, bool Expires, string? Type);
