namespace Slotwise.Reconcilers.Forks;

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
    TimeSpan _failedAt;

    /// <summary>Copies that were given up, or that broke off under writes.</summary>
    public int Failures { get; private set; }

    /// <summary>The copy that a replica is getting or loading; null if there is none.</summary>
    public Attempt? Running => _isRunning ? _last : null;

    /// <summary>How long the master waits before it forks for a replica again. The second try follows at once.</summary>
    public TimeSpan Delay => Failures < 2
        ? TimeSpan.Zero
        : TimeSpan.FromSeconds(Math.Min(LongestDelay.TotalSeconds, FirstDelay.TotalSeconds * Math.Pow(2, Failures - 2)));

    /// <summary>Whether a master's line is that of a replica, not of a reader, which still lacks its copy.</summary>
    public static bool IsUnfinished(ReplicaInfo replica) => replica is { Port: not 0, State: not "online" };

    public void Follow(ServerTrack master, IReadOnlyList<ServerTrack> replicas)
    {
        var (info, now) = (master.Info, master.AnsweredAt!.Value);
        var fork = (info.RunId, info.Number("total_forks"));
        var isSending = info.IsSaving && info.Replicas.Any(IsUnfinished);
        var caughtUp = replicas.Count(replica => replica is { Info.IsMasterLinkUp: true, Lag: <= CaughtUp });
        if (_last is not null && caughtUp > _caughtUp)
        {
            (Failures, _last) = (0, null);
        }
        else if (now - _failedAt > RememberedFor)
        {
            Failures = 0;
        }

        if (isSending && _last?.Fork != fork)
        {
            if (_last is { } failed && failed.Fork.RunId == info.RunId && master.Work - failed.FirstWork >= 1 << 20)
            {
                NoteFailure(now);
            }

            _last = new Attempt(fork, master.Work - master.ForkWork, info.ResidentMemory);
        }

        // A replica that has lost its link may be seen only now.
        _caughtUp = _last is null ? caughtUp : Math.Min(_caughtUp, caughtUp);
        _isRunning = isSending || replicas.Any(replica => replica.Info.IsMasterSyncInProgress && !IsAwaited(info));
    }

    public void NoteFailure(TimeSpan now) => (Failures, _failedAt, _last) = (Failures + 1, now, null);

    /// <summary>Whether a replica waits for a fork that has not begun. Nothing piles up for such a replica.</summary>
    static bool IsAwaited(RedisInfo master) => master.Replicas.Any(replica => replica.State == "wait_bgsave");

    /// <param name="Fork">The master's process, and the number of its fork.</param>
    /// <param name="FirstWork">The master's work when the fork began.</param>
    /// <param name="Resident">The master's memory then.</param>
    public sealed record Attempt((string RunId, long Number) Fork, double FirstWork, long Resident);
}
