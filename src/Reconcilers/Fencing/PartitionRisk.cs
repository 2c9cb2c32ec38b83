using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// Assesses what the servers that the operator cannot reach may do. They may all be alive, and hold elections.
/// </summary>
/// <param name="Exited">The servers whose processes are proven to have exited.</param>
/// <param name="Unused">The servers of shards that have never had a master with slots.</param>
public sealed record PartitionRisk(
    IReadOnlyList<ShardSnapshot> Shards, IReadOnlyList<NodeId> Exited, IReadOnlyList<NodeId> Unused)
{
    IEnumerable<ProbeSample> Servers => Shards.SelectMany(shard => shard.Servers);

    /// <summary>Returns why a master must keep min-replicas-to-write; null if no replica can replace it.</summary>
    /// <param name="nodes">The master's CLUSTER NODES.</param>
    /// <param name="fence">The shard's fence annotation.</param>
    /// <param name="cutSince">
    /// Set if the operator reaches both ends of a dead link, either of which may be isolated. Then only masters whose
    /// pong this master received after this time (its own clock, in milliseconds) count as reachable.
    /// </param>
    public string? FindObstacleToLift(ClusterNodesTable nodes, FenceAnnotation? fence, long? cutSince)
    {
        // Also check the annotation's master: a promoted replica with the same epoch shows as a master without slots.
        var rivals = nodes.Nodes
            .Where(node => node.MasterId == nodes.Myself!.Id || (node.Id == fence?.Master && !node.IsMyself))
            .Select(node => (node.Id, Probe: Servers.FirstOrDefault(server => server.Answers && server.Id == node.Id)))
            .ToList();
        if (rivals.Exists(rival => rival.Probe?.Info.IsMaster ?? (rival.Id == fence?.Master)))
        {
            return "a replica may have replaced it";
        }

        rivals.RemoveAll(rival => Exited.Contains(rival.Id));
        var size = CountOwners(nodes);
        var votes = Math.Min(CountMasters(nodes, cutSince), size - 1);
        return votes * 2 > size && rivals.Exists(rival => rival.Probe is null || cutSince is not null)
            ? "a majority of the masters is unreachable, and may elect its replica"
            : null;
    }

    /// <summary>Returns why a fenced master must not be replaced without votes; null if it may be.</summary>
    /// <param name="nodes">The candidate's CLUSTER NODES.</param>
    /// <param name="policy">Whether the user allows a failover without a majority.</param>
    public string? FindObstacleToTakeover(ClusterNodesTable nodes, QuorumLossPolicy policy)
    {
        var (unreachable, size) = (CountMasters(nodes, cutSince: null), CountOwners(nodes));
        if (unreachable * 2 < size)
        {
            return nodes.Find(nodes.Myself!.MasterId!.Value) is { HasFailed: true }
                ? "the other masters are electing a replica already"
                : null;
        }

        // Takeovers would give this side of the partition a majority of masters, while the other may have one too.
        return policy == QuorumLossPolicy.Manual ? "no majority of masters answers, and recovery.quorumLoss is Manual"
            : unreachable * 2 > size && Shards.FirstOrDefault(MayHaveTwoWriters) is { } shard
                ? $"most masters are unreachable, and may keep serving the shard of {shard.Servers[0]}"
            : null;
    }

    /// <summary>
    /// Whether the shard could accept writes on both sides of a partition. It cannot if its unreachable pod is a fenced
    /// master (one that needs a replica to accept writes), replaced or not, or if its master answers and has no
    /// replicas left: <see cref="FindObstacleToLift"/> keeps that master fenced.
    /// </summary>
    static bool MayHaveTwoWriters(ShardSnapshot shard)
    {
        var reachable = shard.Servers.Where(server => server.Answers).ToList();
        if (reachable.Count == shard.Servers.Count)
        {
            return false;
        }

        var isOtherSideFenced = shard.UnreachableMaster is not null
            || shard.Servers.Except(reachable).All(server => server.Server == shard.Replaced);
        var isThisSideFenced = reachable is [{ Info: { IsMaster: true, GoodReplicas: 0, StreamReaders: 0 } }];
        return !isOtherSideFenced && !isThisSideFenced;
    }

    static int CountOwners(ClusterNodesTable nodes) => nodes.Nodes.Count(node => !node.Slots.IsEmpty);

    /// <summary>
    /// Counts the masters that may vote on the unreachable side of a partition, including those that were replaced but
    /// do not know it yet.
    /// </summary>
    int CountMasters(ClusterNodesTable nodes, long? cutSince)
    {
        SortedSet<NodeId> reachable = [.. Servers.Where(server => server.IsFresh).Select(server => server.Id)];
        return nodes.Nodes.Count(node => node is { IsMaster: true, IsMyself: false, IsInHandshake: false }
            && !Exited.Contains(node.Id)
            && !(node.Slots.IsEmpty && Unused.Contains(node.Id))
            && (!reachable.Contains(node.Id) || nodes.PongReceivedMs(node) < cutSince));
    }
}
