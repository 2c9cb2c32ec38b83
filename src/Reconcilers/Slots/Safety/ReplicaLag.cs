namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Decides whether a replica has fallen too far behind a migration job. It counts the answered polls of the master
/// instead of time, so that a starved operator or a busy master does not look like a slow replica.
/// </summary>
/// <param name="extraPolls">The polls to add to both limits, for a job with large commands.</param>
public sealed class ReplicaLag(int extraPolls)
{
    /// <summary>The polls for which a replica may be unresponsive, or behind without progress: about 0.15 s.</summary>
    public const int MaxStalledPolls = 15;

    /// <summary>The polls by which a replica that makes progress may be behind: about 1 s.</summary>
    public const int MaxLaggingPolls = 100;

    /// <summary>The master's offsets that the replica has not reached, the oldest first.</summary>
    readonly Queue<long> _unreached = new();
    long _replica;
    int _stalled;

    public bool IsTooFarBehind =>
        _stalled > MaxStalledPolls + extraPolls || _unreached.Count > MaxLaggingPolls + extraPolls;

    /// <param name="master">The offset that the master has just reported.</param>
    /// <param name="replica">The last offset that the replica has reported.</param>
    /// <param name="hasAnswered">Whether the replica has answered since the last poll.</param>
    public void Observe(long master, long replica, bool hasAnswered)
    {
        _unreached.Enqueue(master);
        while (_unreached.TryPeek(out var oldest) && oldest <= replica)
        {
            _unreached.Dequeue();
        }

        _stalled = !hasAnswered || (_unreached.Count > 0 && replica == _replica) ? _stalled + 1 : 0;
        _replica = replica;
    }
}
