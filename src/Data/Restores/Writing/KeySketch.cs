using System.IO.Hashing;

namespace Slotwise.Data.Restores.Writing;

/// <summary>The smallest hashes of a file's keys (MinHash). Files that share many keys share some of them.</summary>
sealed class KeySketch
{
    const int Size = 64;

    readonly SortedSet<ulong> _smallest = [];
    ulong _bound = ulong.MaxValue;

    public void Add(ulong database, ReadOnlySpan<byte> key)
    {
        var hash = XxHash3.HashToUInt64(key, (long)database);
        if (hash < _bound && _smallest.Add(hash) && _smallest.Count > Size)
        {
            _bound = _smallest.Max;
            _smallest.Remove(_bound);
        }
    }

    public bool Overlaps(KeySketch other) => _smallest.Overlaps(other._smallest);

    /// <summary>Whether more than about half of this RDB file's keys are also in the other file.</summary>
    public bool IsMostlyIn(KeySketch other) => ShareIn(other) > 0.5;

    /// <summary>Estimates the fraction of this RDB file's keys that the other file also has.</summary>
    public double ShareIn(KeySketch other)
    {
        var sample = _smallest.Where(hash => hash < other._bound).ToList();
        return (double)sample.Count(other._smallest.Contains) / Math.Max(1, sample.Count);
    }
}
