namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// After a pause, Valkey 9.0 and 9.1 leave a pipeline unanswered whose rest arrived during that pause, until its client
/// sends more (valkey #4531). No command resumes it. A client without a timeout would wait for ever, so it is
/// disconnected. A client that sends slowly looks the same, so only clients whose last activity falls into a pause of
/// this server count.
/// </summary>
public sealed class StrandedClients
{
    /// <summary>After the guard's own pauses. Servers count whole seconds, so this is at least one.</summary>
    static readonly TimeSpan ShortIdle = TimeSpan.FromSeconds(2);

    /// <summary>After the pause of a handover, a backup or a migration, whose time is known less exactly.</summary>
    static readonly TimeSpan LongIdle = TimeSpan.FromSeconds(10);

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RoutinePoll = TimeSpan.FromSeconds(5);

    /// <summary>A previous operator may have paused the server within this time before the first poll.</summary>
    static readonly TimeSpan Takeover = TimeSpan.FromMinutes(1);

    TimeSpan? _polledAt;
    TimeSpan? _throttledUntil;
    (TimeSpan At, long Pauses)? _last;

    /// <summary>The time in which pauses have lately happened; null once its clients have been dealt with.</summary>
    (TimeSpan From, TimeSpan Until)? _paused;

    public static bool IsAffected(RedisInfo server) => server.ValkeyVersion is ['9', '.', '0' or '1', '.', ..];

    /// <summary>The number of commands and messages that can have paused a server.</summary>
    /// <param name="info">Its INFO commandstats.</param>
    /// <param name="cluster">Its CLUSTER INFO.</param>
    public static long CountPauses(RedisInfo info, RedisInfo cluster) => info.Number("cmdstat_client|pause", "calls")
        + info.Number("cmdstat_cluster|syncslots", "calls")
        + cluster.Number("cluster_stats_messages_mfstart_received");

    /// <summary>Records a pause of the guard itself.</summary>
    public void NotePause(TimeSpan until) => _throttledUntil = until;

    public bool TryBeginPoll(TimeSpan now)
    {
        var isDue = !(now - _polledAt < (IsThrottled(now) ? Second : RoutinePoll));
        _polledAt = isDue ? now : _polledAt;
        return isDue;
    }

    /// <summary>Takes the answer to a poll in, and says whether the server's clients must be listed.</summary>
    /// <param name="now">The time.</param>
    /// <param name="pauses">See <see cref="CountPauses"/>.</param>
    /// <param name="rest">What is left of a running pause.</param>
    public bool Follow(TimeSpan now, long pauses, TimeSpan rest)
    {
        var (before, known) = _last ?? (now - Takeover, 0);
        _last = (now, pauses);
        _paused = before - _paused?.Until > LongIdle + Second ? null : _paused;
        if (pauses > known || rest > TimeSpan.Zero)
        {
            _paused = (before - _paused?.Until <= Second ? _paused!.Value.From : before, now + rest);
        }

        return _paused is not null;
    }

    /// <summary>The ids of the clients in a CLIENT LIST whose input a pause has left unread.</summary>
    public IEnumerable<string> FindIn(string list, TimeSpan now) =>
        from line in list.Split('\n')
        let fields = line.Split(' ').Select(field => field.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1])
        where fields["flags"].Any(flags => !flags.Contains('b'))
            && fields["qbuf"].Any(bytes => bytes != "0")
            && !fields["cmd"].Contains("NULL")
            && fields["idle"].Any(idle => int.TryParse(idle, out var seconds) && IsSincePause(Second * seconds, now))
        select fields["id"].First();

    bool IsSincePause(TimeSpan idle, TimeSpan now) => _paused is var (from, until)
        && idle >= (IsThrottled(now) ? ShortIdle : LongIdle)
        && now - idle >= from - Second
        && now - idle <= until + Second;

    bool IsThrottled(TimeSpan now) => now - _throttledUntil <= ShortIdle + (2 * Second);
}
