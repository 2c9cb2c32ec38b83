using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Slots that an interrupted move left open. The operator needs no memory of a move: what both sides say and where
/// the keys are decides. If one master besides the owner holds keys, the slot moves there, because clients were sent
/// there for new keys. If none does, the marks are removed, unless both sides agree that the slot moves.
/// </summary>
/// <remarks>
/// Marks on replicas are ignored, as a replica refuses to change them. It is asked again as a master (valkey #998).
/// <para>
/// Replicas of Redis do not know of open slots (those of Valkey 8 do), and only marked slots are searched for keys. So
/// a slot keeps marks on two masters while keys of it are away from its owner, and keeps its last mark until every
/// shard has a master that can be asked. Otherwise one failover would hide these keys.
/// </para>
/// </remarks>
public static class OpenSlots
{
    /// <summary>Removes marks that lead nowhere, and sets those that are missing or name the wrong node.</summary>
    public static RuleResult Close(ClusterView view)
    {
        var closed = new SlotGroups<Member>();
        var redirected = new SlotGroups<NeededMark>();
        var waits = new SlotGroups<string>();
        var conflicts = new SlotGroups<string>();
        foreach (var (slot, decision) in Decide(view))
        {
            decision.Closed.ForEach(master => closed.Add(master, slot));
            decision.Redirected.ForEach(redirection => redirected.Add(redirection, slot));
            if (decision.Silent is { } silent)
            {
                waits.Add($"{silent} did not say whether it holds keys of them", slot);
            }

            if (decision.Conflict is { } conflict)
            {
                conflicts.Add(conflict, slot);
            }
        }

        return new RuleResult(
            [
                .. from item in redirected.Build()
                   let master = item.Key.Master
                   orderby !item.Key.IsOwner
                   select new RedirectMove(master.Reference, item.Slots, item.Key.Peer.Node, item.Key.IsOwner)
                   {
                       Broken = BrokenOf(view, master),
                   },
                .. closed.Build().Select(group => new CloseSlots(group.Key.Reference, group.Slots)),
            ],
            [
                .. from item in waits.Build()
                   select new Wait("Asking", $"slots {item.Slots} are open: {item.Key}", view.GossipInterval),
            ],
            [.. conflicts.Build().Select(group => Refuse(group.Key, group.Slots))]);
    }

    /// <summary>
    /// Finishes moves. Last of all healing: a move takes long and may be refused again and again, and only one step
    /// of a pass may claim a server.
    /// </summary>
    public static RuleResult Finish(ClusterView view)
    {
        var steps = new List<IStep>();
        var waits = new List<Wait>();
        foreach (var ((source, target), slots) in RoundRobin.Order(view.Observation.At, FindMoves(view)))
        {
            if (SettleEpochs.FindUnsettled(view, source) is { } wait)
            {
                waits.Add(wait);
            }
            else if (view.StatefulSet(source.Shard) is { } set)
            {
                var others = view.Members.Except([source, target]).Select(member => member.Node);
                steps.Add(new MoveSlots(
                    source.Node, target.Node, slots, SlotMoveMethod.SetSlot, [.. others], ObjectReference.Of(set))
                {
                    NodeTimeout = RedisConfig.NodeTimeout(view.Spec),
                    AllowEviction = view.AllowsEviction,
                    Broken = BrokenOf(view, source),
                    IsThrottled = view.Observation.Memory.Throttles(source.Shard, target.Shard),
                });
            }
        }

        return new RuleResult(steps, [.. waits.Distinct()], []);
    }

    /// <summary>The moves to finish: between which masters, and which slots.</summary>
    public static IReadOnlyList<((Member Source, Member Target) Key, SlotSet Slots)> FindMoves(ClusterView view) =>
        view.GetOrDerive(nameof(OpenSlots), GroupMoves);

    public static BrokenTransfers BrokenOf(ClusterView view, Member source) =>
        view.Lasting.GetOrDerive($"broken transfers {source.Shard}", source: "", () => new BrokenTransfers());

