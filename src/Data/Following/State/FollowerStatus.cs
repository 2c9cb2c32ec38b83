using Slotwise.Data.Following.Translating;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>The state that a follower's threads share, and the status report derived from it.</summary>
sealed class FollowerStatus(string sourceName, FollowReport inherited, IPlatform platform)
{
    /// <summary>How long transient errors go unreported, as a failover on either side needs no user action.</summary>
    static readonly TimeSpan TransientGrace = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly Dictionary<FeedState, SlotSet> _assigned = [];
    readonly DateTimeOffset[] _syncedAt = [.. Enumerable.Repeat(inherited.SyncedAt ?? default, SlotSet.SlotCount)];
    readonly DateTimeOffset _startedAt = platform.Now;
    FollowReport _report = CrossSlotDetector.Inherit(inherited);
    DateTimeOffset _askedAt = platform.Now;
    DateTimeOffset _copiedAt = inherited.Phase == FollowPhase.Copying ? platform.Now : default;
    DateTimeOffset _recopiedAt;
    SlotSet _confirmed = SlotSet.Empty;
    TransferException? _problem;

    public string SourceName => sourceName;

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>Whether the checks before the first copy have passed for the current key selection.</summary>
    public bool HasBegun => _report.Source is not null && _report.Choice == Choice.Id;

    /// <summary>The operator's orders in effect. They do not change during a switchover attempt.</summary>
    public FollowOrders Orders { get; private set; } = new();

    public IReadOnlyList<FeedState> Feeds { get; private set; } = [];

    public bool CanCatchUp => Feeds is not [] && Feeds.All(feed => feed.IsRetired || feed.CanCatchUp);

    /// <summary>The time of the last sync request. Feeds confirm earlier writes as soon as they can.</summary>
    public DateTimeOffset SyncRequestedAt { get; private set; }

    /// <summary>When the last write arrived. Deletions do not count, as expiry causes them without a client.</summary>
    public DateTimeOffset WrittenAt { get; private set; }

    /// <summary>When the follower last changed a key in any way, even by a deletion, or copied slots again.</summary>
    public DateTimeOffset ChangedAt { get; private set; }

    /// <summary>The time up to which this process has confirmed all writes in all slots, or null if none.</summary>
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

    /// <summary>
    /// Resets the follower's report and sync times to start copying the current key selection. The state of any earlier
    /// selection is discarded.
    /// </summary>
    public void Begin(long? leftBehind)
    {
        lock (_gate)
        {
            Array.Clear(_syncedAt);
            _report = _report with
            {
                Source = sourceName,
                Choice = Choice.Id,
                ExcludedKeys = leftBehind,
                IsShared = false,
                ApprovalToken = null,
                Objections = null,
            };
        }
    }

    public void SetOrders(FollowOrders orders)
    {
        Orders = orders;
        Change(report => report with { Generation = orders.Generation });
    }

    public void SetFeeds(IReadOnlyList<FeedState> feeds) => Feeds = feeds;

    public void RequestSync() => SyncRequestedAt = platform.Now;

    /// <summary>Replaces the feed's slots by those given slots that no other feed holds, and returns them.</summary>
    public SlotSet AssignSlots(FeedState feed, SlotSet slots)
    {
        lock (_gate)
        {
            _assigned.Remove(feed);
            var free = _assigned.Values.Aggregate(slots, (left, held) => left.Except(held));
            if (!free.IsEmpty)
            {
                _assigned[feed] = free;
            }

            return free;
        }
    }

    /// <summary>Records the slots as in sync, unless keys in another database await the user's decision.</summary>
    public void RecordSynced(SourceMaster master, SlotSet slots, DateTimeOffset at)
    {
        if (master.OtherDatabase is not null)
        {
            RecordShared();
        }

        if (master.MissingChoice is null)
        {
            RecordSynced(slots, at);
        }
    }

    public void RecordSynced(SlotSet slots, DateTimeOffset at)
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

    public void RecordWrite() => WrittenAt = platform.Now;

    public void RecordChange() => ChangedAt = platform.Now;

    public void RecordShared() => Change(report => report with { IsShared = true });

