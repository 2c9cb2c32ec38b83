namespace Slotwise.Reconcilers.State;

/// <summary>
/// The cluster as the rules see it in one reconcile: the observation, and what several rules derive from it. The view
/// makes no decisions, queries no server, and does not change. docs/concepts.md explains the terms.
/// </summary>
public sealed class ClusterView
{
    readonly OrderedDictionary<NodeId, Member> _byId = [];
    readonly ILookup<int, Member> _byShard;
    readonly ILookup<NodeId?, Member> _byMaster;
    readonly ILookup<string?, V1StatefulSet> _setsByName;
    readonly ILookup<string?, MemberAnnotation> _annotationsBySet;
    readonly OrderedDictionary<int, Member?> _masterByShard = [];
    readonly OrderedDictionary<string, object?> _derived = [];
    bool? _mastersAgree;
    bool? _isFormed;
    bool? _allAgreeOnRoles;

    /// <param name="cache">The results cached by earlier reconciles of the cluster; null to start empty.</param>
    public ClusterView(ClusterObservation observation, ResultCache? cache = null)
    {
        Observation = observation;
        Cache = cache ?? new ResultCache();
        Members = Member.Of(observation.Pods);
        foreach (var member in Members)
        {
            _byId.TryAdd(member.Id, member);
        }

        _byShard = Members.ToLookup(member => member.Shard);
        _byMaster = Members.ToLookup(member => member.Server.Myself.MasterId);
        Tables = [.. TablesOf(Members)];
        Masters = [.. Members.Where(member => member.Server.IsMaster)];
        Unreachable = UnreachablePods.Find(observation);
        ShortestUptime = Members.Count == 0 ? null : Members.Min(member => member.Server.Info.Uptime);

        Owners = new SlotOwners(Masters);
        OwnedSlots = observation.OwnedSlots;
        HadAllSlotsAssigned = observation.HadAllSlotsAssigned;

        var sets = observation.Objects.StatefulSets.Where(IsOurs).ToList();
        _setsByName = sets.ToLookup(set => set.Metadata.Name);
        _annotationsBySet = sets.SelectMany(MemberAnnotation.ReadAll, (set, entry) => (set.Metadata.Name, Entry: entry))
            .ToLookup(pair => pair.Name, pair => pair.Entry);
        MemberAnnotations = [.. _annotationsBySet.SelectMany(entries => entries)];
        foreach (var shard in _byShard)
        {
            _masterByShard[shard.Key] = ChooseMaster(shard);
        }

        SurplusShards =
        [
            .. sets.Select(set => ClusterMetadata.ShardOf(set.Metadata)).OfType<int>()
                .Where(shard => shard >= Spec.Shards)
                .Order(),
        ];
    }

    public ClusterObservation Observation { get; }

    /// <summary>A cache of results that are costly to compute and stay valid across many reconciles.</summary>
    public ResultCache Cache { get; }

    public RedisClusterSpec Spec => Observation.Cluster.Spec;

    // ---- servers

    /// <summary>The servers that answered and proved to belong to this cluster, by shard and ordinal.</summary>
    public IReadOnlyList<Member> Members { get; }

    /// <summary>The members that are masters now, with slots or without.</summary>
    public IReadOnlyList<Member> Masters { get; }

    /// <summary>
    /// The members' CLUSTER NODES tables, for rules that need not know whose each is. In a <c>slotwise plan</c>
    /// forecast all members share one table, which keeps its many simulated reconciles from taking quadratic time.
    /// </summary>
    public IReadOnlyList<ClusterNodesTable> Tables { get; }

    /// <summary>The unresponsive pods that may return with a node ID, slots or keys that no member has.</summary>
    public IReadOnlyList<string> Unreachable { get; }

    /// <summary>The uptime of the member that started last; null when no server answered.</summary>
    public TimeSpan? ShortestUptime { get; }

    // ---- slots

    /// <summary>The slots that each master claims for itself. Gossip about other masters is ignored.</summary>
    public SlotOwners Owners { get; }

    /// <summary>Whether the spec asks for modules, or servers may still have some.</summary>
    public bool HasModules =>
        Spec.Modules is not null || ModuleStages.Read(Observation.CredentialsSecret) != ModuleStages.None;

    /// <summary>Slots that a reachable master says it owns.</summary>
    public SlotSet ServedSlots => Owners.Claimed;

    /// <summary>Slots that have an owner in the view of any member, even if that owner does not answer.</summary>
    public SlotSet OwnedSlots { get; }

    /// <summary>Whether all slots had owners once. If so, an unowned slot is lost rather than new.</summary>
    public bool HadAllSlotsAssigned { get; }