    static IReadOnlyList<((Member Source, Member Target) Key, SlotSet Slots)> GroupMoves(ClusterView view)
    {
        var moves = new SlotGroups<(Member Source, Member Target)>();
        foreach (var (slot, decision) in Decide(view))
        {
            if (decision is { Owner: { } owner, Target: { } target, Redirected: [], Silent: null })
            {
                moves.Add((owner, target), slot);
            }
        }

        return moves.Build();
    }

    /// <summary>Decides about every open slot with a single owner. Other rules find one for the others first.</summary>
    static IEnumerable<(int Slot, Decision Decision)> Decide(ClusterView view) =>
        from mark in view.Masters.SelectMany(MarksOf)
        group mark by mark.Slot into marks
        orderby marks.Key
        let owner = view.Owners.OwnerOf(marks.Key)
        where owner is not null
        select (marks.Key, Decide(view, marks.Key, owner, [.. marks]));

    static IEnumerable<Mark> MarksOf(Member master) =>
    [
        .. master.Server.Myself.Migrating.Select(open => new Mark(open.Slot, master, open.Peer, IsMigrating: true)),
        .. master.Server.Myself.Importing.Select(open => new Mark(open.Slot, master, open.Peer, IsMigrating: false)),
    ];

    static Decision Decide(ClusterView view, int slot, Member owner, List<Mark> marks)
    {
        var holders = KeyHolders.Of(view, slot);
        if (holders.Silent is { } silent)
        {
            return new Decision(owner) { Silent = silent.ToString() };
        }

        var others = holders.Members.Where(holder => holder != owner).ToList();
        if (others.Count > 1)
        {
            return new Decision(owner)
            {
                Conflict = string.Join(" and ", holders.Members),
                Redirected = [.. others.SelectMany(holder => Mend(marks, holder, owner, isOwner: false))],
            };
        }

        var migrating = marks.Find(mark => mark.IsMigrating && mark.Master == owner);
        var target = others.FirstOrDefault() ?? FindAgreedTarget(migrating, marks) ?? FindHiding(view, migrating);

        // Only the owner's mark leads clients to keys that a silent node may hold. Without it they would take these
        // keys for missing and write new ones.
        if (migrating is not null && MayHoldKeys(view, migrating.Peer, target))
        {
            return new Decision(owner) { Silent = $"server {migrating.Peer}" };
        }

        var masters = marks.Select(mark => mark.Master).Distinct().ToList();
        var absent = view.GetOrDerive(nameof(FindAbsentMaster), FindAbsentMaster);
        if (target is null)
        {
            // The owner's mark alone would send clients to a master that sends them back.
            var closed = masters.FindAll(master => absent is null || master == owner);
            return new Decision(owner) { Closed = closed, Silent = closed.Count < masters.Count ? absent : null };
        }

        // A master with contested slots may be about to follow another one. What moves to or from it then is lost.
        if (owner.Server.Slots.Overlaps(view.Owners.Contested) || target.Server.Slots.Overlaps(view.Owners.Contested))
        {
            return new Decision(owner);
        }

        // The target first: it refuses the clients that the owner sends until it has a mark, whomever that names.
        var isImporting = marks.Exists(mark => mark.Master == target && !mark.IsMigrating);
        var mended = Mend(marks, target, owner, isOwner: false).Concat(Mend(marks, owner, target, isOwner: true));
        List<NeededMark> redirected = [.. isImporting ? mended.TakeLast(1) : mended.Take(1)];
        return new Decision(owner)
        {
            Target = target,
            Silent = absent,
            Redirected = redirected,
            Closed = redirected.Count > 0 ? [] : masters.FindAll(master => master != owner && master != target),
        };
    }

    /// <summary>The mark that one side of a move needs; nothing where it has that mark.</summary>
    static IEnumerable<NeededMark> Mend(List<Mark> marks, Member master, Member peer, bool isOwner) =>
        marks.Exists(mark => mark.Master == master && mark.IsMigrating == isOwner && mark.Peer == peer.Id)
            ? []
            : [new NeededMark(master, peer, isOwner)];

