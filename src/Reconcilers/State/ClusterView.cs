namespace Slotwise.Reconcilers.State;

/// <summary>
/// The cluster as the rules see it in one pass: what was observed, and what several rules derive from that. It decides
/// nothing, asks no server, and does not change during the pass. The words are explained in docs/architecture.md.
/// </summary>
public sealed class ClusterView
{
    readonly OrderedDictionary<NodeId, Member> _byId = [];
    readonly ILookup<int, Member> _byShard;
    readonly ILookup<NodeId?, Member> _byMaster;
    readonly ILookup<string?, V1StatefulSet> _setsByName;
    readonly ILookup<string?, MemberNote> _notesBySet;
    readonly OrderedDictionary<int, Member?> _masterByShard = [];
    readonly OrderedDictionary<string, object?> _derived = [];
    bool? _mastersAgree;
    bool? _isFormed;
    bool? _allAgreeOnRoles;

    /// <param name="observation">Everything that this pass read.</param>
    /// <param name="lasting">What earlier passes over the cluster derived; null for nothing.</param>
    public ClusterView(ClusterObservation observation, LastingResults? lasting = null)
    {
        Observation = observation;
        Lasting = lasting ?? new LastingResults();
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
        _notesBySet = sets.SelectMany(MemberNote.ReadAll, (set, note) => (set.Metadata.Name, Note: note))
            .ToLookup(noted => noted.Name, noted => noted.Note);
        Notes = [.. _notesBySet.SelectMany(notes => notes)];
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

    /// <summary>Everything that this pass read.</summary>
    public ClusterObservation Observation { get; }

    /// <summary>What is costly to derive, and stays the same for many passes.</summary>
    public LastingResults Lasting { get; }

    /// <summary>What the user asks for.</summary>
    public RedisClusterSpec Spec => Observation.Cluster.Spec;

    // ---- servers

    /// <summary>The servers that answered and proved to belong to this cluster, by shard and ordinal.</summary>
    public IReadOnlyList<Member> Members { get; }

    /// <summary>The members that are masters now, with slots or without.</summary>
    public IReadOnlyList<Member> Masters { get; }

    /// <summary>
    /// The members' tables of nodes, where it does not matter whose they are. In a forecast all members share one, so
    /// a rule that reads these does not take the square of the members in each of its many passes.
    /// </summary>
    public IReadOnlyList<ClusterNodesTable> Tables { get; }

    /// <summary>Pods that do not answer and may return with an id, slots or keys that no member has.</summary>
    public IReadOnlyList<string> Unreachable { get; }

    /// <summary>The uptime of the member that started last; null when no server answered.</summary>
    public TimeSpan? ShortestUptime { get; }

    // ---- slots

    /// <summary>Which masters say that they own which slots. What a server says about others does not count.</summary>
    public SlotOwners Owners { get; }

    /// <summary>Whether the spec asks for modules, or servers may still have some.</summary>
    public bool HasModules =>
        Spec.Modules is not null || ModuleStages.Read(Observation.CredentialsSecret) != ModuleStages.None;

    /// <summary>Slots that a reachable master says it owns.</summary>
    public SlotSet ServedSlots => Owners.Claimed;

    /// <summary>Slots that have an owner in the view of any member, even if that owner does not answer.</summary>
    public SlotSet OwnedSlots { get; }

    /// <summary>Whether all slots had owners once. A slot without one is new before that, and lost after.</summary>
    public bool HadAllSlotsAssigned { get; }

    // ---- agreement, which gossip brings about

    /// <summary>
    /// Whether all slots are served and all masters agree who owns them. Replicas hear of a moved slot a little later.
    /// </summary>
    public bool MastersAgree => _mastersAgree ??= ServedSlots.IsFull && AgreeWithFirstMaster(Masters.Skip(1));

    /// <summary>Whether all slots are served and all members, replicas too, agree who owns them.</summary>
    public bool IsFormed =>
        _isFormed ??= MastersAgree && AgreeWithFirstMaster(Members.Where(member => !member.Server.IsMaster));

    /// <summary>
    /// Whether all slots are served and all members know who follows whom. Until then some masters would not vote for
    /// some replicas.
    /// </summary>
    public bool AllAgreeOnRoles => _allAgreeOnRoles ??=
        ServedSlots.IsFull && Tables.All(table => Members.All(member => KnowsRole(table, member)));

    // ---- Kubernetes objects

    /// <summary>
    /// Where each node last ran, from annotations: once its pod is gone, nothing else tells the host.
    /// </summary>
    public IReadOnlyList<MemberNote> Notes { get; }

    /// <summary>The ConfigMap; null if it does not exist or this cluster does not control it.</summary>
    public V1ConfigMap? ConfigMap => Observation.Objects.ConfigMaps.FirstOrDefault(map =>
        map.Metadata.Name == ClusterNames.ConfigMap(Observation.Key.Name) && IsOurs(map));

    /// <summary>Shards that exist and are no longer wanted, lowest first.</summary>
    public IReadOnlyList<int> SurplusShards { get; }

    /// <summary>
    /// The largest size asked for by claims of wanted pods, present or not, and by StatefulSets for new claims; null
    /// without storage.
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
                        from ordinal in Enumerable.Range(0, Spec.NodesPerShard)
                        select ClusterNames.Claim(Observation.Key.Name, shard, ordinal);
            var claims = Observation.Objects.Claims.IntersectBy(names, claim => claim.Metadata.Name);
            var sets = Observation.Objects.StatefulSets.Where(IsOurs);
            return claims.Select(VolumeClaims.RequestOf).Concat(sets.Select(VolumeClaims.SizeOf)).Max();
        }
    }

    /// <summary>Whether some pod has no volume, or some StatefulSet makes such pods.</summary>
    public bool LacksVolumes => GetOrDerive(nameof(LacksVolumes), view =>
        view.Observation.Pods.Any(pod => pod.LacksVolume)
        || view.Observation.Objects.StatefulSets.Any(set => view.IsOurs(set) && VolumeClaims.TemplateOf(set) is null));

    /// <summary>Whether the user accepts that servers short of memory evict keys or refuse writes.</summary>
    public bool AllowsEviction => RedisClusterAnnotations.AllowEviction.Read(Observation.Cluster);

    // ---- time

    /// <summary>
    /// How soon to look again at what gossip brings about: often while servers are young, seldom later. Their uptime
    /// tells, so no pass has to remember when the waiting began. Large clusters are asked less often, as each server
    /// answers with a line for each. The end of a slot migration job is news like the start of a server.
    /// </summary>
    public TimeSpan GossipInterval => IntervalAfter(GetOrDerive(nameof(GossipInterval), view => view.Masters
        .SelectMany(master => master.Server.Jobs)
        .Select(job => (view.Observation.At - job.UpdatedAt)?.Duration())
        .Append(view.ShortestUptime)
        .Min() ?? TimeSpan.Zero));

    /// <summary>How soon to ask all servers again about something that has taken this long.</summary>
    public TimeSpan IntervalAfter(TimeSpan elapsed)
    {
        var bySize = TimeSpan.FromMilliseconds(2 * Members.Count);
        return Backoff(elapsed) > bySize ? Backoff(elapsed) : bySize;
    }

    /// <summary>
    /// How soon to look again at something that has taken this long: after a twentieth of it, at least 50 ms (servers
    /// gossip ten times a second) and at most 1 s.
    /// </summary>
    public static TimeSpan Backoff(TimeSpan elapsed) =>
        TimeSpan.FromMilliseconds(Math.Clamp(elapsed.TotalMilliseconds / 20, 50, 1000));

    // ---- look-ups

    /// <summary>The member with this node id; null when no server answered under it.</summary>
    public Member? Find(NodeId id) => _byId.TryGetValue(id, out var member) ? member : null;

    /// <summary>Whether the pod's successor will find its files.</summary>
    public bool HasVolume(PodObservation pod) => Spec.Storage is not null && !pod.LacksVolume;

    public bool IsShuttingDown(PodObservation pod) => Observation.Host(pod.Host) is { IsShuttingDown: true };

    /// <summary>The members of a shard, by ordinal.</summary>
    public IEnumerable<Member> MembersOf(int shard) => _byShard[shard];

    /// <summary>The members that say they follow this node, in whichever shard they are.</summary>
    public IEnumerable<Member> ReplicasOf(NodeId master) => _byMaster[master];

    /// <summary>
    /// The member of the shard that is a master and owns slots. If there are several, which a repair will sort out, the
    /// noted master stays while no other claims its slots. Else it is the one with the highest epoch: the other nodes
    /// will believe that one.
    /// </summary>
    public Member? MasterOf(int shard) => _masterByShard.TryGetValue(shard, out var master) ? master : null;

    /// <summary>
    /// A member of the shard whose volume is full; null if there is none. Such a shard has no room for keys of other
    /// shards, nor for the copy that a new replica asks for.
    /// </summary>
    public Member? FindFullVolume(int shard) =>
        MembersOf(shard).FirstOrDefault(member => HasVolume(member.Pod) && member.Server.Volume == VolumeLevel.Full);

    /// <summary>
    /// Nodes that a member knows and that are no members themselves, once for each member that knows them.
    /// </summary>
    public IEnumerable<(Member Witness, ClusterNode Node)> NodesWithoutMember()
    {
        return Tables.Any(table => table.Nodes.Any(HasNoMember))
            ? Members.SelectMany(one => one.Server.Nodes.Nodes.Where(HasNoMember).Select(node => (one, node)))
            : [];

        bool HasNoMember(ClusterNode node) => !node.IsInHandshake && Find(node.Id) is null;
    }

    /// <summary>The StatefulSet of a shard; null if it does not exist or this cluster does not control it.</summary>
    public V1StatefulSet? StatefulSet(int shard) =>
        _setsByName[ClusterNames.Shard(Observation.Key.Name, shard)].FirstOrDefault();

    /// <summary>The <see cref="Notes"/> on one StatefulSet.</summary>
    public IReadOnlyList<MemberNote> NotesOn(V1StatefulSet set) => [.. _notesBySet[set.Metadata.Name]];

    /// <summary>Whether this cluster controls the object, and not an earlier cluster of the same name.</summary>
    public bool IsOurs(IKubernetesObject obj) => obj.Metadata.IsControlledBy(Observation.Cluster.Metadata.Uid);

    /// <summary>
    /// What another folder derives from this view, computed once in a pass, when it is first asked for. So the plan and
    /// the status that is reported after it say the same.
    /// </summary>
    /// <param name="what">The key under which the value is kept.</param>
    /// <param name="derive">Computes it.</param>
    public T GetOrDerive<T>(string what, Func<ClusterView, T> derive)
    {
        if (!_derived.TryGetValue(what, out var known))
        {
            _derived[what] = known = derive(this);
        }

        return (T)known!;
    }

    static IEnumerable<ClusterNodesTable> TablesOf(IEnumerable<Member> members) =>
        members.Select(member => member.Server.Nodes.Common).Distinct();

    Member? ChooseMaster(IEnumerable<Member> shard)
    {
        var owners = shard.Where(member => member.Server is { IsMaster: true, Slots.IsEmpty: false }).ToList();
        return owners.Count < 2
            ? owners.FirstOrDefault()
            : owners.OrderByDescending(Stays).ThenByDescending(master => master.Server.Myself.ConfigEpoch).First();

        bool Stays(Member master) =>
            Notes.Any(note => note.IsMaster && note.Id == master.Id) && !master.Server.Slots.Overlaps(Owners.Contested);
    }

    bool AgreeWithFirstMaster(IEnumerable<Member> members) =>
        TablesOf(members).All(Masters[0].Server.Nodes.AgreesOnSlotsWith);

    static bool KnowsRole(ClusterNodesTable table, Member other) =>
        table.Find(other.Id) is { IsInHandshake: false } believed
        && believed.IsMaster == other.Server.Myself.IsMaster
        && believed.MasterId == other.Server.Myself.MasterId;
}