    // ---- agreement through gossip

    /// <summary>
    /// Whether all slots are served and all masters agree on the owners. Replicas learn of a moved slot a little later.
    /// </summary>
    public bool MastersAgree => _mastersAgree ??= ServedSlots.IsFull && AgreeWithFirstMaster(Masters.Skip(1));

    /// <summary>Whether all slots are served and all members, replicas too, agree who owns them.</summary>
    public bool IsFormed =>
        _isFormed ??= MastersAgree && AgreeWithFirstMaster(Members.Where(member => !member.Server.IsMaster));

    /// <summary>
    /// Whether all slots are served and every member knows each member's role and master. Until then, some masters
    /// would not vote for some replicas.
    /// </summary>
    public bool AllAgreeOnRoles => _allAgreeOnRoles ??=
        ServedSlots.IsFull && Tables.All(table => Members.All(member => KnowsRole(table, member)));

    // ---- Kubernetes objects

    /// <summary>
    /// Where each server last ran, from the member annotations: the only record of its node once its pod is gone.
    /// </summary>
    public IReadOnlyList<MemberAnnotation> MemberAnnotations { get; }

    /// <summary>The ConfigMap; null if it does not exist or this cluster does not control it.</summary>
    public V1ConfigMap? ConfigMap => Observation.Objects.ConfigMaps.FirstOrDefault(map =>
        map.Metadata.Name == ClusterNames.ConfigMap(Observation.Key.Name) && IsOurs(map));

    /// <summary>The existing shards beyond <c>spec.shards</c>, lowest first.</summary>
    public IReadOnlyList<int> SurplusShards { get; }

    /// <summary>
    /// The largest volume size requested by the PVCs of desired pods, whether or not the pods exist, and by the
    /// StatefulSets' PVC templates; null without <c>spec.storage</c>.
    /// </summary>
    public Quantity? LargestVolume
    {
        get
        {
            if (Spec.Storage is null)
            {
                return null;
            }

            var names = from shard in Enumerable.Range(0, Spec.Shards)
                        from ordinal in Enumerable.Range(0, Spec.ServersPerShard)
                        select ClusterNames.Claim(Observation.Key.Name, shard, ordinal);
            var claims = Observation.Objects.Claims.IntersectBy(names, claim => claim.Metadata.Name);
            var sets = Observation.Objects.StatefulSets.Where(IsOurs);
            return claims.Select(VolumeClaims.RequestOf).Concat(sets.Select(VolumeClaims.SizeOf)).Max();
        }
    }

    /// <summary>Whether some pod has no persistent volume, or some StatefulSet has no PVC template.</summary>
    public bool LacksVolumes => GetOrCompute(nameof(LacksVolumes), view =>
        view.Observation.Pods.Any(pod => pod.LacksVolume)
        || view.Observation.Objects.StatefulSets.Any(set => view.IsOurs(set) && VolumeClaims.TemplateOf(set) is null));

    /// <summary>Whether the user accepts that servers short of memory evict keys or refuse writes.</summary>
    public bool AllowsEviction => RedisClusterAnnotations.AllowEviction.Read(Observation.Cluster);

    // ---- time

    /// <summary>
    /// The requeue interval while waiting for gossip: short just after a server has started or a slot migration job has
    /// finished, and longer later. It is derived from uptimes, so no reconcile has to remember when the wait began.
    /// Large clusters are polled less often, as each server's reply has a line for every server.
    /// </summary>
    public TimeSpan GossipInterval => IntervalAfter(GetOrCompute(nameof(GossipInterval), view => view.Masters
        .SelectMany(master => master.Server.Jobs)
        .Select(job => (view.Observation.At - job.UpdatedAt)?.Duration())
        .Append(view.ShortestUptime)
        .Min() ?? TimeSpan.Zero));

    /// <summary>Returns the interval for polling all servers during a wait that has lasted this long.</summary>
    public TimeSpan IntervalAfter(TimeSpan elapsed)
    {
        var bySize = TimeSpan.FromMilliseconds(2 * Members.Count);
        return Backoff(elapsed) > bySize ? Backoff(elapsed) : bySize;
    }

    /// <summary>
    /// Returns the poll interval for a wait that has lasted this long: a twentieth of that time, but at least 50 ms
    /// (servers gossip ten times a second) and at most 1 s.
    /// </summary>
    public static TimeSpan Backoff(TimeSpan elapsed) =>
        TimeSpan.FromMilliseconds(Math.Clamp(elapsed.TotalMilliseconds / 20, 50, 1000));

    // ---- lookups