    /// <summary>
    /// A master that does not answer and was not replaced yet, in words; null if there is none. It may import any slot,
    /// as only its own table would tell.
    /// </summary>
    static string? FindAbsentMaster(ClusterView view) => (
        from shard in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
        where view.MasterOf(shard) is null
        where view.Unreachable.Any(pod => ClusterNames.IsPodOf(view.Observation.Key.Name, shard, pod))
            || view.Members.Any(member => member.Shard == shard
                && member.Server.Myself.MasterId is { } followed
                && view.Find(followed) is not { Server.IsMaster: true })
        select $"the master of shard {shard}").FirstOrDefault();

    /// <summary>The node to which the owner migrates the slot, if that node imports it.</summary>
    static Member? FindAgreedTarget(Mark? migrating, List<Mark> marks) =>
        marks.Find(mark => !mark.IsMigrating && mark.Master.Id == migrating?.Peer)?.Master;

    /// <summary>The owner's target or its successor, if it counts no keys of the slot until it has a mark.</summary>
    static Member? FindHiding(ClusterView view, Mark? migrating) =>
        migrating is { Peer: var peer } && (view.Find(peer)?.Pod.Name ?? GoneNodes.PodOf(view, peer)) is { } pod
            ? view.Masters.FirstOrDefault(master => master.Server is { HidesForeignKeys: true, HoldsKeys: true }
                && master != migrating.Master
                && ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod))
            : null;

    /// <summary>
    /// Whether a node that does not answer as a master may hold keys. Not if another server of its shard was elected in
    /// its place: then it returns as a replica.
    /// </summary>
    static bool MayHoldKeys(ClusterView view, NodeId id, Member? holder) => view.Find(id) is { } member
        ? member.Server.Myself.MasterId is { } master && view.Find(master) is not { Server.IsMaster: true }
        : (GoneNodes.MayReturn(view, id) || GoneNodes.IsFollowed(view, id)) && !IsReplaced(view, id, holder);

    /// <summary>A master without slots counts as the successor only if it holds the open slot's keys.</summary>
    static bool IsReplaced(ClusterView view, NodeId id, Member? holder)
    {
        var beliefs = view.Members.Select(member => member.Server.Nodes.Find(id)).OfType<ClusterNode>().ToList();
        return GoneNodes.PodOf(view, id) is { } pod && view.Masters.Any(master =>
            (!master.Server.Slots.IsEmpty || master == holder)
            && ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod)
            && beliefs.TrueForAll(node => node.Slots.IsEmpty && node.ConfigEpoch < master.Server.Myself.ConfigEpoch));
    }

    static Refusal Refuse(string holders, SlotSet slots) => new(
        "SlotConflict",
        $"slots {slots} are open, and {holders} all hold keys of them: compare the keys "
        + "(CLUSTER GETKEYSINSLOT SLOT 100 on each) and decide whose count: see SlotConflict in docs/conditions.md")
    {
        HidesKeys = true,
    };

    /// <summary>A master says of an open slot that it migrates it to the peer, or imports it from there.</summary>
    sealed record Mark(int Slot, Member Master, NodeId Peer, bool IsMigrating);

    /// <summary>A master whose mark is missing, or has to name another peer.</summary>
    sealed record NeededMark(Member Master, Member Peer, bool IsOwner);

    sealed record Decision(Member Owner)
    {
        /// <summary>Where the slot goes; null if it stays.</summary>
        public Member? Target { get; init; }

        /// <summary>The masters whose marks lead nowhere.</summary>
        public List<Member> Closed { get; init; } = [];

        /// <summary>The marks that must be set before the slot moves.</summary>
        public List<NeededMark> Redirected { get; init; } = [];

        /// <summary>Who may hold keys of the slot and did not say.</summary>
        public string? Silent { get; init; }

        /// <summary>The masters that all hold keys of the slot.</summary>
        public string? Conflict { get; init; }
    }
}
