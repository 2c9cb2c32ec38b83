namespace Slotwise.Reconcilers.State;

/// <summary>
/// Which sets of scripts a cluster keeps, and which set a pod template gets. A new operator only adds its set to the
/// ConfigMap. The set reaches pods with the next change of their template, and so proves itself on one replica first.
/// </summary>
public sealed class ScriptState
{
    /// <summary>The kubelet of a ready host looks at the files of each pod at least every 90 s.</summary>
    static readonly TimeSpan GateArrivesWithin = TimeSpan.FromSeconds(100);

    readonly ClusterObservation _observation;

    ScriptState(ClusterView view)
    {
        _observation = view.Observation;
        var (objects, own) = (_observation.Objects, _observation.Scripts);

        // Whoever owns the ConfigMap: a restored one has no owner yet, and pods run its scripts.
        var name = ClusterNames.ConfigMap(_observation.Key.Name);
        Stored = objects.ConfigMaps.FirstOrDefault(map => map.Metadata.Name == name) is { } map
            ? view.Lasting.GetOrDerive(
                nameof(ScriptState),
                (map.Metadata.Uid, map.Metadata.ResourceVersion, own),
                () => ScriptSet.ReadAll(map, own))
            : [];
        PodsAndTemplates =
        [
            .. _observation.Pods.Select(pod => pod.Pod.Metadata),
            .. objects.StatefulSets.Select(set => set.Spec?.Template.Metadata),
        ];
        Wanted = FindWanted();
    }

    /// <summary>The sets that the ConfigMap has.</summary>
    public IReadOnlyList<ScriptSet> Stored { get; }

    /// <summary>The sets that the ConfigMap should have: set 0, the sets in use, and the operator's own.</summary>
    public IReadOnlyList<ScriptSet> Wanted { get; }

    /// <summary>The metadata of everything that mounts a set.</summary>
    public IReadOnlyList<V1ObjectMeta?> PodsAndTemplates { get; }

    /// <summary>
    /// Whether a pod may run a gate that knows other nodes only by their hostnames. Such a gate would start an emptied
    /// master beside a replica that has the keys and no hostname.
    /// </summary>
    public bool NeedHostnames => Wanted.Any(set => (set.HasNewGate || !set.Scripts.KnowNodeIds)
        && PodsAndTemplates.Any(user => PodTemplates.ScriptSetOf(user) == set.Number));

    /// <summary>Whether every pod, and every next pod, has a gate that guards Service addresses.</summary>
    public bool KnowServices => Wanted.All(set =>
        set.Scripts.KnowServices || PodsAndTemplates.All(user => PodTemplates.ScriptSetOf(user) != set.Number));

    public static ScriptState Of(ClusterView view) =>
        view.GetOrDerive(nameof(ScriptState), view => new ScriptState(view));

    /// <summary>
    /// The number of the set for a template. A template that exists keeps scripts that have worked: so an upgrade
    /// restarts no pod (law 11), and a change that is taken back returns to the old scripts. Any other template gets
    /// the operator's own scripts, which is also how they replace scripts that never worked.
    /// </summary>
    /// <param name="exists">Whether a pod or a StatefulSet has the template with the set of this number.</param>
    /// <param name="needsNewRoots">Whether only the probe may soon be able to bring servers a certificate.</param>
    public int Choose(Func<int, bool> exists, bool needsNewRoots)
    {
        var needsTls = _observation.Cluster.Spec.Tls is not null;

        // Scripts that cannot start a server any more are given up. The last words go with their pod, so afterwards
        // the template with the operator's own scripts keeps the decision.
        var needsBusProtection = _observation.Pods.Any(pod => BusProtection.HasRefused(pod.Container))
            || exists(Wanted.First(IsOwn).Number);
        var kept = Wanted.Where(set => !needsBusProtection || set.Scripts.KnowBusProtection)
            .Where(set => !_observation.Cluster.Spec.AnnouncesServices || set.Scripts.KnowServices)
            .Where(set => !needsNewRoots || set.Scripts.KnowNewRoots)
            .LastOrDefault(set => !set.IsUntried && (!needsTls || set.Scripts.KnowTls) && exists(set.Number));
        return (kept ?? Wanted.First(IsOwn)).Number;
    }

    bool IsOwn(ScriptSet set) => set.Scripts.Hash == _observation.Scripts.Hash;

    List<ScriptSet> FindWanted()
    {
        var own = _observation.Scripts;
        var used = PodsAndTemplates.Select(PodTemplates.ScriptSetOf).Append(0).Distinct().ToList();

        // A set that was deleted cannot be brought back. The operator's own scripts take its place.
        var missing = used
            .Where(number => Stored.All(set => set.Number != number))
            .Select(number => new ScriptSet(number, own, IsUntried: !_observation.WasFormed));
        var sets = Stored.Concat(missing)
            .Select(set => set.IsUntried && HasReadyPod(set) ? set with { IsUntried = false } : set)
            .Select(set => set.HasNewGate ? FollowNewGate(set) : set)
            .OrderBy(set => set.Number)
            .ToList();
        if (!sets.Exists(IsOwn))
        {
            sets.Add(new ScriptSet(sets[^1].Number + 1, own, IsUntried: true));
        }

        return sets.FindAll(set => used.Contains(set.Number) || IsOwn(set));
    }

    ScriptSet FollowNewGate(ScriptSet set)
    {
        var since = set.NewGateSince ?? _observation.At;
        var areHostsReady = _observation.Pods.All(pod => _observation.Host(pod.Host) is not { IsReady: false });
        return _observation.At - since > (areHostsReady ? GateArrivesWithin : ConfigMaps.FilesAreUpdatedWithin)
            ? set with { HasNewGate = false, NewGateSince = null }
            : set with { NewGateSince = since };
    }

    /// <summary>Only the server's container counts: a sidecar that fails says nothing about the scripts.</summary>
    bool HasReadyPod(ScriptSet set) => _observation.Pods.Any(pod =>
        PodTemplates.ScriptSetOf(pod.Pod.Metadata) == set.Number && (pod.IsReady || pod.Container?.Ready == true));
}
