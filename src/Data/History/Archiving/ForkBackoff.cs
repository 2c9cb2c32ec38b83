namespace Slotwise.Data.History.Archiving;

/// <summary>Backs off exponentially, so that a repeatedly failing store or stream does not cause a fork loop.</summary>
sealed class ForkBackoff
{
    static readonly TimeSpan RememberedFor = TimeSpan.FromHours(2);

    readonly List<(NodeId Master, DateTimeOffset At)> _forks = [];

    /// <summary>Returns 1 s for the first three forks, then 4 s, 16 s and so on, up to half an hour.</summary>
    public static TimeSpan DelayAfter(int forks) =>
        Backoff.Delay(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(30), forks - 3, factor: 4);

    /// <summary>Records a fork that failed, or that was needed because the shard could not be restored.</summary>
    public void Record(NodeId master, DateTimeOffset now)
    {
        _forks.RemoveAll(fork => now - fork.At > RememberedFor);
        _forks.Add((master, now));
    }

    public bool Allows(NodeId master, DateTimeOffset now) =>
        _forks.FindAll(fork => fork.Master == master) is not [.., var last] own
        || now - last.At >= DelayAfter(own.Count);
}
