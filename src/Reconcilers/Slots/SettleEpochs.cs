using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Raises the epoch of a master that other nodes do not believe, or that shares its epoch with another master. Only a
/// master without contested slots, because every other claimant of its slots then deletes their keys. One at a time,
/// because two that are raised at once get the same epoch again.
/// </summary>
public static class SettleEpochs
{
    /// <summary>Redis settles equal epochs with the first ping between the masters, long before this time.</summary>
    static readonly TimeSpan SettledWithin = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        var absent = FindAbsentOwners(view);
        var candidates = view.Masters.Where(master => CanBeRaised(view, absent, master));
        if (!view.IsFormed && candidates.FirstOrDefault(master => HasEpochOfPredecessor(view, master)) is { } successor)
        {
            return RaiseAboveAll(view, absent, successor);
        }

        var mistakes = view.IsFormed ? [] : FindMistakes(view);
        var byEpoch = view.Masters.ToLookup(master => master.Server.Myself.ConfigEpoch);
        var master = candidates.FirstOrDefault(master => IsDisbelieved(mistakes, master)
            || MustGiveWay(byEpoch, master)
            || HasIgnoredReplica(view, master)
            || HasFallenBack(view, master));
        return master is null ? RuleResult.Nothing
            : IsDisbelieved(mistakes.FindAll(node => node.HasNoAddress), master) ? RaiseAboveAll(view, absent, master)
            : Raise(view, master);
    }

    /// <summary>
    /// Why no slot may leave a master yet; null when it may. Redis raises one of two equal epochs. If that is the epoch
    /// of a master that gives a slot away and has not heard that the target took it, it claims the slot with a higher
    /// epoch than the target's, which then deletes the keys it just got. A master that has not heard of an epoch may
    /// take the same one.
    /// </summary>
    public static Wait? FindUnsettled(ClusterView view, Member source) =>
        view.GetOrDerive($"{nameof(FindUnsettled)} {source}", view => WaitForRival(view, source));

    static Wait? WaitForRival(ClusterView view, Member source)
    {
        var epoch = source.Server.Myself.ConfigEpoch;
        var rival = view.Masters.FirstOrDefault(other => other.Id != source.Id
            && (other.Server.Myself.ConfigEpoch == epoch || other.Server.Cluster.CurrentEpoch < epoch));
        if (rival is null)
        {
            return null;
        }

        var message = $"no slot leaves {source} until {rival} has heard of its epoch, {epoch}, and has another one";
        return new Wait("SettlingEpochs", message, view.GossipInterval) { IsLocal = true };
    }

    /// <summary>
    /// BUMPEPOCH does not raise the highest epoch of all, so another node must exceed it first. A node that has lost
    /// its address can have that epoch too: Redis notes the epoch of whoever answers in its place.
    /// </summary>
    static RuleResult RaiseAboveAll(ClusterView view, List<ClusterNode> absent, Member master)
    {
        var hasHighest = master.Server.Myself.ConfigEpoch >= master.Server.Cluster.CurrentEpoch;
        return Raise(view, hasHighest ? FindOther(view, absent, master) ?? master : master);
    }

    static RuleResult Raise(ClusterView view, Member member) => RuleResult.Of(
    [
        new RaiseEpoch(member.Reference, member.Id, member.Server.Myself.ConfigEpoch, member.Server.Slots)
        {
            Rivals = [.. view.Members.Where(other => IsRival(view, other, member)).Select(other => other.Reference)],
        },
    ]);

    /// <summary>
    /// Whether a server may have taken slots of the master since it answered. Servers do not answer in one moment, so
    /// a witness that seems mistaken may only have answered later.
    /// </summary>
    static bool IsRival(ClusterView view, Member other, Member master) =>
        other.Id != master.Id
        && (other.Server.Myself.MasterId == master.Id
            || view.Members.Any(witness =>
                witness.Server.Nodes.Find(other.Id)?.Slots.Overlaps(master.Server.Slots) == true));

    /// <summary>
    /// A node whose epoch can be raised without losing data: a replica of another shard if there is one. A replica
    /// shows its master's epoch, and hides its own, which may be the highest too. A former master's often is. So the
    /// nodes take turns.
    /// </summary>
    static Member? FindOther(ClusterView view, List<ClusterNode> absent, Member successor) => view.Members
        .Where(other => other.Id != successor.Id)
        .Where(other => other.Server is { IsMaster: false, Info.IsLoading: false } || CanBeRaised(view, absent, other))
        .GroupBy(other => (IsSibling: other.Shard == successor.Shard, other.Server.IsMaster))
        .OrderBy(group => group.Key)
        .SelectMany(group => RoundRobin.Order(view.Observation.At, group.ToList()))
        .FirstOrDefault();

    /// <summary>
    /// Whether no other node would delete keys because of the master's new epoch: neither another claimant of its
    /// slots, nor a node that does not answer and may own some of them. The node that the master replaced does not
    /// count: it returns as a replica and copies the master. Nor may a replica be about to replace the master.
    /// </summary>
    static bool CanBeRaised(ClusterView view, List<ClusterNode> absent, Member master) =>
        master.Server is { Slots.IsEmpty: false, Info.IsLoading: false }
        && !master.Server.Slots.Overlaps(view.Owners.Contested)
        && !view.Members.Any(other => RaiseEpoch.SeeksElection(other.Server.Nodes, master.Id))
        && !absent.Exists(node => node.Slots.Overlaps(master.Server.Slots)
            && NodeTrace.Of(view, node.Id)?.Pod is { } pod
            && !ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod));

    /// <summary>Nodes that any server takes for the owner of slots, and that may be a silent pod.</summary>
    static List<ClusterNode> FindAbsentOwners(ClusterView view) => view.Unreachable.Count == 0 ? [] :
    [
        .. from witness in view.Members
           from node in witness.Server.Nodes.Nodes
           where !node.Slots.IsEmpty && view.Find(node.Id) is null
           select node,
    ];

    /// <summary>
    /// Whether another server takes a node for the owner of the master's slots and will go on doing so, because that
    /// node's epoch is not lower.
    /// </summary>
    static bool IsDisbelieved(List<ClusterNode> mistakes, Member master) => mistakes.Exists(node =>
        node.Id != master.Id
        && node.ConfigEpoch >= master.Server.Myself.ConfigEpoch
        && node.Slots.Overlaps(master.Server.Slots));

    /// <summary>
    /// Whether the master took over from a silent node and has that node's epoch, so that others still believe the old
    /// master. TAKEOVER does not raise the highest epoch of all, and a replica may have had that since the cluster was
    /// formed. The takeover had its proof (law 4), which may be a fence or a lost half.
    /// </summary>
    static bool HasEpochOfPredecessor(ClusterView view, Member master) =>
        FailoverHistory.Of(view.StatefulSet(master.Shard)).Last is { } last
        && last.Candidate == master.Id
        && view.Find(last.Master) is null
        && view.Members.Any(witness => witness.Server.Nodes.Find(last.Master) is { } old
            && old.ConfigEpoch == master.Server.Myself.ConfigEpoch
            && old.Slots.Overlaps(master.Server.Slots));

    /// <summary>
    /// What servers believe of nodes that own fewer slots by their own word. Collected once for all masters, because
    /// comparing every master with every table would take cubic time.
    /// </summary>
    static List<ClusterNode> FindMistakes(ClusterView view)
    {
        var mistakes = new List<ClusterNode>();
        foreach (var witness in view.Members)
        {
            // While a server imports a slot it ignores what others say about it.
            var open = SlotSet.Of([.. witness.Server.Myself.Importing.Select(slot => slot.Slot)]);
            foreach (var node in witness.Server.Nodes.Nodes)
            {
                // A node that does not answer may own what it is taken to own.
                var isMistake = view.Find(node.Id) is { } member
                    ? !node.Slots.IsSubsetOf(member.Server.Slots)
                    : !node.Slots.IsEmpty && view.Unreachable.Count == 0;
                if (isMistake)
                {
                    mistakes.Add(node with { Slots = node.Slots.Except(open) });
                }
            }
        }

        return mistakes;
    }

    /// <summary>
    /// Whether a server still takes the master's replica for the empty master that the replica once was. Valkey then
    /// drops the replica's messages as stale while they carry a lower epoch (valkey #2811), and denies it a vote.
    /// </summary>
    static bool HasIgnoredReplica(ClusterView view, Member master) =>
        view is { IsFormed: true, AllAgreeOnRoles: false }
        && !view.Masters.Any(other => other.Server.IsMovingSlots)
        && view.Members.Any(replica => replica.Server.Myself.MasterId == master.Id
            && replica.Server.Info.Uptime > SettledWithin
            && view.Members.Any(witness => witness.Server.Info.IsValkey
                && witness.Server.Nodes.Find(replica.Id) is { IsMaster: true, Slots.IsEmpty: true } believed
                && believed.ConfigEpoch > master.Server.Myself.ConfigEpoch));

    /// <summary>
    /// Whether a voter knows the master by a higher epoch than it has, and so denies its replicas every vote. A master
    /// takes an old epoch from its predecessor, if that returns as its replica and has not heard of the new one.
    /// </summary>
    static bool HasFallenBack(ClusterView view, Member master)
    {
        var (own, highest) = (master.Server.Myself.ConfigEpoch, master.Server.Cluster.CurrentEpoch);
        return view.IsFormed
            && view.Masters.Select(voter => voter.Server.Nodes.Find(master.Id)?.ConfigEpoch)
                .Any(known => known > own && known <= highest)
            && !view.Masters.Any(other => other.Server.IsMovingSlots);
    }

    /// <summary>Whether another master has the same epoch, and Redis should have raised this one's.</summary>
    static bool MustGiveWay(ILookup<long, Member> mastersByEpoch, Member master) =>
        mastersByEpoch[master.Server.Myself.ConfigEpoch].Any(other => master.Id < other.Id
            && other.Server is { Slots.IsEmpty: false }
            && other.Server.Info.Uptime > SettledWithin)
        && master.Server.Info.Uptime > SettledWithin;
}
