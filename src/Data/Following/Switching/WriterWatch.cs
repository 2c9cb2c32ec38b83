using Slotwise.Data.Following.State;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// Detects writers during a switchover from a source that stays writable. The source's write counter covers all its
/// applications, so on a shared source the counter can only prove that nobody has written.
/// </summary>
sealed class WriterWatch
{
    readonly FollowerStatus _status;
    readonly WriteCounters _counters;
    readonly IReadOnlyList<SourceShard> _shards;
    readonly Action _check;
    readonly CancellationToken _token;
    readonly DateTimeOffset _since;
    bool _mayHaveCounted;

    /// <param name="check">Called during a long scan. It can abort the scan by throwing.</param>
    public WriterWatch(FollowContext context, WriteCounters counters, IReadOnlyList<SourceShard> shards, Action check)
    {
        _status = context.Status;
        _counters = counters;
        _shards = shards;
        _check = check;
        _token = context.Token;
        _since = context.Now;
        counters.Poll(shards);
        Digest = IsShared && !HasStream ? new(shards, check, context.Platform, context.Token) : null;
    }

    /// <summary>
    /// A digest of the copied keys, against which later scans detect writes. Null unless other applications share the
    /// source and it offers no replication stream.
    /// </summary>
    public KeyDigest? Digest { get; }

    bool IsShared => _status.Report.IsShared;

    bool HasStream => _status.Feeds.All(feed => feed.ScanDuration is null);

    /// <summary>Checks for writes by the counters and the replication stream alone, without reading keys.</summary>
    public SourceWrites QuickCheck()
    {
        var counted = _counters.Poll(_shards);
        _mayHaveCounted |= counted != SourceWrites.None;
        if (_status.WrittenAt > _since)
        {
            return SourceWrites.Seen;
        }

        if (!IsShared)
        {
            return counted ?? throw new TransferException(
                Failure.Interrupted, "the source has saved or restarted, which resets its count of writes");
        }

        return _mayHaveCounted ? SourceWrites.Unknown : SourceWrites.None;
    }

    /// <summary>
    /// Returns whether clients still wrote to the source during the switchover. Call this after the last write has
    /// reached the target.
    /// </summary>
    public SourceWrites Conclude()
    {
        var writes = QuickCheck();
        if (writes != SourceWrites.Unknown || !IsShared)
        {
            return writes;
        }

        return Digest is not null ? Digest.Compare(_shards, _check, _token)
            : !HasStream ? SourceWrites.Unknown
            : _status.ChangedAt > _since ? SourceWrites.LikeExpiry
            : SourceWrites.NoneChosen;
    }
}
