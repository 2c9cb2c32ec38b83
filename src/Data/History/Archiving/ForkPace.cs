namespace Slotwise.Data.History.Archiving;

/// <summary>Keeps a store or a stream that fails again and again from causing a loop of forks.</summary>
sealed class ForkPace
{
    static readonly TimeSpan RememberedFor = TimeSpan.FromHours(2);

    readonly List<(NodeId Master, DateTimeOffset At)> _forks = [];

    /// <summary>A second for the first three, then 4 s, 16 s and so on, up to half an hour.</summary>
    public static TimeSpan DelayAfter(int forks) => TimeSpan.FromSeconds(Math.Clamp(Math.Pow(4, forks - 3), 1, 1800));

    /// <summary>For a fork that has failed, or had to mend a broken chain.</summary>
    public void Note(NodeId master, DateTimeOffset now)
    {
        _forks.RemoveAll(fork => now - fork.At > RememberedFor);
        _forks.Add((master, now));
    }

    public bool Allows(NodeId master, DateTimeOffset now) =>
        _forks.FindAll(fork => fork.Master == master) is not [.., var last] own
        || now - last.At >= DelayAfter(own.Count);
}
