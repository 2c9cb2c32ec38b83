namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Counts the full copies of a shard that fail in a row. A replica asks again at once, so a copy that cannot end would
/// otherwise keep its master forking, and its writes slow, for ever.
/// </summary>
public sealed class CopyAttempts
{
    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(15);
    static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(5);
    static readonly TimeSpan RememberedFor = 3 * LongestDelay;

    /// <summary>A replica that lacks no more bytes than this has caught up.</summary>
    const long CaughtUp = HandoverLimits.PlannedLag;

    /// <summary>The last copy to a replica, until some replica has caught up.</summary>
    Attempt? _last;

    bool _isRunning;
    int _caughtUp;

    /// <summary>A backup that fails must not delay the next replica.</summary>
    int _ofReplicas;

    TimeSpan _failedAt;

    /// <summary>Copies that were given up, or that broke off under writes.</summary>
    public int Failures { get; private set; }

    /// <summary>The copy that a replica is getting or loading; null if there is none.</summary>
    public Attempt? Running => _isRunning ? _last : null;

    /// <summary>How long the master waits before it forks for a replica again. A second try follows at once.</summary>
    public TimeSpan Delay => _ofReplicas < 2
        ? TimeSpan.Zero
        : new[] { LongestDelay, FirstDelay * Math.Pow(2, Math.Min(_ofReplicas - 2, 10)) }.Min();

    /// <summary>Whether a master's line is that of a replica, not of a reader, which still lacks its copy.</summary>
    static bool IsUnfinished(ReplicaInfo replica) => replica is { Port: not 0, State: not "online" };

    /// <summary>Whether a copy that has failed is about to be tried again.</summary>
    public bool IsRetryDue(ServerTrack master) => _ofReplicas > 0 && !master.Info.HasFork && IsAwaited(master.Info)
        && master.AnsweredAt - _failedAt >= Delay - TimeSpan.FromSeconds(1);

    public void Follow(ServerTrack master, IReadOnlyList<ServerTrack> replicas)
    {
        var (info, now) = (master.Info, master.AnsweredAt!.Value);
        var fork = (info.RunId, info.Number("total_forks"));
        var isSending = info.IsSaving && info.Replicas.Any(IsUnfinished);
        var caughtUp = replicas.Count(replica => replica is { Info.IsMasterLinkUp: true, Lag: <= CaughtUp });
        if (_last is not null && caughtUp > _caughtUp)
        {
            (Failures, _ofReplicas, _last) = (0, 0, null);
        }
        else if (now - _failedAt > RememberedFor)
        {
            (Failures, _ofReplicas) = (0, 0);
        }

        if (isSending && _last?.Fork != fork)
        {
            if (_last is { HasFailed: false } former && former.Fork.RunId == info.RunId
                && master.Work - former.FirstWork >= 1 << 20)
            {
                NoteFailure(now, isOfReplica: true);
            }

            _last = new Attempt(fork, master.Work - master.ForkWork, info.ResidentMemory);
        }

        // A replica that has lost its link may be seen only now.
        _caughtUp = _last is null ? caughtUp : Math.Min(_caughtUp, caughtUp);
        _isRunning = isSending || replicas.Any(replica => replica.Info.IsMasterSyncInProgress && !IsAwaited(info));
    }

    /// <param name="now">The time.</param>
    /// <param name="isOfMaster">Whether the fork was the master's, and so the one for a running copy.</param>
    public void NoteGivenUp(TimeSpan now, bool isOfMaster) => NoteFailure(now, isOfMaster && Running is not null);

    void NoteFailure(TimeSpan now, bool isOfReplica)
    {
        (Failures, _failedAt) = (Failures + 1, now);
        if (isOfReplica)
        {
            _ofReplicas++;
            _last = _last! with { HasFailed = true };
        }
    }

    /// <summary>Whether a replica waits for a fork that has not begun. Nothing piles up for such a replica.</summary>
    static bool IsAwaited(RedisInfo master) => master.Replicas.Any(replica => replica.State == "wait_bgsave");

    /// <param name="Fork">The master's process, and the number of its fork.</param>
    /// <param name="FirstWork">The master's work when the fork began.</param>
    /// <param name="Resident">The master's memory then.</param>
    public sealed record Attempt((string RunId, long Number) Fork, double FirstWork, long Resident)
    {
        public bool HasFailed { get; init; }
    }
}
