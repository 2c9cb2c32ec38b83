namespace Slotwise.Reconcilers.State;

/// <summary>
/// Remembers deleted pods whose kubelet had reported that their server terminated. A replica is promoted without votes
/// only with proof that its master has exited, but a pod disappears moments after its container, usually between two
/// reconciles. The list is only in memory: after an operator restart, a slower kind of proof is used.
/// </summary>
public sealed class TerminatedPods
{
    const int Limit = 1000;

    readonly Lock _lock = new();
    readonly Queue<string> _uids = [];

    /// <summary>Handles a pod informer event, in which <paramref name="current"/> is null for a deletion.</summary>
    public void OnPodChanged(V1Pod? old, V1Pod? current)
    {
        // Termination is final only in a pod that was being deleted. In any other pod, the kubelet may have restarted
        // the container.
        if (current is not null
            || old?.Metadata is not { Uid: { } uid, DeletionTimestamp: not null }
            || !HasExited(old))
        {
            return;
        }

        lock (_lock)
        {
            _uids.Enqueue(uid);
            if (_uids.Count > Limit)
            {
                _uids.Dequeue();
            }
        }
    }

    public bool Contains(string uid)
    {
        lock (_lock)
        {
            return _uids.Contains(uid);
        }
    }

    static bool HasExited(V1Pod pod) =>
        new PodObservation(pod, Shard: 0, Ordinal: 0, Server: null, WhyNoAnswer: null).HasExited;
}
