using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Masters;

/// <summary>
/// Which pod should become the first master of each shard. Masters are spread over hosts and zones from the beginning,
/// so no handover has to spread them later.
/// </summary>
public static class FirstMasters
{
    /// <summary>
    /// The ordinal of the pod for each wanted shard. A shard that has a master keeps it. Where several pods are
    /// equally good, the first one leads. Pods without a host are not waited for.
    /// </summary>
    public static IReadOnlyList<int> Of(ClusterView view) => view.GetOrDerive(nameof(FirstMasters), Choose);

    static IReadOnlyList<int> Choose(ClusterView view)
    {
        var pods = Enumerable.Range(0, view.Spec.Shards).Select(shard => FindCandidates(view, shard)).ToList();
        var places = pods.ConvertAll(ofShard => ofShard.ConvertAll(pod => MasterPlace.Of(view.Observation, pod)));
        var chosen = new int[pods.Count];
        while (MasterSpread.Choose([.. places.Select(WithChosenMaster)]) is { } move)
        {
            chosen[move.Shard] = move.Candidate;
        }

        return [.. pods.Select((ofShard, shard) => ofShard.ElementAtOrDefault(chosen[shard])?.Ordinal ?? 0)];

        ShardPlaces WithChosenMaster(List<MasterPlace> ofShard, int shard) =>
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
               where pod.Ordinal < view.Spec.NodesPerShard
               where !pod.IsTerminating && pod.Host.Length > 0
               orderby pod.Ordinal
               select pod,
        ];
    }
}
