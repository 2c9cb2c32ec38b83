namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// How many keys a Valkey server gives away in one job. At the end of a job it deletes them in one go, and answers
/// nobody. Small jobs keep that pause short, but each forks the server and waits for several ticks of its timer. If
/// this memory is lost, the next job is a first one again.
/// </summary>
public sealed class JobSize
{
    const long FirstKeys = 100_000;

    /// <summary>A long pause after fewer keys has another cause, which more jobs would only repeat.</summary>
    const long LeastKeys = 8000;

    /// <summary>A short pause is measured roughly.</summary>
    const int MostGrowth = 2;

    /// <summary>What a job costs besides its keys grows with the server, and is many times its fork.</summary>
    const int ForksPerPause = 20;

    /// <summary>Deleting a key takes this or more. A pause shorter than the fork spares clients nothing.</summary>
    static readonly TimeSpan ForkPerKey = TimeSpan.FromMicroseconds(1);

    /// <summary>The aim for a small server.</summary>
    static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The aim for a large server: half the time after which a pass takes it for silent.</summary>
    static readonly TimeSpan LongPause = TimeSpan.FromMilliseconds(750);

    (SlotSet Slots, long Keys)? _last;
    long _keysPerShortPause = FirstKeys;

    /// <summary>The first of the fewest equal jobs that move the slots; at least one slot.</summary>
    /// <param name="keys">How many each slot has.</param>
    /// <param name="fork">How long the server's last fork took.</param>
    public SlotSet TakeNext(SlotSet slots, IReadOnlyList<long> keys, TimeSpan fork)
    {
        var shortPauses = Math.Min(1 + (ForksPerPause * fork / ShortPause), LongPause / ShortPause);
        var most = (long)Math.Max(_keysPerShortPause * shortPauses, fork / ForkPerKey);
        var jobs = Math.Max(1, Math.Ceiling((double)keys.Sum() / most));
        var share = keys.Sum() / jobs;
        var taken = 1;
        var sum = keys[0];
        while (taken < keys.Count && sum <= share && sum + keys[taken] <= most)
        {
            sum += keys[taken++];
        }

        _last = (slots.Take(taken), sum);
        return _last.Value.Slots;
    }

    /// <summary>Takes note of how long the server stood still at the end of a job.</summary>
    public void Learn(SlotSet slots, TimeSpan pause)
    {
        if (_last is not { } last || last.Slots != slots)
        {
            return;
        }

        var factor = Math.Min(ShortPause / pause, MostGrowth);
        var fitting = (long)(last.Keys * factor);
        _keysPerShortPause = Math.Max(fitting, factor < 1 ? LeastKeys : _keysPerShortPause);
        _last = null;
    }
}
