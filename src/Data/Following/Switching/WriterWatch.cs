using Slotwise.Data.Following.State;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// Detects writers during a switchover from a source that stays writable. The source's write counter covers all its
/// applications, so on a shared source the counter can only prove that nobody has written.
/// </summary>
sealed class WriterWatch
{
    readonly FollowBoard _board;
    readonly WriteCounters _counters;
    readonly IReadOnlyList<SourceShard> _shards;
    readonly Action _check;
    readonly CancellationToken _token;
    readonly DateTimeOffset _since;
    bool _mayHaveCounted;

    /// <param name="check">Called during a long scan. It can abort the scan by throwing.</param>
    public WriterWatch(FollowContext context, WriteCounters counters, IReadOnlyList<SourceShard> shards, Action check)
    {
        _board = context.Board;
        _counters = counters;
        _shards = shards;
        _check = check;
        _token = context.Token;
        _since = context.Now;
        counters.Look(shards);
        Reading = IsShared && !HasStream ? new(shards, check, context.Ports, context.Token) : null;
    }

    /// <summary>The baseline scan of the selected keys. Null unless the source is shared and has no stream.</summary>
    public ChosenReading? Reading { get; }

    bool IsShared => _board.Report.IsShared;

    bool HasStream => _board.Feeds.All(feed => feed.Round is null);

    /// <summary>Checks for writes by the counters and the replication stream alone, without reading keys.</summary>
    public SourceWrites Glance()
    {
        var counted = _counters.Look(_shards);
        _mayHaveCounted |= counted != SourceWrites.None;
        if (_board.WrittenAt > _since)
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

    /// <summary>Returns the final verdict on writers. Call this after the last write has reached the target.</summary>
    public SourceWrites Conclude()
    {
        var writes = Glance();
        if (writes != SourceWrites.Unknown || !IsShared)
        {
            return writes;
        }

        return Reading is not null ? Reading.Compare(_shards, _check, _token)
            : !HasStream ? SourceWrites.Unknown
            : _board.ChangedAt > _since ? SourceWrites.LikeExpiry
            : SourceWrites.NoneChosen;
    }
}