    /// <summary>Returns the member with this node ID; null if no server answered with that ID.</summary>
    public Member? Find(NodeId id) => _byId.TryGetValue(id, out var member) ? member : null;

    /// <summary>Whether the pod has a persistent volume, so that its replacement will find its files.</summary>
    public bool HasVolume(PodObservation pod) => Spec.Storage is not null && !pod.LacksVolume;

    public bool IsShuttingDown(PodObservation pod) => Observation.FindNode(pod.NodeName) is { IsShuttingDown: true };

    /// <summary>The members of a shard, by ordinal.</summary>
    public IEnumerable<Member> MembersOf(int shard) => _byShard[shard];

    /// <summary>Returns the members, in any shard, that report being replicas of this master.</summary>
    public IEnumerable<Member> ReplicasOf(NodeId master) => _byMaster[master];

    /// <summary>
    /// Returns the shard's master that owns slots. If there are several, which a repair will resolve, the master
    /// recorded in the member annotation wins unless another claims its slots. Otherwise the highest config epoch wins,
    /// as the other servers will accept that master.
    /// </summary>
    public Member? MasterOf(int shard) => _masterByShard.TryGetValue(shard, out var master) ? master : null;

    /// <summary>
    /// Returns a member of the shard whose volume is full; null if there is none. Such a shard has no disk space for
    /// keys from other shards, nor for the full sync of a new replica.
    /// </summary>
    public Member? FindFullVolume(int shard) =>
        MembersOf(shard).FirstOrDefault(member => HasVolume(member.Pod) && member.Server.Volume == VolumeLevel.Full);

    /// <summary>Returns each CLUSTER NODES entry that matches no member, with the member that lists it.</summary>
    public IEnumerable<(Member Witness, ClusterNode Node)> EntriesWithoutMember()
    {
        return Tables.Any(table => table.Nodes.Any(HasNoMember))
            ? Members.SelectMany(one => one.Server.NodeTable.Nodes.Where(HasNoMember).Select(node => (one, node)))
            : [];

        bool HasNoMember(ClusterNode node) => !node.IsInHandshake && Find(node.Id) is null;
    }

    /// <summary>The StatefulSet of a shard; null if it does not exist or this cluster does not control it.</summary>
    public V1StatefulSet? StatefulSet(int shard) =>
        _setsByName[ClusterNames.Shard(Observation.Key.Name, shard)].FirstOrDefault();

    /// <summary>Returns the <see cref="MemberAnnotations"/> that are stored on one StatefulSet.</summary>
    public IReadOnlyList<MemberAnnotation> AnnotationsOn(V1StatefulSet set) =>
        [.. _annotationsBySet[set.Metadata.Name]];

    /// <summary>Whether this cluster controls the object, and not an earlier cluster of the same name.</summary>
    public bool IsOurs(IKubernetesObject obj) => obj.Metadata.IsControlledBy(Observation.Cluster.Metadata.Uid);

    /// <summary>
    /// Returns a value derived from this view, computing it on first use and caching it for the reconcile. So the plan
    /// and the status that is reported afterwards agree.
    /// </summary>
    /// <param name="key">The cache key.</param>
    public T GetOrCompute<T>(string key, Func<ClusterView, T> compute)
    {
        if (!_derived.TryGetValue(key, out var known))
        {
            _derived[key] = known = compute(this);
        }

        return (T)known!;
    }

    static IEnumerable<ClusterNodesTable> TablesOf(IEnumerable<Member> members) =>
        members.Select(member => member.Server.NodeTable.Common).Distinct();

    Member? ChooseMaster(IEnumerable<Member> shard)
    {
        var owners = shard.Where(member => member.Server is { IsMaster: true, Slots.IsEmpty: false }).ToList();
        return owners.Count < 2
            ? owners.FirstOrDefault()
            : owners.OrderByDescending(IsRecordedMaster)
                .ThenByDescending(master => master.Server.Myself.ConfigEpoch)
                .First();

        bool IsRecordedMaster(Member master) =>
            MemberAnnotations.Any(entry => entry.IsMaster && entry.Id == master.Id)
            && !master.Server.Slots.Overlaps(Owners.Contested);
    }

    bool AgreeWithFirstMaster(IEnumerable<Member> members) =>
        TablesOf(members).All(Masters[0].Server.NodeTable.AgreesOnSlotsWith);

    static bool KnowsRole(ClusterNodesTable table, Member other) =>
        table.Find(other.Id) is { IsInHandshake: false } believed
        && believed.IsMaster == other.Server.Myself.IsMaster
        && believed.MasterId == other.Server.Myself.MasterId;
}
