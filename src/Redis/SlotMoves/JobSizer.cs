namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Chooses how many keys a Valkey server migrates in one job. At the end of a job the server blocks while it deletes
/// them. Small jobs keep that pause short, but each one forks and waits for several timer ticks. If this state is lost,
/// sizing restarts from the initial value.
/// </summary>
public sealed class JobSizer
{
    const long InitialKeys = 100_000;

    /// <summary>
    /// The minimum keys per migration job. If a smaller job still blocks the server for long, deleting its keys is not
    /// the cause, and more jobs would only repeat the pause.
    /// </summary>
    const long MinKeys = 8000;

    /// <summary>
    /// The most by which the key limit of slot migration jobs grows per job, as short pauses are measured imprecisely.
    /// </summary>
    const int MaxGrowth = 2;

    /// <summary>
    /// A migration job may block the server longer by this many fork durations, so large servers need fewer jobs. A
    /// job's fixed cost grows with the server's size, and is many times its fork time.
    /// </summary>
    const int ForksPerPause = 20;

    /// <summary>
    /// The least time that deleting a key takes. A job may always have as many keys as can be deleted in one fork's
    /// duration, because the fork blocks clients that long anyway.
    /// </summary>
    static readonly TimeSpan ForkPerKey = TimeSpan.FromMicroseconds(1);

    /// <summary>How long a small Valkey server should block at most when it deletes a migration job's keys.</summary>
    static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long a large Valkey server should block at most when it deletes a migration job's keys: half the time after
    /// which it counts as unresponsive.
    /// </summary>
    static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(750);

    (SlotSet Slots, long Keys)? _last;
    long _keysPerShortPause = InitialKeys;

    /// <summary>Splits the slots into the fewest equal jobs, and returns the first, with at least one slot.</summary>
    /// <param name="keys">The key count of each slot.</param>
    /// <param name="fork">How long the server's last fork took.</param>
    public SlotSet TakeNext(SlotSet slots, IReadOnlyList<long> keys, TimeSpan fork)
    {
        var shortPauses = Math.Min(1 + (ForksPerPause * fork / ShortPause), LongPause / ShortPause);
        var maxKeys = (long)Math.Max(_keysPerShortPause * shortPauses, fork / ForkPerKey);
        var jobs = Math.Max(1, Math.Ceiling((double)keys.Sum() / maxKeys));
        var share = keys.Sum() / jobs;
        var taken = 1;
        var sum = keys[0];
        while (taken < keys.Count && sum <= share && sum + keys[taken] <= maxKeys)
        {
            sum += keys[taken++];
        }

        _last = (slots.Take(taken), sum);
        return _last.Value.Slots;
    }

    /// <summary>
    /// Adjusts the keys per slot migration job to how long the source blocked while it deleted the last job's keys.
    /// </summary>
    public void Adjust(SlotSet slots, TimeSpan pause)
    {
        if (_last is not { } last || last.Slots != slots)
        {
            return;
        }

        var factor = Math.Min(ShortPause / pause, MaxGrowth);
        var fitting = (long)(last.Keys * factor);
        _keysPerShortPause = Math.Max(fitting, factor < 1 ? MinKeys : _keysPerShortPause);
        _last = null;
    }
}
