using Slotwise.Data.Following.Translating;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>What the threads of one follower tell each other, and the report that follows from it.</summary>
sealed class FollowBoard(string sourceName, FollowReport inherited, IPorts ports)
{
    /// <summary>A failover of either side passes without the user.</summary>
    static readonly TimeSpan PassesWithin = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly Dictionary<FeedState, SlotSet> _held = [];
    readonly DateTimeOffset[] _syncedAt = [.. Enumerable.Repeat(inherited.SyncedAt ?? default, SlotSet.SlotCount)];
    readonly DateTimeOffset _startedAt = ports.Now;
    FollowReport _report = AcrossSlots.Inherit(inherited);
    DateTimeOffset _askedAt = ports.Now;
    DateTimeOffset _copiedAt = inherited.Phase == FollowPhase.Copying ? ports.Now : default;
    DateTimeOffset _recopiedAt;
    SlotSet _confirmed = SlotSet.Empty;
    TransferException? _problem;

    public string SourceName => sourceName;

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>Whether the checks before the first key have passed, for this very choice.</summary>
    public bool HasBegun => _report.Source is not null && _report.Choice == Choice.Id;

    /// <summary>The orders in force. An attempt to switch over ends under the orders with which it began.</summary>
    public FollowOrders Orders { get; private set; } = new();

    public IReadOnlyList<FeedState> Feeds { get; private set; } = [];

    public bool CanCatchUp => Feeds is not [] && Feeds.All(feed => feed.IsRetired || feed.CanCatchUp);

    /// <summary>Feeds hurry to confirm the writes from before this time.</summary>
    public DateTimeOffset WantedSync { get; private set; }

    /// <summary>When a write other than a deletion last arrived. Expiry deletes without any writer.</summary>
    public DateTimeOffset WrittenAt { get; private set; }

    /// <summary>When a key last changed in any way, or slots were copied again.</summary>
    public DateTimeOffset ChangedAt { get; private set; }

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
                _report = Describe(_syncedAt.Min());
                return _report;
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

    /// <summary>What was known of the keys of an earlier choice says nothing of this one.</summary>
    public void Begin(long? leftBehind)
    {
        lock (_gate)
        {
            Array.Clear(_syncedAt);
            _report = _report with
            {
                Source = sourceName,
                Choice = Choice.Id,
                LeftBehind = leftBehind,
                IsShared = false,
                Question = null,
                Doubts = null,
            };
        }
    }

    public void TakeOrders(FollowOrders orders)
    {
        Orders = orders;
        Change(report => report with { Generation = orders.Generation });
    }

    public void ListFeeds(IReadOnlyList<FeedState> feeds) => Feeds = feeds;

    public void RequestSync() => WantedSync = ports.Now;

    /// <summary>Gives the feed those of the slots that no other feed writes to, and takes all others away.</summary>
    public SlotSet Hold(FeedState feed, SlotSet slots)
    {
        lock (_gate)
        {
            _held.Remove(feed);
            var free = _held.Values.Aggregate(slots, (left, held) => left.Except(held));
            if (!free.IsEmpty)
            {
                _held[feed] = free;
            }

            return free;
        }
    }

    /// <summary>No write is confirmed while keys stay behind without the user's word.</summary>
    public void NoteSynced(SourceMaster master, SlotSet slots, DateTimeOffset at)
    {
        if (master.OtherDatabase is not null)
        {
            NoteShared();
        }

        if (master.MissingChoice is null)
        {
            NoteSynced(slots, at);
        }
    }

    public void NoteSynced(SlotSet slots, DateTimeOffset at)
    {
        if (at < _startedAt)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var slot in slots)
            {
                _syncedAt[slot] = at;
            }

