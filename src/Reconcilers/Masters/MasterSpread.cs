using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

/// <summary>
/// Chooses the next handover that spreads masters more evenly over nodes and zones. The score counts the pairs of
/// masters on the same node and the pairs in the same zone. It changes in whole numbers, and stays constant once the
/// masters cannot be spread any better.
/// </summary>
public static class MasterSpread
{
    /// <summary>
    /// Returns the next handover; null if none helps. The handover either lowers the score (pairs of masters that share
    /// a node or zone), or keeps it and enables a second one that lowers it: some placements need two handovers.
    /// </summary>
    public static SpreadMove? Choose(IReadOnlyList<ShardLocations> shards)
    {
        var masters = new MasterCounts(shards.Select(shard => shard.Master));
        if (masters.AreBalancedOver(shards.SelectMany(shard => shard.Candidates)))
        {
            return null;
        }

        return FindBest(shards, masters, except: -1) is { Change: < 0 } best
            ? best.Move
            : FindFirstOfTwo(shards, masters);
    }

    /// <summary>
    /// Returns the handover that most reduces the number of master pairs sharing a node or zone; the first one if
    /// several tie.
    /// </summary>
    static (SpreadMove Move, int Change)? FindBest(
        IReadOnlyList<ShardLocations> shards, MasterCounts masters, int except)
    {
        (SpreadMove Move, int Change)? best = null;
        for (var shard = 0; shard < shards.Count; shard++)
        {
            for (var candidate = 0; shard != except && candidate < shards[shard].Candidates.Count; candidate++)
            {
                var change = masters.ChangeOfScore(shards[shard].Master, shards[shard].Candidates[candidate]);
                if (best is null || change < best.Value.Change)
                {
                    best = (new SpreadMove(shard, candidate), change);
                }
            }
        }

        return best;
    }

    /// <summary>Returns a handover that spreads masters no better itself, but enables the best second one.</summary>
    static SpreadMove? FindFirstOfTwo(IReadOnlyList<ShardLocations> shards, MasterCounts masters)
    {
        SpreadMove? first = null;
        var best = 0;
        for (var shard = 0; shard < shards.Count; shard++)
        {
            for (var candidate = 0; candidate < shards[shard].Candidates.Count; candidate++)
            {
                var from = shards[shard].Master;
                var to = shards[shard].Candidates[candidate];
                if (from == to || masters.ChangeOfScore(from, to) != 0)
                {
                    continue;
                }

                masters.Move(from, to);
                if (FindBest(shards, masters, except: shard) is { } second && second.Change < best)
                {
                    (first, best) = (new SpreadMove(shard, candidate), second.Change);
                }

                masters.Move(to, from);
            }
        }

        return first;
    }

    /// <summary>The number of masters on each node and in each zone.</summary>
    sealed class MasterCounts
    {
        readonly SortedDictionary<string, int> _nodes = new(StringComparer.Ordinal);
        readonly SortedDictionary<string, int> _zones = new(StringComparer.Ordinal);

        public MasterCounts(IEnumerable<PodLocation> masters)
        {
            foreach (var master in masters)
            {
                Add(master, 1);
            }
        }

        /// <summary>
        /// Whether the numbers of masters per node, and per zone, differ by at most one, so that no handover helps. The
        /// given places count too, even if they have no master.
        /// </summary>
        public bool AreBalancedOver(IEnumerable<PodLocation> places)
        {
            foreach (var place in places)
            {
                Add(place, 0);
            }

            return IsBalanced(_nodes) && IsBalanced(_zones);
        }

        /// <summary>
        /// Returns the change in the number of master pairs sharing a node or zone if a master moves.
        /// </summary>
        public int ChangeOfScore(PodLocation from, PodLocation to) =>
            ChangeOfScore(_nodes, from.Node, to.Node) + ChangeOfScore(_zones, from.Zone, to.Zone);

        public void Move(PodLocation from, PodLocation to)
        {
            Add(from, -1);
            Add(to, 1);
        }

        static bool IsBalanced(SortedDictionary<string, int> counts) =>
            counts.Count == 0 || counts.Values.Max() - counts.Values.Min() < 2;

        static int ChangeOfScore(SortedDictionary<string, int> counts, string? from, string? to)
        {
            if (from == to)
            {
                return 0;
            }

            var newPairs = to is null ? 0 : counts.GetValueOrDefault(to);
            var formerPairs = from is null ? 0 : counts.GetValueOrDefault(from) - 1;
            return newPairs - formerPairs;
        }

        void Add(PodLocation place, int masters)
        {
            Add(_nodes, place.Node, masters);
            Add(_zones, place.Zone, masters);
        }

        static void Add(SortedDictionary<string, int> counts, string? place, int masters)
        {
            if (place is not null)
            {
                counts[place] = counts.GetValueOrDefault(place) + masters;
            }
        }
    }
}

/// <summary>Where a server runs.</summary>
/// <param name="Node">The Kubernetes node; null if masters need not be spread over nodes.</param>
/// <param name="Zone">The zone; null if it is unknown or masters need not be spread over zones.</param>
public readonly record struct PodLocation(string? Node, string? Zone)
{
    public static PodLocation Of(ClusterObservation observation, PodObservation pod)
    {
        var scheduling = observation.Cluster.Spec.Scheduling;
        return new PodLocation(
            scheduling.Hosts == Spread.None ? null : pod.NodeName,
            scheduling.Zones == Spread.None ? null : observation.ZoneOf(pod.NodeName));
    }
}

/// <summary>Where a shard's master runs, and where the replicas run that could take over.</summary>
public sealed record ShardLocations(PodLocation Master, IReadOnlyList<PodLocation> Candidates);

/// <summary>A handover that spreads masters.</summary>
/// <param name="Shard">The index of the shard in the list passed to <see cref="MasterSpread.Choose"/>.</param>
/// <param name="Candidate">The index of the replica among the shard's candidates.</param>
public readonly record struct SpreadMove(int Shard, int Candidate);
