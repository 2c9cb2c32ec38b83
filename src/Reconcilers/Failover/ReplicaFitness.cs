using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>Whether a replica may take the place of its lost master without losing data.</summary>
static class ReplicaFitness
{
    /// <summary>What keeps the replica from being promoted now; null where nothing does.</summary>
    public static string? FindObstacle(ClusterView view, LostMaster lost, Member replica) =>
        FindOwnObstacle(view, lost, replica)
        ?? (IsConnected(lost, replica) && !lost.Fate.RulesOutConnection ? $"{replica} still hears from it" : null);

    /// <summary>
    /// Whether the replica has a connection to a master that is silent, and has not failed for the others. A process
    /// that is being ended may still serve, and so may its successor. Proof counts for more than the connection: the
    /// replica does not notice when a host loses its power.
    /// </summary>
    public static bool IsConnected(LostMaster lost, Member replica) =>
        replica.Server.Info.IsMasterLinkUp
        && lost.Returned is null
        && replica.Server.Nodes.Find(lost.Id) is not { HasFailed: true };

    /// <summary>The same for a master that is known to take no writes.</summary>
    public static string? FindOwnObstacle(ClusterView view, LostMaster lost, Member replica)
    {
        if (replica.Pod.IsTerminating && !HasLastCopy(view, lost, replica))
        {
            return $"{replica} is being deleted";
        }

        if (replica.Server.Info.IsLoading)
        {
            return $"{replica} is loading";
        }

        return FindUnheardOwner(view, lost, replica) is { } owner
            ? $"{replica} was started a moment ago and has not heard yet which slots {owner} owns"
            : null;
    }

    /// <summary>
    /// Which of the master's data the replica may lack; null where it has all. For how long it was disconnected is not
    /// said: the status would change in every pass.
    /// </summary>
    public static string? FindMissingData(ClusterView view, LostMaster lost, Member replica)
    {
        var info = replica.Server.Info;
        if (!info.IsMasterLinkUp && info.MasterLinkDownFor is null)
        {
            return $"{replica} has not been in sync with it since {replica} started";
        }

        if (info is { IsMasterLinkUp: false, MasterLinkDownFor: { } downFor } && !IsFresh(view, lost, replica, downFor))
        {
            return $"{replica} lost its connection to it too long ago for Redis to elect {replica}";
        }

        return lost.IsStarting && view.Observation.MissingBytes.GetValueOrDefault(replica.Id) is > 0 and var bytes
            ? $"{replica} lacks the last {bytes} bytes that it wrote"
            : null;
    }

    /// <summary>Whether the replica lacks writes of the same history that its sibling has.</summary>
    public static bool HasLess(Member replica, Member sibling) =>
        replica.Server.Info.ReplicationId == sibling.Server.Info.ReplicationId
        && replica.Server.Info.ReplicaOffset < sibling.Server.Info.ReplicaOffset;

    /// <summary>
    /// Whether the keys, or the newest writes, would end with this replica. The hook of its deleted pod then keeps it
    /// running, so that it can become the master and hand over to the next pod.
    /// </summary>
    static bool HasLastCopy(ClusterView view, LostMaster lost, Member replica) =>
        replica.Server.HoldsKeys
        && lost.Replicas.All(other =>
            other.Pod.IsTerminating || HasLess(other, replica) || FindMissingData(view, lost, other) is not null);

    /// <summary>
    /// A replica claims the slots that it takes for its master's. Some may have moved to another master while the
    /// replica started, and that one would delete their keys. The replica hears of it from the first ping of each
    /// server, and servers ping each other within half of cluster-node-timeout.
    /// </summary>
    static Member? FindUnheardOwner(ClusterView view, LostMaster lost, Member replica) =>
        replica.Server.Info.Uptime < RedisConfig.NodeTimeout(view.Spec)
        && replica.Server.Nodes.Find(lost.Id) is { Slots: var slots }
            ? view.Masters.FirstOrDefault(other => other.Id != lost.Id && other.Server.Slots.Overlaps(slots))
            : null;

    /// <summary>
    /// Whether the replica was connected when the master last answered or ended, or lost it so recently that Redis
    /// itself would elect the replica. Otherwise the master may have served for long without it.
    /// </summary>
    static bool IsFresh(ClusterView view, LostMaster lost, Member replica, TimeSpan downFor) =>
        view.Notes.Any(note => note.Id == replica.Id && note.IsInSync)
        || downFor <= Elections.LongestDisconnection(view)
        || (lost.EndedAt is { } ended && downFor <= view.Observation.At - ended + RedisConfig.NodeTimeout(view.Spec));
}
