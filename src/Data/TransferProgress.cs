using System.Diagnostics;

namespace Slotwise.Data;

/// <summary>The progress of a backup or restore. Workers update it, and any thread may read it.</summary>
public sealed class TransferProgress
{
    long _bytes;
    long _keys;
    long _startedAt;

    /// <summary>What is being done, in a few words.</summary>
    public string Phase { get; private set; } = "connecting";

    public long Bytes => Interlocked.Read(ref _bytes);

    public long Keys => Interlocked.Read(ref _keys);

    /// <summary>The expected number of bytes; zero while unknown.</summary>
    public long TotalBytes { get; private set; }

    public long TotalKeys { get; private set; }

    /// <summary>The estimated time left; null during the first MiB, whose rate is not representative.</summary>
    public TimeSpan? TimeLeft => Bytes is > 1 << 20 and var done && TotalBytes >= done
        ? Stopwatch.GetElapsedTime(_startedAt) * ((double)(TotalBytes - done) / done)
        : null;

    internal void Begin(string phase, long bytes = 0, long keys = 0)
    {
        Phase = phase;
        TotalBytes = bytes;
        TotalKeys = keys;
        _bytes = 0;
        _keys = 0;
        _startedAt = Stopwatch.GetTimestamp();
    }

    internal void AddBytes(long count) => Interlocked.Add(ref _bytes, count);

    internal void AddKey() => Interlocked.Increment(ref _keys);
}
