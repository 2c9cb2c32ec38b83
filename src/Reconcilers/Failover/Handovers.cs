using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Decides whether a master may hand over now, and to which replica. Servers keep state from earlier elections, so a
/// handover that is requested too early, or twice, briefly leaves two masters.
/// </summary>
public static class Handovers
{
    /// <summary>
    /// The maximum age, in seconds, of the candidate's last acknowledgement, which replicas send every second. After a
    /// partition, the link appears to be up while either side waits up to 30 s to retransmit. The replica would not
    /// catch up within the handover's five seconds, and clients would be paused in vain.
    /// </summary>
    const long MaxAckAgeSeconds = 3;

    /// <summary>Returns a handover to one of the candidates, or a wait that says why none is possible yet.</summary>
    /// <param name="candidates">The replicas in order of preference. Those that are not in sync are skipped.</param>
    public static RuleResult Plan(
        ClusterView view, V1StatefulSet set, Member master, IReadOnlyList<Member> candidates, string reason)
    {
        var shard = view.Observation.Pods.Where(pod => pod.Shard == master.Shard);
        if (shard.FirstOrDefault(pod => pod.IsTerminating) is { } terminating)
        {
            return Await(view, $"{master} does not hand over while {terminating.Name} is being deleted");
        }

        if (shard.FirstOrDefault(view.IsShuttingDown) is { } doomed)
        {
            return Await(view, $"{master} does not hand over while node {doomed.NodeName} shuts down");
        }

        if (master.Server.Slots.IsEmpty)
        {
            return Await(view, $"{master} owns no slot, and the servers elect no successor for such a master");
        }

        // The StatefulSet's annotation names another master, so the shard has just failed over. This reconcile
        // records that, and the next one waits from the recorded time. A master from another shard is never recorded.
        if (view.MasterOf(master.Shard) == master
            && FindRecordedMaster(view, master.Shard) is { } recorded
            && recorded.Id != master.Id)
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

        var why = obstacles.Count == 0 ? "it has no replica that will remain" : string.Join(", ", obstacles);
        return Await(view, $"{master} cannot hand over yet: {why}");
    }

    static RuleResult Await(ClusterView view, string message) =>
        RuleResult.Of(new Wait("HandingOver", message, view.GossipInterval));

    /// <summary>
    /// Whether another shard has a failover pending. Of two elections in one epoch, one fails, and its clients are
    /// paused for five seconds in vain.
    /// </summary>
    static bool IsAnotherShardElecting(ClusterView view, V1StatefulSet own) => view.Observation.Objects.StatefulSets
        .Any(set => set.Metadata.Uid != own.Metadata.Uid
            && Elections.UntilAttemptExpires(view, FailoverHistory.Of(set)) is not null);

    static MemberAnnotation? FindRecordedMaster(ClusterView view, int shard) =>
        view.MemberAnnotations.FirstOrDefault(entry =>
            entry.IsMaster && ClusterNames.IsPodOf(view.Observation.Key.Name, shard, entry.Pod));

    static Handover HandOver(
        ClusterView view, V1StatefulSet set, Member master, Member candidate, FailoverHistory history)
    {
        var entry = new FailoverEntry(candidate.Id, master.Id, view.Observation.At)
        {
            EpochBefore = candidate.Server.Cluster.CurrentEpoch,
        };
        var applied = candidate.Server.Info.ReplicaOffset;
        var voters = FindVoters(view, master, candidate).Select(voter => voter.MemberRef);
        var quorum = (CountMasters(view, candidate) / 2) + 1;
        var links = new ElectionLinks(candidate.MemberRef, master.MemberRef, [.. voters], quorum);
        return new Handover(links, applied, ObjectReference.Of(set), history.With(entry));
    }

    /// <summary>Returns the masters whose votes would count: the candidate must know that they own slots.</summary>
    static List<Member> FindVoters(ClusterView view, Member master, Member candidate) =>
    [
        .. from voter in view.Masters
           where !voter.Server.Slots.IsEmpty && Elections.CanVote(voter, candidate, master.Id)
           where candidate.Server.NodeTable.Find(voter.Id) is { IsMaster: true, Slots.IsEmpty: false }
           select voter,
    ];

    /// <summary>
    /// Returns the number of masters of which the candidate needs a majority, unresponsive ones included.
    /// </summary>
    static int CountMasters(ClusterView view, Member candidate) =>
        Math.Max(view.Masters.Count(master => !master.Server.Slots.IsEmpty), (int)candidate.Server.Cluster.Size);

    static string? FindObstacle(ClusterView view, Member master, Member candidate, FailoverHistory history)
    {
        if (candidate.Server.Myself.MasterId != master.Id
            || !candidate.Server.IsInSync
            || ServerHealth.IsCutOff(view, master, candidate))
        {
            return $"{candidate} is not in sync with it";
        }

        if (Elections.UntilCandidateForgets(view, history, candidate, canWait: true) is { } rest)
        {
            return $"{candidate} recently ran in an election, and may run again in {Seconds(rest)}";
        }

        var lag = master.Server.Info.MasterOffset - candidate.Server.Info.ReplicaOffset;
        if (lag > HandoverLimits.MaxPlannedLag)
        {
            return $"{candidate} is {lag} bytes behind";
        }

        var connections = master.Server.Info.Replicas.Where(replica => replica.Ip == candidate.Address);
        if (connections.Any(replica => replica.LagSeconds > MaxAckAgeSeconds))
        {
            return $"{master} has had no contact with {candidate} for some seconds";
        }

        var voters = FindVoters(view, master, candidate);
        var masters = CountMasters(view, candidate);
        return voters.Contains(master) && voters.Count * 2 > masters
            ? null
            : $"only {voters.Count} of {Plural.Of(masters, "master knows", "masters know")} {candidate} as its replica";
    }

    static string Seconds(TimeSpan rest) => $"{Math.Ceiling(rest.TotalSeconds):0} s";
}
