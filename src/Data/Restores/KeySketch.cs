using System.IO.Hashing;

namespace Slotwise.Data.Restores;

/// <summary>The smallest hashes of a file's keys. Files that share many keys share some of these.</summary>
sealed class KeySketch
{
    const int Size = 64;

    readonly SortedSet<ulong> _smallest = [];
    ulong _bound = ulong.MaxValue;

    public void Add(ReadOnlySpan<byte> key)
    {
        if (XxHash3.HashToUInt64(key) is var hash && hash < _bound && _smallest.Add(hash) && _smallest.Count > Size)
        {
            _bound = _smallest.Max;
            _smallest.Remove(_bound);
        }
    }

    public bool Overlaps(KeySketch other) => _smallest.Overlaps(other._smallest);
}
