using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>What the threads of one follower share, and the report that follows from it.</summary>
sealed class FollowBoard(SlotRouter target, string sourceName, FollowReport inherited) : IDisposable
{
    /// <summary>A failover of either side passes without the user.</summary>
    static readonly TimeSpan PassesWithin = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly Dictionary<Feed, SlotSet> _held = [];
    readonly DateTimeOffset[] _syncedAt = [.. Enumerable.Repeat(inherited.SyncedAt ?? default, SlotSet.SlotCount)];
    readonly DateTimeOffset _startedAt = SteadyClock.Now;
    FollowReport _report = AcrossSlots.Inherit(inherited);
    DateTimeOffset _askedAt = SteadyClock.Now;
    DateTimeOffset _copiedAt = inherited.Phase == FollowPhase.Copying ? SteadyClock.Now : default;
    DateTimeOffset _recopiedAt;
    SlotSet _confirmed = SlotSet.Empty;

    public SlotRouter Target => target;

    public MovedSlots Moves { get; } = new(target);

    public FunctionCopy Functions { get; } = new();

    /// <summary>Changes whenever the target may have other marks than the feeds know.</summary>
    public string Lineup => $"{Moves.Doubts} {target.Lineup}";

    public string SourceName => sourceName;

    /// <summary>Outlasts the board, for the watch after a promotion.</summary>
    public required WriteCounters Counters { get; init; }

    public FollowOrders Orders { get; set; } = new();

    public IReadOnlyList<Feed> Feeds { get; set; } = [];

    public TransferException? Problem { get; set; }

    /// <summary>Bounds the memory of copies, and the forks of the source.</summary>
    public SemaphoreSlim Copies { get; } = new(Workers.Readers);

    /// <summary>Feeds hurry to confirm the writes from before this time.</summary>
    public DateTimeOffset WantedSync { get; set; }

    /// <summary>When a write other than a deletion last arrived. Expiry deletes without any writer.</summary>
    public DateTimeOffset WrittenAt { get; set; }

    /// <summary>The time before which this very process has seen every write arrive; null until it has.</summary>
    public DateTimeOffset? SyncedAt
    {
        get
        {
            lock (_gate)
            {
                return _confirmed.IsFull ? _syncedAt.Min() : null;
            }
        }
    }

    public FollowReport Report
    {
        get
        {
            lock (_gate)
            {
                return _report = Describe(_syncedAt.Min());
            }
        }
    }

    public void Change(Func<FollowReport, FollowReport> change)
    {
        lock (_gate)
        {
            _report = change(_report);
        }
    }

    /// <summary>Gives the feed those of the slots that no other feed writes to, and takes all others away.</summary>
    public SlotSet Hold(Feed feed, SlotSet slots)
    {
        lock (_gate)
        {
            _held.Remove(feed);
            var free = _held.Values.Aggregate(slots, (left, held) => left.Except(held));
            return free.IsEmpty ? free : _held[feed] = free;
        }
    }

    public void NoteSynced(SlotSet slots, DateTimeOffset at)
    {
        lock (_gate)
        {
            foreach (var slot in at < _startedAt ? SlotSet.Empty : slots)
            {
                _syncedAt[slot] = at;
            }

            _confirmed = at < _startedAt ? _confirmed : _confirmed.Union(slots);
        }
    }

    public void NoteCopy(DateTimeOffset at) => Change(report =>
    {
        _copiedAt = at;
        return report;
    });

    /// <summary>A move of many slots counts once.</summary>
    public void NoteRecopy(string what, string why) => Change(report =>
    {
        (var isNew, _recopiedAt) = (SteadyClock.Now - _recopiedAt > PassesWithin, SteadyClock.Now);
        var text = $"{what} were copied again at {_recopiedAt:yyyy-MM-dd HH:mm} UTC, as {why}";
        return isNew ? report with { Recopies = report.Recopies + 1, LastRecopy = text } : report;
    });

    public void Warn(string warning) =>
        Change(report => report with { Warnings = [.. (report.Warnings ?? []).Union([warning]).Take(8)] });

    /// <summary>A hazard stays, as a client may send its command only once a night.</summary>
    public void Note(Hazard hazard) => Change(report =>
    {
        var all = (report.Hazards ?? []).UnionBy([hazard], one => one.Kind)
            .Select(one => one.Kind == hazard.Kind ? one with { SeenAt = SteadyClock.Now } : one);
        return report with { Hazards = [.. all] };
    });

    /// <summary>Fails until the user approves.</summary>
    public void Require(Failure reason, Doubt doubt)
    {
        lock (_gate)
        {
            _askedAt = SteadyClock.Now;
            _report = Questions.Raise(_report, doubt, Orders.Approval);
            if (!Questions.IsApproved(_report, doubt))
            {
                throw new TransferException(reason, doubt.Situation) { IsQuestion = true };
            }
        }
    }

    public void Dispose() => Copies.Dispose();

    FollowReport Describe(DateTimeOffset syncedAt)
    {
        var (now, feeds) = (SteadyClock.Now, Feeds.Where(feed => !feed.IsRetired).ToList());
        var isPatient = now - syncedAt < PassesWithin || now - _startedAt < PassesWithin;
        var problem = feeds.Select(feed => feed.Problem).Prepend(Problem).OfType<TransferException>()
            .OrderBy(MayPass)
            .FirstOrDefault(problem => !(isPatient && MayPass(problem)));
        var isAnswered = SyncedAt > _askedAt;
        return _report with
        {
            At = now,
            Phase = _report.Phase >= FollowPhase.Closing ? _report.Phase
                : _report.Source is null ? FollowPhase.Checking
                : syncedAt == default || syncedAt < _copiedAt ? FollowPhase.Copying
                : feeds.Exists(feed => feed.Round is not null) ? FollowPhase.Scanning
                : FollowPhase.Streaming,
            Source = isAnswered ? sourceName : _report.Source,
            Question = isAnswered ? null : _report.Question,
            Doubts = isAnswered ? null : _report.Doubts,
            Reason = problem?.Reason.ToString(),
            Problem = (problem is { IsQuestion: true } ? Questions.Describe(_report) : null) ?? problem?.Message,
            SyncedAt = syncedAt == default ? null : syncedAt,
            LagBytes = feeds.Count == 0 ? _report.LagBytes : feeds.Sum(feed => feed.LagBytes),
            CopiedKeys = feeds.Sum(feed => Math.Min(feed.Progress.Keys, feed.Progress.TotalKeys)),
            TotalKeys = feeds.Sum(feed => feed.Progress.TotalKeys),
        };

        static bool MayPass(TransferException one) => one.MayPass || one.Reason == Failure.SourceUnreachable;
    }
}
