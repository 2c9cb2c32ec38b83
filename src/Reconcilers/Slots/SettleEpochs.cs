using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Raises the epoch of a master whose slot claims other servers reject, or that shares its epoch with another master.
/// Masters with contested slots are skipped, because the other claimants would delete their keys. Only one epoch is
/// raised at a time, because two raised at once would be equal again.
/// </summary>
public static class SettleEpochs
{
    /// <summary>
    /// The uptime after which the operator steps in if two masters still share a config epoch, which Redis normally
    /// resolves with one ping between them, or if Valkey still ignores a replica because of its epoch.
    /// </summary>
    static readonly TimeSpan SettledWithin = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        var absent = FindAbsentOwners(view);
        var candidates = view.Masters.Where(master => CanBeRaised(view, absent, master));
        if (!view.IsFormed && candidates.FirstOrDefault(master => HasEpochOfPredecessor(view, master)) is { } successor)
        {
            return RaiseAboveAll(view, absent, successor);
        }

        var staleEntries = view.IsFormed ? [] : FindStaleEntries(view);
        var byEpoch = view.Masters.ToLookup(master => master.Server.Myself.ConfigEpoch);
        var master = candidates.FirstOrDefault(master => IsClaimRejected(staleEntries, master)
            || MustBreakEpochTie(byEpoch, master)
            || HasIgnoredReplica(view, master)
            || HasEpochRegressed(view, master));
        if (master is null)
        {
            return candidates.FirstOrDefault(one => MayTieWithFormerTarget(view, one)) is { } target
                ? RaiseAboveAll(view, absent, target)
                : RuleResult.Nothing;
        }

