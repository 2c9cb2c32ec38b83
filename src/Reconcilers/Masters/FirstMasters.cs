using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

/// <summary>
/// Chooses the pod that becomes the initial master of each shard. Masters are spread over nodes and zones from the
/// start, so that no handover has to spread them later.
/// </summary>
public static class FirstMasters
{
    /// <summary>
    /// Returns the ordinal of the master's pod for each shard in the spec. A shard that has a master keeps it. Among
    /// equally good pods, the lowest ordinal wins. Pods that are not scheduled yet are ignored.
    /// </summary>
    public static IReadOnlyList<int> Of(ClusterView view) => view.GetOrCompute(nameof(FirstMasters), Choose);

    static IReadOnlyList<int> Choose(ClusterView view)
    {
        var pods = Enumerable.Range(0, view.Spec.Shards).Select(shard => FindCandidates(view, shard)).ToList();
        var places = pods.ConvertAll(ofShard => ofShard.ConvertAll(pod => PodLocation.Of(view.Observation, pod)));
        var chosen = new int[pods.Count];
        while (MasterSpread.Choose([.. places.Select(WithChosenMaster)]) is { } move)
        {
            chosen[move.Shard] = move.Candidate;
        }

        return [.. pods.Select((ofShard, shard) => ofShard.ElementAtOrDefault(chosen[shard])?.Ordinal ?? 0)];

        ShardLocations WithChosenMaster(List<PodLocation> ofShard, int shard) =>
            new(ofShard.ElementAtOrDefault(chosen[shard]), ofShard);
    }

    static List<PodObservation> FindCandidates(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is { } master)
        {
            return [master.Pod];
        }

        return
        [
            .. from pod in view.Observation.PodsOf(shard)
               where pod.Ordinal < view.Spec.ServersPerShard
               where !pod.IsTerminating && pod.NodeName.Length > 0
               orderby pod.Ordinal
               select pod,
        ];
    }
}
