using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Writes one contiguous sequence of segments. If it cannot continue, it disconnects from the servers and uploads what
/// it has. The next run resumes from the store, as a new process would.
/// </summary>
sealed class ArchiveRun : IDisposable
{
    /// <summary>If the clock goes back by fewer seconds than this, the run waits for it to catch up.</summary>
    public const int MaxClockStepBack = 30;

    const int MaxFinalTries = 3;

    static readonly TimeSpan ArrivalTimeout = TimeSpan.FromMilliseconds(300);
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    static readonly ArchiveProblem Untimed = new(
        "UnreplayableCommands",
        "TS.INCRBY or TS.DECRBY is replicated without its time, so a restore of a second gives such series wrong "
        + "samples");

    readonly ArchiveContext _context;
    readonly IndexWriter _writer;
    readonly ChainLedger _chains;
    readonly SecondLedger _seconds;
    readonly SegmentSpool _spool;
    readonly BaseLoop _bases;
    readonly List<StreamTap> _taps = [];

    /// <summary>The Unix second in which the archiver last sampled the servers' offsets.</summary>
    long _second;

    /// <summary>
    /// The last Unix second in which a replication stream had a command whose result depends on when it is replayed,
    /// such as TS.INCRBY without a timestamp.
    /// </summary>
    long _untimedAt;

    public ArchiveRun(ArchiveContext context, IndexWriter writer, ForkBackoff forks)
    {
        var index = writer.Index;
        _context = context;
        _writer = writer;
        _second = Math.Max(context.Second, index.Last.Stamp);
        _chains = new ChainLedger(index.Chains);
        _seconds =
            new SecondLedger(index, _chains, stream => _taps.Find(tap => tap.Stream == stream)?.Recorder.MultiKey);
        _spool = new SegmentSpool(context, index.Run, index.Last);
        _bases = new BaseLoop(context, _chains, _spool, new BaseCopy(context, _chains, index.Run), forks);
    }

    public HistorySummary Outline => _writer.Index.Outline(_context.Owner);

    public long SpooledBytes => _spool.Bytes;

    public DateTimeOffset? OldestBaseAt =>
        _writer.Index.Newest?.Shards.Min(shard => shard.Base.At) is { } at ? HistoryTime.Of(at) : null;

    /// <summary>What Slotwise cannot read in a shard's last base; null if it can read them all.</summary>
    public string? UnreadableBase => _chains.All
        .Select(chain => chain.Bases is [.., { UnknownContent: { } content } last]
            ? $"a base from {last.Server} has {content}"
            : null)
        .FirstOrDefault(problem => problem is not null);

    /// <summary>Archives until it is stopped or cannot continue. A gap is a period that cannot be restored.</summary>
    /// <param name="gapCause">The cause of the gap before this run.</param>
    /// <returns>The cause of the gap after this run.</returns>
    public string Run(string gapCause, CancellationToken stop, CancellationToken abort)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(abort);
        var sweep = new HistorySweep(_context, _writer, _chains, reading.Token);
        Task[] workers =
        [
            Workers.Start(() => Upload(abort)),
            Workers.Start(() => _bases.Run(reading.Token)),
            Workers.Start(sweep.Run),
        ];
        _context.Problems.Set(ArchivePart.Spool, null);
        if (_writer.WhyNewBases is not null)
        {
            _context.Problems.Log($"taking new bases, as {_writer.WhyNewBases}");
        }

