using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// What servers remember of elections. Voters refuse a second vote about the same master for twice
/// cluster-node-timeout. A candidate that is asked again within four times of it may promote itself on old votes, and
/// then there are two masters for a moment.
/// </summary>
static class Elections
{
    /// <summary>From the note that a replica is to be asked until others have voted for it.</summary>
    static readonly TimeSpan Decision = TimeSpan.FromSeconds(1);

    /// <summary>How long until the other masters vote about this one again; null when they would now.</summary>
    /// <param name="view">What was observed.</param>
    /// <param name="history">The failovers of the shard.</param>
    /// <param name="master">The master that is to be replaced.</param>
    /// <param name="canWait">
    /// Whether the master serves. If it does not, an earlier candidate that never asked for votes is not waited for: it
    /// has used up none.
    /// </param>
    public static TimeSpan? UntilVotersForget(ClusterView view, FailoverHistory history, NodeId master, bool canWait)
    {
        return history.Notes.Where(note => note.Master == master).Max(note =>
        {
            var hasVotes = canWait || view.Find(note.Candidate) is not { } candidate || !NeverStood(candidate);
            return Until(view, note.Latest(view), hasVotes ? VoterMemory(view) + Decision : HandoverLimits.Duration);
        });
    }

    /// <summary>How long until the candidate has forgotten its last election; null when it has.</summary>
    /// <param name="view">What was observed.</param>
    /// <param name="history">The failovers of the shard.</param>
    /// <param name="candidate">The replica that is to become master.</param>
    /// <param name="canWait">
    /// Whether its master serves. If so, a candidate that does not tell whether it stood is taken to have stood right
    /// before the operator started: a replica stands on its own, and in vain, when it still takes its master for failed
    /// after a partition.
    /// </param>
    public static TimeSpan? UntilCandidateForgets(
        ClusterView view, FailoverHistory history, Member candidate, bool canWait)
    {
        var asked = history.LastOf(candidate.Id)?.Latest(view);
        if (NeverStood(candidate))
        {
            return Until(view, asked, HandoverLimits.Duration);
        }

        // A failover that others asked for, such as the hook of a pod that ends, is noted as soon as it is seen.
        var stood = ((DateTimeOffset?[])[asked, LastElection(view, candidate)?.At]).Max();
        return Until(view, stood ?? (canWait ? view.Observation.WatchedSince : null), CandidateMemory(view) + Decision);
    }

    /// <summary>
    /// How many votes a process has asked for, and when that number was first seen; null if it asked for none or does
    /// not tell.
    /// </summary>
    public static (long VoteRequests, DateTimeOffset At)? LastElection(ClusterView view, Member member)
    {
        if (member.Server.Cluster.VoteRequestsSent is not { } sent || sent == 0)
        {
            return null;
        }

        // A process that restarted may have asked for as many votes as the one before it.
        var startedAt = view.Observation.At - member.Server.Info.LongestAge;
        var noted = view.Notes.FirstOrDefault(note => note.Id == member.Id)?.LastElection;
        return noted is var (requests, at) && requests == sent && at >= startedAt ? noted : (sent, view.Observation.At);
    }

    /// <summary>
    /// Whether the candidate asks for votes without being told to, as soon as it has forgotten its last election: it
    /// takes its master for failed, and has stood before. FORCE would not make it ask sooner, but would go by the votes
    /// of that election.
    /// </summary>
    public static bool StandsUnasked(ClusterView view, Member candidate, NodeId master) =>
        !NeverStood(candidate)
        && candidate.Server.Nodes.Find(master) is { HasFailed: true }
        && !candidate.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover)
        && candidate.Server.Info.MasterSilentFor < LongestDisconnection(view) + CandidateMemory(view);

    /// <summary>Whether the servers had the time to notice that the master is gone and to elect another one.</summary>
    public static bool IsOverdue(ClusterView view, Member candidate) =>
        candidate.Server.Info.MasterSilentFor > VoterMemory(view) + HandoverLimits.Duration;

    /// <summary>For how long a replica may have been disconnected for the servers to elect it.</summary>
    public static TimeSpan LongestDisconnection(ClusterView view) =>
        RedisConfig.ReplicaValidity(view.Spec) ?? TimeSpan.FromDays(36500);

    /// <summary>
    /// How long until a failover that the operator asked for has succeeded or failed; null when there is none.
    /// </summary>
    public static TimeSpan? UntilAttemptEnds(ClusterView view, FailoverHistory history) =>
        history.Last is { } last && view.Find(last.Candidate) is { Server.IsMaster: false }
            ? Until(view, last.Latest(view), HandoverLimits.Duration)
            : null;

    /// <summary>
    /// Whether the voter would vote for the candidate. It must know the candidate as a replica of that master, at its
    /// present address. Both must be connected, as a request for votes goes only to nodes that the candidate has met,
    /// and neither it nor the vote is sent twice. And the candidate must have heard of the newest epoch: no master
    /// votes twice in an epoch, and clients would wait five seconds for nothing.
    /// </summary>
    public static bool CanVote(Member voter, Member candidate, NodeId master) =>
        voter.Server.Nodes.Find(candidate.Id) is { HasFailed: false, IsInHandshake: false, IsLinkUp: true } entry
        && entry.MasterId == master
        && candidate.IsAt(entry)
        && candidate.Server.Nodes.Find(voter.Id) is { IsInHandshake: false, IsLinkUp: true }
        && candidate.Server.Cluster.CurrentEpoch >= voter.Server.Cluster.CurrentEpoch;

    /// <summary>How many masters would vote for the candidate.</summary>
    public static int CountVotes(ClusterView view, Member candidate, NodeId master) =>
        view.Masters.Count(voter => !voter.Server.Slots.IsEmpty && CanVote(voter, candidate, master));

    /// <summary>
    /// A process that never asked for votes has no memory of an election. So a replica that was started
    /// since is a safe candidate right after another handover.
    /// </summary>
    static bool NeverStood(Member candidate) => candidate.Server.Cluster.VoteRequestsSent == 0;

    static TimeSpan VoterMemory(ClusterView view) => HandoverLimits.VoterMemory * RedisConfig.NodeTimeout(view.Spec);

    static TimeSpan CandidateMemory(ClusterView view) =>
        HandoverLimits.CandidateMemory * RedisConfig.NodeTimeout(view.Spec);

    static TimeSpan? Until(ClusterView view, DateTimeOffset? since, TimeSpan length) =>
        since + length - view.Observation.At is { } rest && rest > TimeSpan.Zero ? rest : null;
}
