using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>Decides whether a replica can replace its lost master without losing data.</summary>
static class ReplicaFitness
{
    /// <summary>Returns why the replica cannot be promoted now; null if it can.</summary>
    public static string? FindObstacle(ClusterView view, LostMaster lost, Member replica) =>
        FindOwnObstacle(view, lost, replica)
        ?? (IsConnected(lost, replica) && !lost.Fate.RulesOutConnection ? $"{replica} is still connected to it" : null);

    /// <summary>
    /// Whether the replica's link to an unresponsive master is up, and that master is not marked as failed. A
    /// terminating process may still serve clients, and so may its successor. Proof of an exit overrides the link,
    /// because a replica does not notice when a node loses power.
    /// </summary>
    public static bool IsConnected(LostMaster lost, Member replica) =>
        replica.Server.Info.IsMasterLinkUp
        && lost.RestartedEmpty is null
        && replica.Server.NodeTable.Find(lost.Id) is not { HasFailed: true };

    /// <summary>
    /// Returns why the replica cannot be promoted now; null if it can. It may still be connected to the lost master, so
    /// this check suffices only for a master known to accept no writes.
    /// </summary>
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

        return FindUnknownOwner(view, lost, replica) is { } owner
            ? $"{replica} was started a moment ago and does not know yet which slots {owner} owns"
            : null;
    }

    /// <summary>
    /// Describes which of the master's data the replica may lack; null if it has all. The text omits how long the
    /// replica has been disconnected, because the status would then change in every reconcile.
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

    /// <summary>Whether the replica has the same replication ID as its sibling, but a lower offset.</summary>
    public static bool HasLessData(Member replica, Member sibling) =>
        replica.Server.Info.ReplicationId == sibling.Server.Info.ReplicationId
        && replica.Server.Info.ReplicaOffset < sibling.Server.Info.ReplicaOffset;

    /// <summary>
    /// Whether the keys, or the newest writes, would be lost with this terminating replica. Its preStop hook then keeps
    /// it running, so that it can be promoted and hand over to the next pod.
    /// </summary>
    static bool HasLastCopy(ClusterView view, LostMaster lost, Member replica) =>
        replica.Server.HoldsKeys
        && lost.Replicas.All(other =>
            other.Pod.IsTerminating || HasLessData(other, replica) || FindMissingData(view, lost, other) is not null);

    /// <summary>
    /// Returns a master that owns slots which a newly started replica still attributes to its lost master; or null.
    /// Once promoted, the replica would claim those slots, and their real owner would delete their keys. The replica
    /// learns the owners from each server's first ping, within half of cluster-node-timeout.
    /// </summary>
    static Member? FindUnknownOwner(ClusterView view, LostMaster lost, Member replica) =>
        replica.Server.Info.Uptime < RedisConfig.NodeTimeout(view.Spec)
        && replica.Server.NodeTable.Find(lost.Id) is { Slots: var slots }
            ? view.Masters.FirstOrDefault(other => other.Id != lost.Id && other.Server.Slots.Overlaps(slots))
            : null;

    /// <summary>
    /// Whether the replica was connected when the master last answered or exited, or was disconnected so recently that
    /// Redis itself would elect it. Otherwise the master may have long accepted writes without the replica.
    /// </summary>
    static bool IsFresh(ClusterView view, LostMaster lost, Member replica, TimeSpan downFor) =>
        view.MemberAnnotations.Any(entry => entry.Id == replica.Id && entry.IsInSync)
        || downFor <= Elections.LongestDisconnection(view)
        || (lost.ExitedAt is { } exitAt
            && downFor <= view.Observation.At - exitAt + RedisConfig.NodeTimeout(view.Spec));
}
