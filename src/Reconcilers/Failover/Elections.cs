using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Calculates when Redis allows another failover election. Voters refuse a second vote about the same master for 2 x
/// cluster-node-timeout. A candidate that gets CLUSTER FAILOVER again within 4 x cluster-node-timeout may promote
/// itself on old votes, which briefly leaves two masters.
/// </summary>
static class Elections
{
    /// <summary>The time allowed from recording a failover request until the masters have voted.</summary>
    static readonly TimeSpan VotingTime = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns the time until the other masters will vote again on replacing this master; null if they would now.
    /// </summary>
    /// <param name="canWait">
    /// Whether the master is serving. If not, there is no wait for an earlier candidate that never requested votes,
    /// because it has used up none.
    /// </param>
    public static TimeSpan? UntilVotersForget(ClusterView view, FailoverHistory history, NodeId master, bool canWait)
    {
        return history.Entries.Where(entry => entry.Master == master).Max(entry =>
        {
            var hasVotes = canWait || MayHaveGotVotes(view, entry);
            return Until(
                view, entry.LatestTime(view), hasVotes ? VoterCooldown(view) + VotingTime : HandoverLimits.Timeout);
        });
    }

    /// <summary>Returns the time until the candidate's last election has expired; null if it has.</summary>
    /// <param name="canWait">
    /// Whether the candidate's master is serving. If so, a candidate that does not report its vote requests is assumed
    /// to have run an election just before the operator started: a replica starts a futile election on its own if it
    /// still considers its master failed after a partition.
    /// </param>
    public static TimeSpan? UntilCandidateForgets(
        ClusterView view, FailoverHistory history, Member candidate, bool canWait)
    {
        var requested = history.LastOf(candidate.Id)?.LatestTime(view);
        if (NeverRequestedVotes(candidate))
        {
            return Until(view, requested, HandoverLimits.Timeout);
        }

        // The history also has failovers that others requested, such as a preStop hook, dated when first observed.
        var lastElection = ((DateTimeOffset?[])[requested, LastElection(view, candidate)?.At]).Max();
        return Until(
            view,
            lastElection ?? (canWait ? view.Observation.ObservedSince : null),
            CandidateCooldown(view) + VotingTime);
    }

    /// <summary>
    /// Returns how many vote requests the server has sent, and when that count was first observed; null if it has sent
    /// none or does not report the count.
    /// </summary>
    public static (long VoteRequests, DateTimeOffset At)? LastElection(ClusterView view, Member member)
    {
        if (member.Server.Cluster.VoteRequestsSent is not { } sent || sent == 0)
        {
            return null;
        }

        // Ignore a count that was recorded before this process started: after a restart, the new process may have sent
        // just as many vote requests.
        var startedAt = view.Observation.At - member.Server.Info.MaxProcessAge;
        var recorded = view.MemberAnnotations.FirstOrDefault(entry => entry.Id == member.Id)?.LastElection;
        return recorded is var (requests, at) && requests == sent && at >= startedAt
            ? recorded
            : (sent, view.Observation.At);
    }

    /// <summary>
    /// Whether the replica will start a new failover election by itself once its last one has expired: it considers its
    /// master failed, and has run an election before. CLUSTER FAILOVER FORCE would not start a new election sooner, but
    /// would count the votes of the old one.
    /// </summary>
    public static bool WillRequestVotes(ClusterView view, Member candidate, NodeId master) =>
        !NeverRequestedVotes(candidate)
        && candidate.Server.NodeTable.Find(master) is { HasFailed: true }
        && !candidate.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover)
        && candidate.Server.Info.TimeSinceMasterIo < LongestDisconnection(view) + CandidateCooldown(view);

    /// <summary>
    /// Whether the servers have had enough time to detect the master's failure and elect a successor.
    /// </summary>
    public static bool IsOverdue(ClusterView view, Member candidate) =>
        candidate.Server.Info.TimeSinceMasterIo > VoterCooldown(view) + HandoverLimits.Timeout;

    /// <summary>Returns how long a replica may be disconnected from its master and still be elected.</summary>
    public static TimeSpan LongestDisconnection(ClusterView view) =>
        RedisConfig.ReplicaValidity(view.Spec) ?? TimeSpan.FromDays(36500);

    /// <summary>Returns the time until the shard's pending failover times out; null if none is pending.</summary>
    public static TimeSpan? UntilAttemptExpires(ClusterView view, FailoverHistory history) =>
        history.Last is { } last && view.Find(last.Candidate) is { Server.IsMaster: false }
            ? Until(view, last.LatestTime(view), HandoverLimits.Timeout)
            : null;

    /// <summary>
    /// Whether the voter would vote for the candidate. The voter must list it as a replica of that master, at its
    /// current address. Their bus links must be up, because vote requests go only to servers that the candidate has
    /// met, and neither a request nor a vote is resent. The candidate must also know the newest epoch: no master votes
    /// twice in an epoch, and clients would be paused for five seconds in vain.
    /// </summary>
    public static bool CanVote(Member voter, Member candidate, NodeId master) =>
        voter.Server.NodeTable.Find(candidate.Id) is { HasFailed: false, IsInHandshake: false, IsLinkUp: true } entry
        && entry.MasterId == master
        && candidate.MatchesAddress(entry)
        && candidate.Server.NodeTable.Find(voter.Id) is { IsInHandshake: false, IsLinkUp: true }
        && candidate.Server.Cluster.CurrentEpoch >= voter.Server.Cluster.CurrentEpoch;

    /// <summary>Returns how many masters would vote for the candidate.</summary>
    public static int CountVotes(ClusterView view, Member candidate, NodeId master) =>
        view.Masters.Count(voter => !voter.Server.Slots.IsEmpty && CanVote(voter, candidate, master));

    /// <summary>
    /// Whether the candidate's process has never requested votes, and so holds no state of an earlier election. A newly
    /// started replica is therefore a safe candidate right after another handover.
    /// </summary>
    static bool NeverRequestedVotes(Member candidate) => candidate.Server.Cluster.VoteRequestsSent == 0;

    /// <summary>
    /// Whether masters may have voted in this failover. A restart resets the candidate's count of vote requests, so a
    /// count of zero is proof only if the same process has run since the failover.
    /// </summary>
    static bool MayHaveGotVotes(ClusterView view, FailoverEntry entry)
    {
        if (view.Find(entry.Candidate) is not { } candidate)
        {
            return true;
        }

        var latestStart = view.Observation.At - candidate.Server.Info.MaxProcessAge + TimeSpan.FromSeconds(1);
        return !NeverRequestedVotes(candidate) || latestStart > entry.LatestTime(view);
    }

    static TimeSpan VoterCooldown(ClusterView view) =>
        HandoverLimits.VoterCooldownFactor * RedisConfig.NodeTimeout(view.Spec);

    static TimeSpan CandidateCooldown(ClusterView view) =>
        HandoverLimits.CandidateCooldownFactor * RedisConfig.NodeTimeout(view.Spec);

    static TimeSpan? Until(ClusterView view, DateTimeOffset? since, TimeSpan length) =>
        since + length - view.Observation.At is { } rest && rest > TimeSpan.Zero ? rest : null;
}