    /// <summary>Records the error that blocks the entire follower, or clears it if null.</summary>
    public void RecordProblem(TransferException? problem) => _problem = problem;

    public void RecordCopy(DateTimeOffset at)
    {
        lock (_gate)
        {
            _copiedAt = at;
        }
    }

    /// <summary>
    /// Reports that slots were copied from the source again. Copies in quick succession, as in a move of many slots,
    /// count as one.
    /// </summary>
    public void RecordRecopy(string what, string why)
    {
        lock (_gate)
        {
            if (platform.Now - _recopiedAt > TransientGrace)
            {
                var text = $"{what} were copied again at {platform.Now:yyyy-MM-dd HH:mm} UTC, as {why}";
                _report = _report with { Recopies = _report.Recopies + 1, LastRecopy = text };
            }

            _recopiedAt = platform.Now;
            RecordChange();
        }
    }

    public void Warn(string warning) =>
        Change(report => report with { Warnings = [.. (report.Warnings ?? []).Union([warning]).Take(8)] });

    /// <summary>
    /// Adds a hazard, such as a write that a cluster would refuse, to the follower's report. It is never cleared, as a
    /// client may send the command only once a night.
    /// </summary>
    public void RecordHazard(Hazard hazard) => Change(report =>
    {
        var all = (report.Hazards ?? []).UnionBy([hazard], one => one.Kind)
            .Select(one => one.Kind == hazard.Kind ? one with { SeenAt = platform.Now } : one);
        return report with { Hazards = [.. all] };
    });

    /// <summary>Asks the user to approve replacing the cluster's keys, and throws until that is approved.</summary>
    public void RequireApproval(Failure reason, FollowObjection objection)
    {
        lock (_gate)
        {
            _askedAt = platform.Now;
            _report = ApprovalRequests.Raise(_report, objection, Orders.Approval);
            if (!ApprovalRequests.IsApproved(_report, objection))
            {
                throw new TransferException(reason, objection.Situation) { NeedsApproval = true };
            }
        }
    }

    FollowReport Describe(DateTimeOffset syncedAt)
    {
        var now = platform.Now;
        var feeds = Feeds.Where(feed => !feed.IsRetired).ToList();
        var isInGrace = now - syncedAt < TransientGrace || now - _startedAt < TransientGrace;
        var problem = feeds.Select(feed => feed.Problem).Prepend(_problem).OfType<TransferException>()
            .OrderBy(IsTransient)
            .FirstOrDefault(problem => !(isInGrace && IsTransient(problem)));
        var isAnswered = SyncedAt > _askedAt;
        return _report with
        {
            At = now,
            Phase = _report.Phase >= FollowPhase.Closing ? _report.Phase
                : !HasBegun ? FollowPhase.Checking
                : syncedAt == default || syncedAt < _copiedAt ? FollowPhase.Copying
                : feeds.Exists(feed => feed.ScanDuration is not null) ? FollowPhase.Scanning
                : FollowPhase.Streaming,
            Source = isAnswered ? sourceName : _report.Source,
            ExcludedKeys = Choice.IsSet ? _report.ExcludedKeys : null,
            IsShared = Choice.HasPatterns || (Choice.IsSet && _report.IsShared),
            ApprovalToken = isAnswered ? null : _report.ApprovalToken,
            Objections = isAnswered ? null : _report.Objections,
            Reason = problem?.Reason.ToString(),
            Problem = (problem is { NeedsApproval: true } ? ApprovalRequests.Describe(_report) : null)
                ?? problem?.Message,
            SyncedAt = syncedAt == default ? null : syncedAt,
            CatchesUpSince = syncedAt < _report.SawRestoreAt ? _report.CatchesUpSince : null,
            CanCatchUp = _report.CatchesUpSince is not null && CanCatchUp,
            LagBytes = feeds.Count == 0 ? _report.LagBytes : feeds.Sum(feed => feed.LagBytes),
            CopiedKeys = feeds.Sum(feed => Math.Min(feed.Progress.Keys, feed.Progress.TotalKeys)),
            TotalKeys = feeds.Sum(feed => feed.Progress.TotalKeys),
        };

        static bool IsTransient(TransferException one) => one.IsTransient || one.Reason == Failure.SourceUnreachable;
    }
}