        return IsClaimRejected(staleEntries.FindAll(node => node.HasNoAddress), master)
            ? RaiseAboveAll(view, absent, master)
            : Raise(view, master);
    }

    /// <summary>
    /// Returns a wait while the source's epoch is shared with, or unknown to, another master, which may then take the
    /// same one; otherwise null. Redis raises one of two equal epochs. If it raises that of a source that has not
    /// learned yet that the target took a slot, the source's claim wins, and the target deletes the keys that it just
    /// received.
    /// </summary>
    public static Wait? FindUnsettled(ClusterView view, Member source) =>
        view.GetOrCompute($"{nameof(FindUnsettled)} {source}", view => WaitForRival(view, source));

    static Wait? WaitForRival(ClusterView view, Member source)
    {
        var epoch = source.Server.Myself.ConfigEpoch;
        var rival = view.Masters.FirstOrDefault(other => other.Id != source.Id
            && (other.Server.Myself.ConfigEpoch == epoch || other.Server.Cluster.CurrentEpoch < epoch));
        if (rival is null)
        {
            return null;
        }

        var message = $"no slot leaves {source} until {rival} knows its epoch, {epoch}, and has a different one";
        return new Wait("SettlingEpochs", message, view.GossipInterval) { IsLocal = true };
    }

    /// <summary>
    /// Plans the next CLUSTER BUMPEPOCH that puts the master's epoch above all others. The command does nothing on a
    /// server that already has the highest epoch, so another server is bumped first. That epoch may be shared with a
    /// noaddr entry of CLUSTER NODES, for which Redis records the epoch of whichever server answers in its place.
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
    /// Whether <c>other</c> may have taken the master's slots since the master was queried, so that raising the
    /// master's epoch is unsafe. Servers answer at different times: one that seems mistaken may just have newer
    /// information.
    /// </summary>
    static bool IsRival(ClusterView view, Member other, Member master) =>
        other.Id != master.Id
        && (other.Server.Myself.MasterId == master.Id
            || view.Members.Any(witness =>
                witness.Server.NodeTable.Find(other.Id)?.Slots.Overlaps(master.Server.Slots) == true));

    /// <summary>
    /// Returns another server whose epoch can be raised without data loss, preferably a replica of another shard. The
    /// choice rotates, as a bump does nothing on a server that already has the highest epoch. A former master often has
    /// it, and a replica does not reveal that: it reports its master's epoch, not its own.
    /// </summary>
    static Member? FindOther(ClusterView view, List<ClusterNode> absent, Member successor) => view.Members
        .Where(other => other.Id != successor.Id)
        .Where(other => other.Server is { IsMaster: false, Info.IsLoading: false } || CanBeRaised(view, absent, other))
        .GroupBy(other => (IsSibling: other.Shard == successor.Shard, other.Server.IsMaster))
        .OrderBy(group => group.Key)
        .SelectMany(group => RoundRobin.Order(view.Observation.At, group.ToList()))
        .FirstOrDefault();

    /// <summary>
    /// Whether raising the master's epoch makes no other server delete keys: neither another claimant of its slots, nor
    /// an unresponsive server that may own some. The master's predecessor does not count, as it returns as a replica
    /// and resyncs. Also, no replica may be about to replace the master.
    /// </summary>
    static bool CanBeRaised(ClusterView view, List<ClusterNode> absent, Member master) =>
        master.Server is { Slots.IsEmpty: false, Info.IsLoading: false }
        && !master.Server.Slots.Overlaps(view.Owners.Contested)
        && !view.Members.Any(other => RaiseEpoch.SeeksElection(other.Server.NodeTable, master.Id))
        && !absent.Exists(node => IsClaimantInOtherShard(view, node, master));

    static bool IsClaimantInOtherShard(ClusterView view, ClusterNode node, Member master) =>
        node.Slots.Overlaps(master.Server.Slots)
        && ServerTrace.Of(view, node.Id)?.Pod is { } pod
        && !ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod);

    /// <summary>Returns the CLUSTER NODES entries of slot owners that may be in an unresponsive pod.</summary>
    static List<ClusterNode> FindAbsentOwners(ClusterView view) => view.Unreachable.Count == 0 ? [] :
    [
        .. from witness in view.Members
           from node in witness.Server.NodeTable.Nodes
           where !node.Slots.IsEmpty && view.Find(node.Id) is null
           select node,
    ];

    /// <summary>
    /// Whether some server lists this master's slots under another server whose config epoch is at least as high, so
    /// that gossip will never correct it.
    /// </summary>
    static bool IsClaimRejected(List<ClusterNode> staleEntries, Member master) => staleEntries.Exists(node =>
        node.Id != master.Id
        && node.ConfigEpoch >= master.Server.Myself.ConfigEpoch
        && node.Slots.Overlaps(master.Server.Slots));

    /// <summary>
    /// Whether this master replaced an unresponsive one by CLUSTER FAILOVER TAKEOVER but has the same config epoch, so
    /// that others still believe the old master. TAKEOVER does not raise an epoch that is already the highest, as a
    /// replica's may be since the cluster was formed. The takeover required proof that the old master takes no writes
    /// (law 4), such as a fence or the loss of half of the masters.
    /// </summary>
    static bool HasEpochOfPredecessor(ClusterView view, Member master) =>
        FailoverHistory.Of(view.StatefulSet(master.Shard)).Last is { } last
        && last.Candidate == master.Id
        && view.Find(last.Master) is null
        && view.Members.Any(witness => witness.Server.NodeTable.Find(last.Master) is { } old
            && old.ConfigEpoch == master.Server.Myself.ConfigEpoch
            && old.Slots.Overlaps(master.Server.Slots));

    /// <summary>
    /// Whether this master has replaced a move's target that is still away, and its epoch has not risen since. A target
    /// raises its epoch to take slots. If it failed before anybody heard of that, its successor was elected with the
    /// same epoch, and half of such ties end with the former master back in charge of its outdated keys.
    /// </summary>
    /// <remarks>
    /// A source's epoch must not rise, as it could win back slots that are leaving it. So sources are exempt, and the
    /// other server that <see cref="RaiseAboveAll"/> bumps must be a replica.
    /// </remarks>
    static bool MayTieWithFormerTarget(ClusterView view, Member master)
    {
        if (view.Unreachable.Count == 0 || Departure.All(view) is not [_, ..] departures
            || departures.Any(departure => departure.Shard == master.Shard)
            || MissingServers.FindFormerMasters(view, master).FirstOrDefault() is not { } former)
        {
            return false;
        }

        var epoch = master.Server.Myself.ConfigEpoch;
        return view.Cache.GetOrCompute($"elected epoch {master.Shard}", (master.Id, former.Id), () => epoch) == epoch
            && view.Members.All(other => other.Server.Cluster.CurrentEpoch <= master.Server.Cluster.CurrentEpoch)
            && FindOther(view, [], master) is { Server.IsMaster: false };
    }

    /// <summary>
    /// Returns the CLUSTER NODES entries that attribute slots to a server that does not claim them. They are collected
    /// once, because comparing every master with every server's CLUSTER NODES would take cubic time.
    /// </summary>
    static List<ClusterNode> FindStaleEntries(ClusterView view)
    {
        var staleEntries = new List<ClusterNode>();
        foreach (var witness in view.Members)
        {
            // While a server imports a slot, it ignores gossip about that slot.
            var open = SlotSet.Of([.. witness.Server.Myself.Importing.Select(slot => slot.Slot)]);
            foreach (var node in witness.Server.NodeTable.Nodes)
            {
                // An unresponsive server may really own the slots that are attributed to it.
                var isStale = view.Find(node.Id) is { } member
                    ? !node.Slots.IsSubsetOf(member.Server.Slots)
                    : !node.Slots.IsEmpty && view.Unreachable.Count == 0;
                if (isStale)
                {
                    staleEntries.Add(node with { Slots = node.Slots.Except(open) });
                }
            }
        }

        return staleEntries;
    }

    /// <summary>
    /// Whether a server still lists the master's replica as the empty master that it once was. Valkey then drops the
    /// replica's messages as stale while they carry a lower epoch (valkey #2811), and denies it a vote.
    /// </summary>
    static bool HasIgnoredReplica(ClusterView view, Member master) =>
        view is { IsFormed: true, AllAgreeOnRoles: false }
        && !view.Masters.Any(other => other.Server.IsMovingSlots)
        && view.Members.Any(replica => replica.Server.Myself.MasterId == master.Id
            && replica.Server.Info.Uptime > SettledWithin
            && view.Members.Any(witness => witness.Server.Info.IsValkey
                && witness.Server.NodeTable.Find(replica.Id) is { IsMaster: true, Slots.IsEmpty: true } believed
                && believed.ConfigEpoch > master.Server.Myself.ConfigEpoch));

    /// <summary>
    /// Whether a voter lists the master with a higher epoch than it has, and so denies its replicas every vote. A
    /// master adopts an old epoch from its predecessor, if that returns as its replica before learning the new one.
    /// </summary>
    static bool HasEpochRegressed(ClusterView view, Member master)
    {
        var (own, highest) = (master.Server.Myself.ConfigEpoch, master.Server.Cluster.CurrentEpoch);
        return view.IsFormed
            && view.Masters.Select(voter => voter.Server.NodeTable.Find(master.Id)?.ConfigEpoch)
                .Any(known => known > own && known <= highest)
            && !view.Masters.Any(other => other.Server.IsMovingSlots);
    }

    /// <summary>Whether another master has the same epoch, and Redis should have raised this master's by now.</summary>
    static bool MustBreakEpochTie(ILookup<long, Member> mastersByEpoch, Member master) =>
        mastersByEpoch[master.Server.Myself.ConfigEpoch].Any(other => master.Id < other.Id
            && other.Server is { Slots.IsEmpty: false }
            && other.Server.Info.Uptime > SettledWithin)
        && master.Server.Info.Uptime > SettledWithin;
}
