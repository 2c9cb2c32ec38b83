namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// After a pause, Valkey 9.0 and 9.1 leave a pipeline unanswered whose rest arrived during that pause, until its client
/// sends more (valkey #4531). No command resumes it. A client without a timeout would wait for ever, so it is
/// disconnected.
/// </summary>
public sealed class StrandedClients
{
    /// <summary>After the guard's own pauses. Servers count whole seconds, so this is at least one.</summary>
    static readonly TimeSpan ShortSilence = TimeSpan.FromSeconds(2);

    /// <summary>Handovers, backups and migrations pause unseen. A client that sends slowly is spared then.</summary>
    static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(10);

    static readonly TimeSpan SweepAfterPauses = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RoutineSweep = TimeSpan.FromSeconds(30);

    TimeSpan _sweptAt;
    TimeSpan _hurryUntil;

    public static bool IsAffected(RedisInfo server) => server.ValkeyVersion is ['9', '.', '0' or '1', '.', ..];

    /// <summary>The ids of the clients in a CLIENT LIST that are not blocked, and whose input lies unread.</summary>
    public static IEnumerable<string> In(string list, TimeSpan silence) =>
        from line in list.Split('\n')
        let fields = line.Split(' ').Select(field => field.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1])
        where fields["flags"].Any(flags => !flags.Contains('b'))
            && fields["qbuf"].Any(bytes => bytes != "0")
            && fields["idle"].Any(idle => int.TryParse(idle, out var seconds) && seconds >= silence.TotalSeconds)
        select fields["id"].First();

    public void NotePause(TimeSpan until) => _hurryUntil = until + ShortSilence;

    /// <summary>For how long a client must have been silent to be disconnected now; null if no sweep is due.</summary>
    public TimeSpan? TryBeginSweep(TimeSpan now, RedisInfo master)
    {
        var (every, silence) = _sweptAt < _hurryUntil ? (SweepAfterPauses, ShortSilence) : (RoutineSweep, LongSilence);
        if (!IsAffected(master) || now - _sweptAt < every)
        {
            return null;
        }

        _sweptAt = now;
        return silence;
    }
}
