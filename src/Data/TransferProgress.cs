using System.Diagnostics;

namespace Slotwise.Data;

/// <summary>How far a backup or a restore is. Workers add to it, and anybody may read it meanwhile.</summary>
public sealed class TransferProgress
{
    long _bytes;
    long _keys;
    long _startedAt;

    /// <summary>What is being done, in a few words.</summary>
    public string Phase { get; private set; } = "connecting";

    public long Bytes => Interlocked.Read(ref _bytes);

    public long Keys => Interlocked.Read(ref _keys);

    /// <summary>Zero while unknown.</summary>
    public long TotalBytes { get; private set; }

    public long TotalKeys { get; private set; }

    /// <summary>Null at first, as the pace of the first bytes says nothing.</summary>
    public TimeSpan? TimeLeft => Bytes is > 1 << 20 and var done && TotalBytes >= done
        ? Stopwatch.GetElapsedTime(_startedAt) * ((double)(TotalBytes - done) / done)
        : null;

    internal void Begin(string phase, long bytes = 0, long keys = 0) =>
        (Phase, TotalBytes, TotalKeys, _bytes, _keys, _startedAt) =
        (phase, bytes, keys, 0, 0, Stopwatch.GetTimestamp());

    internal void AddBytes(long count) => Interlocked.Add(ref _bytes, count);

    internal void AddKey() => Interlocked.Increment(ref _keys);
}
