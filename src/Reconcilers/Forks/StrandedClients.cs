namespace Slotwise.Reconcilers.Forks;

/// <summary>
/// After a pause, Valkey 9.0 and 9.1 leave a pipeline unanswered whose rest arrived during that pause, until its client
/// sends more (valkey #4531). No command resumes it. A client without a timeout would wait for ever, so it is
/// disconnected.
/// </summary>
public sealed class StrandedClients
{
    /// <summary>Servers count whole seconds, so this is at least one.</summary>
    const int LeastIdleSeconds = 2;

    static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    TimeSpan _sweptAt;
    TimeSpan _sweepUntil;

    /// <summary>The ids of the clients in a CLIENT LIST that are not blocked, and whose input lies unread.</summary>
    public static IEnumerable<string> In(string list) =>
        from line in list.Split('\n')
        let fields = line.Split(' ').Select(field => field.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1])
        where fields["flags"].Any(flags => !flags.Contains('b'))
            && fields["qbuf"].Any(bytes => bytes != "0")
            && fields["idle"].Any(idle => int.TryParse(idle, out var seconds) && seconds >= LeastIdleSeconds)
        select fields["id"].First();

    public void NotePause(RedisInfo master, TimeSpan until)
    {
        if (master.ValkeyVersion is ['9', '.', '0' or '1', '.', ..])
        {
            _sweepUntil = until + TimeSpan.FromSeconds(LeastIdleSeconds);
        }
    }

    /// <summary>Whether to look for such clients now. The next look is due a second later.</summary>
    public bool TryBeginSweep(TimeSpan now)
    {
        var isDue = _sweptAt < _sweepUntil && now - _sweptAt >= Every;
        _sweptAt = isDue ? now : _sweptAt;
        return isDue;
    }
}
