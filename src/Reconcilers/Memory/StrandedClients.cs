namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Finds clients stranded by a bug in Valkey 9.0 and 9.1 (valkey #4531): if the rest of a pipeline arrives during a
/// pause, it stays unanswered until the client sends more, and no command resumes it. A client without a timeout would
/// wait forever, so it is disconnected. A client that sends slowly looks the same, so only clients whose last activity
/// was during a pause of this server count.
/// </summary>
public sealed class StrandedClients
{
    /// <summary>The idle time after which a client counts as stuck by a write pause that throttling sent.</summary>
    /// <remarks>Servers count whole seconds, so the real idle time is at least one second.</remarks>
    static readonly TimeSpan ShortIdle = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The idle time after which a client counts as stuck by the pause of a handover, backup or migration. It is long
    /// because the time of such a pause is known less exactly.
    /// </summary>
    static readonly TimeSpan LongIdle = TimeSpan.FromSeconds(10);

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RoutinePoll = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How far before its first poll the operator looks for clients stuck by a write pause, as a previous operator
    /// process may have paused the server.
    /// </summary>
    static readonly TimeSpan Takeover = TimeSpan.FromMinutes(1);

    TimeSpan? _polledAt;
    TimeSpan? _throttledUntil;
    (TimeSpan At, long Pauses)? _last;

    /// <summary>When the server was recently paused; null once the clients stuck by that are handled.</summary>
    (TimeSpan From, TimeSpan Until)? _paused;

    public static bool IsAffected(RedisInfo server) => server.ValkeyVersion is ['9', '.', '0' or '1', '.', ..];

    /// <summary>Counts the commands and messages that can have paused a server.</summary>
    /// <param name="info">The reply to INFO commandstats.</param>
    /// <param name="cluster">The reply to CLUSTER INFO.</param>
    public static long CountPauses(RedisInfo info, RedisInfo cluster) => info.Number("cmdstat_client|pause", "calls")
        + info.Number("cmdstat_cluster|syncslots", "calls")
        + cluster.Number("cluster_stats_messages_mfstart_received");

    /// <summary>Records a pause that the memory guard itself has sent.</summary>
    public void RecordPause(TimeSpan until) => _throttledUntil = until;

    public bool TryBeginPoll(TimeSpan now)
    {
        var isDue = !(now - _polledAt < (IsThrottled(now) ? Second : RoutinePoll));
        _polledAt = isDue ? now : _polledAt;
        return isDue;
    }

    /// <summary>
    /// Records whether the server's clients were paused since the last poll. Returns whether CLIENT LIST must be
    /// checked for clients whose pipeline a pause has left stuck (a Valkey bug).
    /// </summary>
    /// <param name="pauses">The result of <see cref="CountPauses"/>.</param>
    /// <param name="rest">The remaining time of the current pause.</param>
    public bool Update(TimeSpan now, long pauses, TimeSpan rest)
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
