namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Counts a shard's consecutive failed full syncs, for a backoff. A replica retries at once, so a sync that cannot
/// complete would otherwise keep its master forking, and its writes throttled, indefinitely.
/// </summary>
public sealed class FullSyncAttempts
{
    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(15);
    static readonly TimeSpan RememberedFor = TimeSpan.FromMinutes(15);

    /// <summary>The replication lag, in bytes, up to which a replica counts as caught up.</summary>
    const long CaughtUp = HandoverLimits.MaxPlannedLag;

    /// <summary>The latest full sync to a replica. Cleared when a replica catches up.</summary>
    Attempt? _last;

    bool _isRunning;
    int _caughtUp;

    /// <summary>
    /// The consecutive failed full syncs to replicas, which set the retry delay. Syncs for backups are not counted, as
    /// a failed backup must not delay the next replica.
    /// </summary>
    int _replicaFailures;

    TimeSpan _failedAt;

    /// <summary>The number of consecutive full syncs that were aborted, or that failed under write load.</summary>
    public int Failures { get; private set; }

    /// <summary>The full sync that a replica is receiving or loading; null if there is none.</summary>
    public Attempt? Running => _isRunning ? _last : null;

    /// <summary>The upper bound of <see cref="Delay"/>.</summary>
    public TimeSpan LongestDelay { get; set; } = TimeSpan.MaxValue;

    /// <summary>How long the master waits before its next fork for a replica. The first retry has no delay.</summary>
    public TimeSpan Delay => _replicaFailures < 2
        ? TimeSpan.Zero
        : Backoff.Delay(FirstDelay, LongestDelay, Math.Min(_replicaFailures - 2, 10));

    /// <summary>Whether an INFO replication entry is a real replica (no backup or follower) still syncing.</summary>
    static bool IsUnfinished(ReplicaInfo replica) => replica is { Port: not 0, State: not "online" };

    /// <summary>Whether a failed full sync is about to be retried.</summary>
    public bool IsRetryDue(MemoryTracker master) =>
        _replicaFailures > 0 && !master.Info.HasFork && IsForkAwaited(master.Info)
        && master.AnsweredAt - _failedAt >= Delay - TimeSpan.FromSeconds(1);

    public void Update(MemoryTracker master, IReadOnlyList<MemoryTracker> replicas)
    {
        var (info, now) = (master.Info, master.AnsweredAt!.Value);
        var fork = (info.RunId, info.Number("total_forks"));
        var isSending = info.IsSaving && info.Replicas.Any(IsUnfinished);
        var caughtUp = replicas.Count(replica => replica is { Info.IsMasterLinkUp: true, Lag: <= CaughtUp });
        if (_last is not null && caughtUp > _caughtUp)
        {
            Failures = 0;
            _replicaFailures = 0;
            _last = null;
        }
        else if (now - _failedAt > RememberedFor)
        {
            Failures = 0;
            _replicaFailures = 0;
        }

        if (isSending && _last?.Fork != fork)
        {
            if (_last is { HasFailed: false } former && former.Fork.RunId == info.RunId
                && master.Work - former.FirstWork >= 1 << 20)
            {
                RecordFailure(now, isOfReplica: true);
            }

            _last = new Attempt(fork, master.Work - master.ForkWork, info.ResidentMemory);
        }

        // More caught-up replicas than this baseline mean that the sync succeeded. Keep the minimum, as this poll may
        // be the first to show that a replica has lost its link.
        _caughtUp = _last is null ? caughtUp : Math.Min(_caughtUp, caughtUp);
        _isRunning = isSending || replicas.Any(replica => replica.Info.IsMasterSyncInProgress && !IsForkAwaited(info));
    }

    /// <summary>Ends the backoff for a new pod, which may not have the fault of its predecessor.</summary>
    public void RecordNewPod() => _replicaFailures = 0;

    /// <summary>Records that the memory guard has aborted a fork.</summary>
    /// <param name="isOfMaster">Whether the master had forked, so that the running full sync has failed.</param>
    public void RecordAbort(TimeSpan now, bool isOfMaster) => RecordFailure(now, isOfMaster && Running is not null);

    void RecordFailure(TimeSpan now, bool isOfReplica)
    {
        Failures++;
        _failedAt = now;
        if (isOfReplica)
        {
            _replicaFailures++;
            _last = _last! with { HasFailed = true };
        }
    }

    /// <summary>Whether a replica waits for a fork that has not started. No writes are buffered for it yet.</summary>
    static bool IsForkAwaited(RedisInfo master) => master.Replicas.Any(replica => replica.State == "wait_bgsave");

    /// <summary>One attempt at a full sync.</summary>
    /// <param name="Fork">The master's <c>run_id</c> and <c>total_forks</c>, which identify the fork.</param>
    /// <param name="FirstWork">The master's <see cref="MemoryTracker.Work"/> when the fork started.</param>
    /// <param name="Resident">The master's resident memory when the fork was first seen.</param>
    public sealed record Attempt((string RunId, long Number) Fork, double FirstWork, long Resident)
    {
        public bool HasFailed { get; init; }
    }
}