            _confirmed = _confirmed.Union(slots);
        }
    }

    public void NoteWrite() => WrittenAt = ports.Now;

    public void NoteChange() => ChangedAt = ports.Now;

    public void NoteShared() => Change(report => report with { IsShared = true });

    /// <summary>What keeps the follower as a whole from its work; null for nothing.</summary>
    public void NoteProblem(TransferException? problem) => _problem = problem;

    public void NoteCopy(DateTimeOffset at)
    {
        lock (_gate)
        {
            _copiedAt = at;
        }
    }

    /// <summary>A move of many slots counts once.</summary>
    public void NoteRecopy(string what, string why)
    {
        lock (_gate)
        {
            if (ports.Now - _recopiedAt > PassesWithin)
            {
                var text = $"{what} were copied again at {ports.Now:yyyy-MM-dd HH:mm} UTC, as {why}";
                _report = _report with { Recopies = _report.Recopies + 1, LastRecopy = text };
            }

            _recopiedAt = ports.Now;
            NoteChange();
        }
    }

    public void Warn(string warning) =>
        Change(report => report with { Warnings = [.. (report.Warnings ?? []).Union([warning]).Take(8)] });

    /// <summary>A hazard stays, as a client may send its command only once a night.</summary>
    public void Note(Hazard hazard) => Change(report =>
    {
        var all = (report.Hazards ?? []).UnionBy([hazard], one => one.Kind)
            .Select(one => one.Kind == hazard.Kind ? one with { SeenAt = ports.Now } : one);
        return report with { Hazards = [.. all] };
    });

    /// <summary>Fails until the user approves.</summary>
    public void Require(Failure reason, Doubt doubt)
    {
        lock (_gate)
        {
            _askedAt = ports.Now;
            _report = Questions.Raise(_report, doubt, Orders.Approval);
            if (!Questions.IsApproved(_report, doubt))
            {
                throw new TransferException(reason, doubt.Situation) { IsQuestion = true };
            }
        }
    }

    FollowReport Describe(DateTimeOffset syncedAt)
    {
        var now = ports.Now;
        var feeds = Feeds.Where(feed => !feed.IsRetired).ToList();
        var isPatient = now - syncedAt < PassesWithin || now - _startedAt < PassesWithin;
        var problem = feeds.Select(feed => feed.Problem).Prepend(_problem).OfType<TransferException>()
            .OrderBy(MayPass)
            .FirstOrDefault(problem => !(isPatient && MayPass(problem)));
        var isAnswered = SyncedAt > _askedAt;
        return _report with
        {
            At = now,
            Phase = _report.Phase >= FollowPhase.Closing ? _report.Phase
                : !HasBegun ? FollowPhase.Checking
                : syncedAt == default || syncedAt < _copiedAt ? FollowPhase.Copying
                : feeds.Exists(feed => feed.Round is not null) ? FollowPhase.Scanning
                : FollowPhase.Streaming,
            Source = isAnswered ? sourceName : _report.Source,
            LeftBehind = Choice.IsMade ? _report.LeftBehind : null,
            IsShared = Choice.HasPatterns || (Choice.IsMade && _report.IsShared),
            Question = isAnswered ? null : _report.Question,
            Doubts = isAnswered ? null : _report.Doubts,
            Reason = problem?.Reason.ToString(),
            Problem = (problem is { IsQuestion: true } ? Questions.Describe(_report) : null) ?? problem?.Message,
            SyncedAt = syncedAt == default ? null : syncedAt,
            CatchesUpSince = syncedAt < _report.SawRestoreAt ? _report.CatchesUpSince : null,
            CanCatchUp = _report.CatchesUpSince is not null && CanCatchUp,
            LagBytes = feeds.Count == 0 ? _report.LagBytes : feeds.Sum(feed => feed.LagBytes),
            CopiedKeys = feeds.Sum(feed => Math.Min(feed.Progress.Keys, feed.Progress.TotalKeys)),
            TotalKeys = feeds.Sum(feed => feed.Progress.TotalKeys),
        };

        static bool MayPass(TransferException one) => one.MayPass || one.Reason == Failure.SourceUnreachable;
    }
}
