using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Repairs slots that an interrupted move left open, that is, marked MIGRATING or IMPORTING. The marks and the location
/// of the keys decide. If one master besides the owner holds keys other than <see cref="StaleCopies"/>, the slot moves
/// there, as clients created new keys there. If none does, the marks are cleared, unless both sides agree on the move.
/// </summary>
/// <remarks>
/// Marks on a replica are ignored until it is a master, because a replica refuses to change them (valkey #998). Redis
/// replicas do not know of open slots (those of Valkey 8 do), and only marked slots are searched for keys. So a slot
/// stays marked on two masters while some of its keys are away from its owner, and keeps its last mark until every
/// shard has a responsive master. Otherwise one failover would hide these keys.
/// </remarks>
public static class OpenSlots
{
    /// <summary>
    /// Plans to clear obsolete MIGRATING and IMPORTING states, and to set those that are missing or name the wrong
    /// server.
    /// </summary>
    public static RuleResult Close(ClusterView view)
    {
        UnacknowledgedCopies.Observe(view);
        var closed = new SlotGroups<Member>();
        var redirected = new SlotGroups<NeededMark>();
        var waits = new SlotGroups<string>();
        var conflicts = new SlotGroups<string>();
        foreach (var (slot, decision) in Decide(view))
        {
            decision.Closed.ForEach(master => closed.Add(master, slot));
            decision.Redirected.ForEach(redirection => redirected.Add(redirection, slot));
            if (decision.Unresponsive is { } unresponsive)
            {
                waits.Add($"{unresponsive} did not report whether it holds keys of them", slot);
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
                   select new RedirectMove(master.Reference, item.Slots, item.Key.Peer.MemberRef, item.Key.IsOwner)
                   {
                       Opened = OpenedBy(view, master),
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
    /// Finishes interrupted moves. This is the last repair rule, because a move is slow and may be refused repeatedly,
    /// and only one step per reconcile may use a server.
    /// </summary>
    public static RuleResult Finish(ClusterView view)
    {
        var steps = new List<IStep>();
        var waits = new List<Wait>();
        var refusals = new List<Refusal>();
        foreach (var ((source, target), slots) in RoundRobin.Order(view.Observation.At, FindMoves(view)))
        {
            if ((SettleEpochs.FindUnsettled(view, source) ?? AwaitFormerTarget(view, target, slots)) is { } wait)
            {
                waits.Add(wait);
                continue;
            }

            // No hold applies to slots whose keys have all arrived. A former target could claim them when it returns.
            var hold = MoveSafety.FindHold(view, source, target, isResumed: true);
            var ready = hold is null
                ? slots
                : SlotSet.Of([.. slots.Where(slot => !KeyHolders.Of(view, slot).Members.Contains(source))]);
            if (hold is not null && ready.Count < slots.Count)
            {
                waits.AddRange(hold.Waits);
                refusals.AddRange(hold.Refusals);
            }

            if (!ready.IsEmpty && view.StatefulSet(source.Shard) is { } set)
            {
                var others = view.Members.Except([source, target]).Select(member => member.MemberRef);
                steps.Add(new MoveSlots(
                    source.MemberRef,
                    target.MemberRef,
                    ready,
                    SlotMoveMethod.SetSlot,
                    [.. others],
                    ObjectReference.Of(set))
                {
                    NodeTimeout = RedisConfig.NodeTimeout(view.Spec),
                    AllowEviction = view.AllowsEviction,
                    Opened = OpenedBy(view, source),
                    Safety = MoveSafety.Of(view, source, target),
                    IsThrottled = view.Observation.Memory.Throttles(source.Shard, target.Shard),
                });
            }
        }

        return new RuleResult(steps, [.. waits.Distinct()], [.. refusals.Distinct()]);
    }

    /// <summary>Returns the interrupted moves to finish, with their slots grouped by source and target.</summary>
    public static IReadOnlyList<((Member Source, Member Target) Key, SlotSet Slots)> FindMoves(ClusterView view) =>
        view.GetOrCompute(nameof(OpenSlots), GroupMoves);

    /// <summary>
    /// Returns the open slots of this server's shard that are our own moves. A restarted operator takes them from the
    /// recorded departures, if the source still has the marks and the history with which they were recorded.
    /// </summary>
    public static OpenedSlots OpenedBy(ClusterView view, Member source)
    {
        var opened = view.Cache.GetOrCompute($"opened slots {source.Shard}", source: "", () => new OpenedSlots());
        if (source.Server.IsMaster && !SavedStatefulSet.AwaitsAnnotations(view, 0))
        {
            opened.RecallOnce(() => Departure.SlotsOf(view, departure => departure.IsFrom(source))
                .Intersect(SlotSet.Of([.. source.Server.Myself.Migrating.Select(mark => mark.Slot)])));
        }

        return opened;
    }

    /// <summary>
    /// Returns a wait while the master that a Valkey target has replaced may still be running; otherwise null. If it
    /// returns and finds that the source has released a slot that it was importing, it takes that slot and raises its
    /// epoch. It thereby wins all slots back, and its successor deletes the keys (clusterUpdateSlotsConfigWith).
    /// </summary>
    static Wait? AwaitFormerTarget(ClusterView view, Member target, SlotSet slots) => (
        from node in MissingServers.FindFormerMasters(view, target)
        where target.Server.Info.IsValkey && ServerFate.Of(view, node.Id).Exit != ExitCertainty.Proven
        let pod = MissingServers.PodOf(view, node.Id)
        let message = $"{Plural.Of(slots.Count, "slot stays", "slots stay")} open, and served, until {pod} answers or "
            + $"is known to have exited: it was importing slots, and could take them from {target} when it returns"
        select new Wait("Moving", message, view.GossipInterval)).FirstOrDefault();

    static IReadOnlyList<((Member Source, Member Target) Key, SlotSet Slots)> GroupMoves(ClusterView view)
    {
        var moves = new SlotGroups<(Member Source, Member Target)>();
        foreach (var (slot, decision) in Decide(view))
        {
            if (decision is { Owner: { } owner, Target: { } target, Redirected: [], Unresponsive: null }
                && MoveVersions.FindOlder(view, owner, target) is null)
            {
                moves.Add((owner, target), slot);
            }
        }

        return moves.Build();
    }

    /// <summary>
    /// Decides how to repair each slot that is marked MIGRATING or IMPORTING and has a single owner. Slots with no
    /// owner or several are first settled by other rules.
    /// </summary>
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
        if (holders.Unresponsive is { } unresponsive)
        {
            return new Decision(owner) { Unresponsive = unresponsive.ToString() };
        }

        // Outdated copies do not count. Their master keeps its mark until they are deleted.
        var outdated = holders.Members.Where(holder => holder != owner && (StaleCopies.On(view, holder).Contains(slot)
            || holders.Members.Any(other => StaleCopies.HasReplaced(view, other, holder) && other != owner))).ToList();
        marks.RemoveAll(mark => outdated.Contains(mark.Master));
        var others = holders.Members.Except([owner, .. outdated]).ToList();
        if (others.Count > 1)
        {
            return new Decision(owner)
            {
                Conflict = string.Join(" and ", holders.Members),
                Redirected = [.. others.SelectMany(holder => FindNeededMark(marks, holder, owner, isOwner: false))],
            };
        }

        var migrating = marks.Find(mark => mark.IsMigrating && mark.Master == owner);
        var target =
            others.FirstOrDefault() ?? FindAgreedTarget(migrating, marks) ?? FindTargetHidingKeys(view, migrating);

        // Only the owner's MIGRATING state redirects clients to keys that an unresponsive server may hold. Without it,
        // clients would consider these keys missing and write new ones.
        if (migrating is not null && MayHoldKeys(view, migrating.Peer, target))
        {
            return new Decision(owner) { Unresponsive = $"server {migrating.Peer}" };
        }

        var masters = marks.Select(mark => mark.Master).Distinct().ToList();
        var absent = view.GetOrCompute(nameof(FindAbsentMaster), FindAbsentMaster);
        if (target is null)
        {
            // While a master is unresponsive, clear only the owner's MIGRATING state. If it were the one left, it would
            // redirect clients to a master that sends them back.
            var closed = masters.FindAll(master => absent is null || master == owner);
            return new Decision(owner) { Closed = closed, Unresponsive = closed.Count < masters.Count ? absent : null };
        }

        // A master with contested slots may soon become a replica, which loses whatever moves to or from it.
        if (owner.Server.Slots.Overlaps(view.Owners.Contested) || target.Server.Slots.Overlaps(view.Owners.Contested))
        {
            return new Decision(owner);
        }

        // The target closes first, and the owner in a later reconcile: a client may create a key there meanwhile.
        if (others is [] && absent is null && IsAbandoned(view, owner, target, slot))
        {
            return new Decision(owner) { Closed = [target] };
        }

        // Set IMPORTING before MIGRATING: the target rejects redirected clients until it imports from some server.
        var isImporting = marks.Exists(mark => mark.Master == target && !mark.IsMigrating);
        var needed = FindNeededMark(marks, target, owner, isOwner: false)
            .Concat(FindNeededMark(marks, owner, target, isOwner: true));
        List<NeededMark> redirected = [.. isImporting ? needed.TakeLast(1) : needed.Take(1)];
        return new Decision(owner)
        {
            Target = target,
            Unresponsive = absent,
            Redirected = redirected,
            Closed = redirected.Count > 0 ? [] : masters.FindAll(master => master != owner && master != target),
        };
    }

    /// <summary>
    /// Whether a slot in which the target has no keys is closed, as it cannot be finished: the target is too old, or a
    /// key too large. Redis 8.4 and later count no keys in a slot that they have stopped importing, so a key that
    /// arrived at the last moment would be overlooked there.
    /// </summary>
    static bool IsAbandoned(ClusterView view, Member source, Member target, int slot) =>
        target.Server is not { HidesForeignKeys: true, HoldsKeys: true }
        && (MoveVersions.FindOlder(view, source, target) is not null
            || MoveSafety.HasUnmovableKey(view, source, target, slot));

    /// <summary>Returns the MIGRATING (owner) or IMPORTING state that a master needs; nothing if it has it.</summary>
    static IEnumerable<NeededMark> FindNeededMark(List<Mark> marks, Member master, Member peer, bool isOwner) =>
        marks.Exists(mark => mark.Master == master && mark.IsMigrating == isOwner && mark.Peer == peer.Id)
            ? []
            : [new NeededMark(master, peer, isOwner)];

    /// <summary>
    /// Describes a master that is unresponsive and not yet replaced; null if there is none. It may be importing any
    /// slot, because only its own CLUSTER NODES would show that.
    /// </summary>
    static string? FindAbsentMaster(ClusterView view) => (
        from shard in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
        where view.MasterOf(shard) is null
        where view.Unreachable.Any(pod => ClusterNames.IsPodOf(view.Observation.Key.Name, shard, pod))
            || view.Members.Any(member => member.Shard == shard
                && member.Server.Myself.MasterId is { } followed
                && view.Find(followed) is not { Server.IsMaster: true })
        select $"the master of shard {shard}").FirstOrDefault();

    /// <summary>Returns the master that a slot's MIGRATING mark names, if it has the slot marked IMPORTING.</summary>
    static Member? FindAgreedTarget(Mark? migrating, List<Mark> marks) =>
        marks.Find(mark => !mark.IsMigrating && mark.Master.Id == migrating?.Peer)?.Master;

    /// <summary>
    /// Returns the master of the migration target's shard, if it may hide keys of the slot: Redis 8.4+ counts no keys
    /// in a slot that it neither owns nor imports.
    /// </summary>
    static Member? FindTargetHidingKeys(ClusterView view, Mark? migrating) =>
        migrating is { Peer: var peer } && (view.Find(peer)?.Pod.Name ?? MissingServers.PodOf(view, peer)) is { } pod
            ? view.Masters.FirstOrDefault(master => master.Server is { HidesForeignKeys: true, HoldsKeys: true }
                && master != migrating.Master
                && ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod))
            : null;

    /// <summary>
    /// Whether a server that does not answer as a master may hold keys. It does not if another server of its shard has
    /// replaced it, because it then returns as a replica.
    /// </summary>
    static bool MayHoldKeys(ClusterView view, NodeId id, Member? holder)
    {
        if (view.Find(id) is { } member)
        {
            return member.Server.Myself.MasterId is { } master && view.Find(master) is not { Server.IsMaster: true };
        }

        var mayKeysSurvive = MissingServers.MayReturn(view, id) || MissingServers.HasReplica(view, id);
        return mayKeysSurvive && !IsReplaced(view, id, holder);
    }

    /// <summary>
    /// Whether a master of the same shard has replaced the server. A master without slots counts only if it holds the
    /// keys.
    /// </summary>
    static bool IsReplaced(ClusterView view, NodeId id, Member? holder)
    {
        var entries = view.Members.Select(member => member.Server.NodeTable.Find(id)).OfType<ClusterNode>().ToList();
        return MissingServers.PodOf(view, id) is { } pod && view.Masters.Any(master =>
            (!master.Server.Slots.IsEmpty || master == holder)
            && ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod)
            && entries.TrueForAll(node => node.Slots.IsEmpty && node.ConfigEpoch < master.Server.Myself.ConfigEpoch));
    }

    static Refusal Refuse(string holders, SlotSet slots) => new(
        "SlotConflict",
        $"slots {slots} are open, and {holders} all hold keys of them: compare the keys "
        + "(CLUSTER GETKEYSINSLOT SLOT 100 on each) and decide which to keep: see SlotConflict in docs/conditions.md")
    {
        HidesKeys = true,
    };

    /// <summary>An open slot in a master's CLUSTER NODES: migrating to the peer, or importing from it.</summary>
    sealed record Mark(int Slot, Member Master, NodeId Peer, bool IsMigrating);

    /// <summary>A master whose MIGRATING or IMPORTING state is missing, or names the wrong server.</summary>
    sealed record NeededMark(Member Master, Member Peer, bool IsOwner);

    sealed record Decision(Member Owner)
    {
        /// <summary>
        /// The master to which a slot left open by an interrupted move goes; null if its owner keeps it.
        /// </summary>
        public Member? Target { get; init; }

        /// <summary>The masters whose MIGRATING or IMPORTING state is obsolete and must be cleared.</summary>
        public List<Member> Closed { get; init; } = [];

        /// <summary>The MIGRATING or IMPORTING states that must be set before the slot moves.</summary>
        public List<NeededMark> Redirected { get; init; } = [];

        /// <summary>
        /// The name of an unresponsive server that may hold keys of the half-migrated slot under repair.
        /// </summary>
        public string? Unresponsive { get; init; }

        /// <summary>
        /// The names of the masters that hold keys of a half-migrated slot, if more than one besides its owner does.
        /// </summary>
        public string? Conflict { get; init; }
    }
}