        _seconds.RecordMissed(_second, _writer.WhyNewBases ?? gapCause);
        try
        {
            TransferException.Catch(() => gapCause = SampleUntilStopped(workers, stop, reading.Token));
            return gapCause;
        }
        finally
        {
            reading.Cancel();
            _spool.Complete();
            Task.WhenAll([.. workers, .. _taps.Select(tap => tap.Work)]).Await();
            _taps.ForEach(tap => tap.Dispose());
        }
    }

    public void Dispose() => _spool.Dispose();

    string SampleUntilStopped(Task[] workers, CancellationToken stop, CancellationToken token)
    {
        FollowMasters(token);
        string? stopCause = null;
        var lastTries = 0;
        while (stopCause is null)
        {
            AwaitNextSecond(token);

            // Read the stop flag before sampling, so that the last archived second has all writes before the stop.
            var isStopped = stop.IsCancellationRequested;
            var hasGoneBack = _context.Second <= _second;
            if (!hasGoneBack)
            {
                Sample(token);
            }

            var isLast = isStopped && (_seconds.Settle() || ++lastTries == MaxFinalTries);
            Array.Find(workers, worker => worker.IsFaulted)?.Await();
            var obstacle = _spool.FindObstacle();
            if (obstacle is not null)
            {
                var message = $"archiving has stopped for now, as {obstacle}: check the store and the node's disk";
                _context.Problems.Set(ArchivePart.Spool, new($"{Failure.StoreUnavailable}", message));
            }

            stopCause = isLast ? "the archiver was stopped" : hasGoneBack ? "the clock went back" : obstacle;
            if (stopCause is not null || _second - _spool.Last.Stamp >= _context.Limits.SegmentSeconds)
            {
                CloseSegment();
            }
        }

        return stopCause;
    }

    void AwaitNextSecond(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        while (HistoryTime.Of(_second + 1) - _context.Sampler.Clock.Now is var left
            && left.TotalSeconds is > 0 and <= MaxClockStepBack + 1)
        {
            _context.Platform.Sleep(left + TimeSpan.FromMilliseconds(1), token);
        }
    }

    void Sample(CancellationToken token)
    {
        var second = _context.Second;
        if (second > _second + 1)
        {
            _seconds.RecordMissed(_second + 1, "the archiver was held up, or the clock jumped");
        }

        if (second > _second + MaxClockStepBack)
        {
            // After a jump in time, close the segment: a restore looks for a second only in files written soon after.
            CloseSegment();
        }

        _second = second;
        var orders = _context.Orders();
        var round = _context.Sampler.Sample(second, orders);
        _bases.BasesAfter = orders.BasesAfter;
        _chains.Observe(round.Samples);
        _seconds.Add(round);
        FollowMasters(token);
        while (!_seconds.Settle() && (_context.Sampler.Clock.Now - HistoryTime.Of(second)).Duration() < ArrivalTimeout)
        {
            _context.Platform.Sleep(PollInterval, token);
        }

        _chains.DropAbsent(round);
        ReportProblems(round);
    }

    void ReportProblems(SampleRound round)
    {
        var problem = _seconds.Problem;
        var unreachable = round.Unowned.IsEmpty ? null : ArchiveProblem.Of(_context.Sampler.PollError);
        var broken = _taps.Where(tap => round.Masters.Any(master => master.Stream == tap.Stream))
            .Select(tap => tap.Failure).FirstOrDefault(failure => failure is not null);
        _context.Problems.Set(ArchivePart.Samples, problem is null ? null : unreachable ?? problem);
        _context.Problems.Set(ArchivePart.Streams, problem is null ? null : ArchiveProblem.Of(broken));
        _context.Problems.Set(ArchivePart.Commands, _second - _untimedAt < HistoryRetention.Day ? Untimed : null);
    }

    void FollowMasters(CancellationToken token)
    {
        _chains.Observe(_context.Sampler.Latest);
        foreach (var ended in _taps.FindAll(tap => tap.Work.IsCompleted))
        {
            ended.Work.Await();
            ended.Dispose();
            _taps.Remove(ended);
        }

        foreach (var stream in _chains.All.Select(chain => chain.Stream).Except(_taps.ConvertAll(tap => tap.Stream)))
        {
            var recorder = new StreamRecorder(stream, _chains, _spool, RecordEvent);
            _taps.Add(new StreamTap(_context, _chains, recorder, token));
        }
    }

    void RecordEvent(StreamEvent seen)
    {
        switch (seen)
        {
            case StreamEvent.Flush:
                _seconds.RecordFlush(_context.Second);
                break;
            case StreamEvent.Restore:
                _seconds.RecordRestore(_context.Second);
                break;
            default:
                _untimedAt = _second;
                break;
        }
    }

    /// <summary>Closes the segment. The metadata is taken first, so the blocks contain all that it refers to.</summary>
    void CloseSegment()
    {
        var metadata = _seconds.TakeMetadata();
        _taps.ForEach(tap => tap.Recorder.EndBlock());
        _spool.Close(metadata, _second);
    }

    void Upload(CancellationToken abort)
    {
        var retry = new ArchiveRetry(_context.Platform, _context.Limits.RetryDelay, abort);
        while (_spool.AwaitOldest(abort) is { } segment
            && retry.Run(() => _context.Problems.Try(ArchivePart.Store, () => _writer.Store(segment, abort))))
        {
            _spool.RemoveOldest();
        }

        if (!abort.IsCancellationRequested)
        {
            _context.Problems.Try(ArchivePart.Store, () => _writer.MergeRuns([], abort));
        }
        else if (_spool.Waiting > 0)
        {
            _context.Problems.Log($"exiting with {Plural.Of(_spool.Waiting, "segment")} not uploaded to the store");
        }
    }
}
