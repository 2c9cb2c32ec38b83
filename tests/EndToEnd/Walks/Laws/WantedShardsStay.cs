using Slotwise.Reconcilers.Objects;

namespace Slotwise.EndToEnd.Walks.Laws;

/// <summary>A shard that the user asks for is not marked to be emptied, shrunk or removed, once the operator had time to hear of the wish.</summary>
sealed class WantedShardsStay : WalkLaw
{
    Dictionary<string, (string Uid, bool IsDraining, int Replicas)> _before = [];

    /// <summary>The pods that each missing StatefulSet has left behind.</summary>
    readonly Dictionary<string, List<string?>> _missed = [];

    public override IEnumerable<string> Judge(WorldView view)
    {
        var now = view.Sets.ToDictionary(
            set => set.Metadata.Name!,
            set => (set.Metadata.Uid!, set.Metadata.Annotations?.ContainsKey(ShardAnnotations.Draining.Name) == true, set.Spec?.Replicas ?? 0));
        var wanted = view.Wishes.LeastSince(view.At - LongEnough);
        var before = _before;
        _before = now;
        foreach (var (name, was) in before.Where(set => int.Parse(set.Key.Split('-')[^1], System.Globalization.CultureInfo.InvariantCulture) < wanted.Shards))
        {
            if (!now.TryGetValue(name, out var present) || present.Item1 != was.Uid)
            {
                // For larger volumes a StatefulSet is recreated, and its pods stay.
                _missed[name] = PodsOf(view, name);
                if (_missed[name].Count < was.Replicas)
                {
                    yield return $"{name} was removed, and is wanted";
                }
            }
            else if (present.Item2 && !was.IsDraining)
            {
                yield return $"{name} is marked to be emptied, and is wanted";
            }
            else if (present.Item3 < was.Replicas && present.Item3 < wanted.Nodes)
            {
                yield return $"{name} shall run {present.Item3} pods, and more are wanted";
            }
        }

        // The garbage collector may delete the pods only after the StatefulSet was first missed.
        foreach (var (name, pods) in _missed.ToList())
        {
            if (now.ContainsKey(name))
            {
                _missed.Remove(name);
            }
            else if (pods.Except(PodsOf(view, name)).Any())
            {
                yield return $"{name} was removed with its pods, and is wanted";
            }
        }
    }

    static List<string?> PodsOf(WorldView view, string set) =>
    [
        .. from pod in view.Pods
           where pod.Metadata.DeletionTimestamp is null
           where pod.Metadata.Name!.StartsWith($"{set}-", StringComparison.Ordinal)
           select pod.Metadata.Uid,
    ];
}
