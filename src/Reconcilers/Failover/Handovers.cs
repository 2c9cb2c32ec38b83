using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Whether a master may hand over now, and to which replica. Servers remember elections: a handover that is asked for
/// too early, or twice, makes two masters for a moment.
/// </summary>
public static class Handovers
{
    /// <summary>
    /// For how long its master may have heard nothing from a replica, which says every second how far it is, in
    /// seconds. After a partition its connection seems to be up while either side waits up to half a minute until it
    /// sends again: it would not catch up in those five seconds, and clients would wait for nothing.
    /// </summary>
    const long MaxSilence = 3;

    /// <summary>A handover to one of the candidates, or what it waits for.</summary>
    /// <param name="view">What was observed.</param>
    /// <param name="set">The StatefulSet of the shard.</param>
    /// <param name="master">The master that hands over.</param>
    /// <param name="candidates">
    /// Who may take over, the preferred one first. Those that are not in sync are passed over.
    /// </param>
    public static RuleResult Plan(
        ClusterView view, V1StatefulSet set, Member master, IReadOnlyList<Member> candidates, string reason)
    {
        var shard = view.Observation.Pods.Where(pod => pod.Shard == master.Shard);
        if (shard.FirstOrDefault(pod => pod.IsTerminating) is { } ending)
        {
            return Await(view, $"{master} does not hand over while {ending.Name} is being deleted");
        }

        if (shard.FirstOrDefault(view.IsShuttingDown) is { } doomed)
        {
            return Await(view, $"{master} does not hand over while node {doomed.Host} shuts down");
        }

        if (master.Server.Slots.IsEmpty)
        {
            return Await(view, $"{master} owns no slot, and the servers elect no successor for such a master");
        }

        // Others made it the master. The next pass finds that noted, with the time from which it counts. A guest is
        // never noted.
        if (view.MasterOf(master.Shard) == master
            && FindNotedMaster(view, master.Shard) is { } noted
            && noted.Id != master.Id)
        {
            return Await(view, $"{master} became master a moment ago");
        }

        var history = FailoverHistory.Of(set);
        if (Elections.UntilVotersForget(view, history, master.Id, canWait: true) is { } rest)
        {
            var message = $"{master} may hand over in {Seconds(rest)}: the last attempt was a short time ago";
            return RuleResult.Of(new Wait("HandingOver", message, rest));
        }

        if (IsAnotherShardElecting(view, set))
        {
            return Await(view, $"{master} hands over when another shard's failover has ended");
        }

        var obstacles = new List<string>();
        foreach (var candidate in candidates.Where(candidate => candidate.Id != master.Id))
        {
            if (FindObstacle(view, master, candidate, history) is not { } obstacle)
            {
                return RuleResult.Of([HandOver(view, set, master, candidate, history) with { Reason = reason }]);
            }

            obstacles.Add(obstacle);
        }

        var why = obstacles.Count == 0 ? "it has no replica that stays" : string.Join(", ", obstacles);
        return Await(view, $"{master} cannot hand over yet: {why}");
    }

    static RuleResult Await(ClusterView view, string message) =>
        RuleResult.Of(new Wait("HandingOver", message, view.GossipInterval));

    /// <summary>Of two elections in one epoch one fails, and its clients wait five seconds for nothing.</summary>
    static bool IsAnotherShardElecting(ClusterView view, V1StatefulSet own) => view.Observation.Objects.StatefulSets
        .Any(set => set.Metadata.Uid != own.Metadata.Uid
            && Elections.UntilAttemptEnds(view, FailoverHistory.Of(set)) is not null);

    static MemberNote? FindNotedMaster(ClusterView view, int shard) => view.Notes.FirstOrDefault(note =>
        note.IsMaster && ClusterNames.IsPodOf(view.Observation.Key.Name, shard, note.Pod));

    static Handover HandOver(
        ClusterView view, V1StatefulSet set, Member master, Member candidate, FailoverHistory history)
    {
        var note = new FailoverNote(candidate.Id, master.Id, view.Observation.At)
        {
            EpochBefore = candidate.Server.Cluster.CurrentEpoch,
        };
        var applied = candidate.Server.Info.ReplicaOffset;
        var voters = FindVoters(view, master, candidate).Select(voter => voter.Node);
        var quorum = (CountMasters(view, candidate) / 2) + 1;
        var links = new ElectionLinks(candidate.Node, master.Node, [.. voters], quorum);
        return new Handover(links, applied, ObjectReference.Of(set), history.With(note));
    }

    /// <summary>A candidate counts only the votes of masters whose slots it has heard of.</summary>
    static List<Member> FindVoters(ClusterView view, Member master, Member candidate) =>
    [
        .. from voter in view.Masters
           where !voter.Server.Slots.IsEmpty && Elections.CanVote(voter, candidate, master.Id)
           where candidate.Server.Nodes.Find(voter.Id) is { IsMaster: true, Slots.IsEmpty: false }
           select voter,
    ];

    /// <summary>The candidate's majority includes the masters that do not answer.</summary>
    static int CountMasters(ClusterView view, Member candidate) =>
        Math.Max(view.Masters.Count(master => !master.Server.Slots.IsEmpty), (int)candidate.Server.Cluster.Size);

    static string? FindObstacle(ClusterView view, Member master, Member candidate, FailoverHistory history)
    {
        if (candidate.Server.Myself.MasterId != master.Id
            || !candidate.Server.IsInSync
            || NodeHealth.IsCutOff(view, master, candidate))
        {
            return $"{candidate} is not in sync with it";
        }

        if (Elections.UntilCandidateForgets(view, history, candidate, canWait: true) is { } rest)
        {
            return $"{candidate} stood in an election a short time ago, and may stand again in {Seconds(rest)}";
        }

        var lag = master.Server.Info.MasterOffset - candidate.Server.Info.ReplicaOffset;
        if (lag > HandoverLimits.PlannedLag)
        {
            return $"{candidate} is {lag} bytes behind";
        }

        var connections = master.Server.Info.Replicas.Where(replica => replica.Ip == candidate.Address);
        if (connections.Any(replica => replica.LagSeconds > MaxSilence))
        {
            return $"{master} has not heard from {candidate} for some seconds";
        }

        var (voters, masters) = (FindVoters(view, master, candidate), CountMasters(view, candidate));
        return voters.Contains(master) && voters.Count * 2 > masters
            ? null
            : $"only {voters.Count} of {Plural.Of(masters, "master knows", "masters know")} {candidate} as its replica";
    }

    static string Seconds(TimeSpan rest) => $"{Math.Ceiling(rest.TotalSeconds):0} s";
}
