using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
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
        return new Handover(candidate.Node, master.Node, applied, ObjectReference.Of(set), history.With(note));
    }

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

        var voters = view.Masters.Where(voter => !voter.Server.Slots.IsEmpty).ToList();
        var votes = voters.Count(voter => Elections.CanVote(voter, candidate, master.Id));
        return Elections.CanVote(master, candidate, master.Id) && votes * 2 > voters.Count
            ? null
            : $"only {votes} of {Plural.Of(voters.Count, "master knows", "masters know")} {candidate} as its replica";
    }

    static string Seconds(TimeSpan rest) => $"{Math.Ceiling(rest.TotalSeconds):0} s";
}

/// <summary>
/// Has a replica in sync take over from its master. The master holds its clients back meanwhile, so no write is lost.
/// The servers do it moments after they were asked; a later pass sees whether they did.
/// </summary>
/// <param name="Candidate">The replica.</param>
/// <param name="Master">Its master.</param>
/// <param name="Applied">How many bytes of its master's writes the replica had when this was decided.</param>
/// <param name="Set">The StatefulSet of the shard, on which the handover is noted first.</param>
/// <param name="History">What to note there.</param>
public sealed record Handover(
    NodeReference Candidate,
    NodeReference Master,
    long Applied,
    ObjectReference Set,
    FailoverHistory History) : IStep
{
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    public string Reason { get; init; } = "";

    /// <summary>
    /// The pod that is to replace the master's; null if that pod stays. No master hands over for a pod that the API
    /// server would refuse.
    /// </summary>
    public NewPods? Successor { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Candidate.Server, Master.Server];

    public string Description => $"have {Candidate} take over from {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (Successor is not null && await Successor.RefuseAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.FenceStands(this);
        }

        if (await FindObstacleAsync(context, cancellationToken) is { } obstacle)
        {
            return StepOutcome.Skipped(obstacle);
        }

        var purpose = $"record on StatefulSet {Set} that {Candidate} is to take over from {Master}";
        var noted = await History.NoteAsync(Set, Candidate.Server, purpose, context, cancellationToken);
        if (noted.Result != StepResult.Done)
        {
            return noted;
        }

        var answer = await context.ExecuteAsync(
            Candidate.Server,
            FindObstacleAtCandidate,
            [ClusterCommands.Failover(FailoverMode.Handover)],
            cancellationToken);
        return StepOutcome.Of(
            answer,
            $"{Candidate} did not take over from {Master}",
            StepOutcome.Done("HandedOver", $"asked {Candidate} to take over from {Master}"));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Master, Candidate, (master, successor) =>
    {
        master.HandOverTo(successor);
        successor.VoteRequests++;
        cluster.Objects.Note<V1StatefulSet>(Set.Name, FailoverHistory.Annotation.To(History.Notes));
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        string[] pods = [Master.Server.Pod, Candidate.Server.Pod];
        return [new(this, ActionKind.Handover, $"hand over from {Master} to {Candidate}", Reason) { Pods = pods }];
    }

    async Task<string?> FindObstacleAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (written, masterReason) = await context.ExecuteAsync(
            Master.Server, FindObstacleAtMaster, [Replication], cancellationToken);
        if (written is null)
        {
            return masterReason;
        }

        var (applied, candidateReason) = await context.ExecuteAsync(
            Candidate.Server, FindObstacleAtCandidate, [Replication], cancellationToken);
        if (applied is null)
        {
            return candidateReason;
        }

        return IsStalled(Replication.Read(written[0]).MasterOffset, Replication.Read(applied[0]).ReplicaOffset)
            ? $"{Candidate} gets nothing of what {Master} writes yet"
            : null;
    }

    /// <summary>
    /// Whether the replica lacks writes and has got none since this was decided. That is so when it has just copied its
    /// master: it reports that it is in sync, but gets no writes until the master hears from it again, up to a second
    /// later. Clients would be held back for as long: half a second in every second restart of all pods (Redis 7.0).
    /// </summary>
    bool IsStalled(long written, long applied) => applied < written && applied == Applied;

    /// <summary>A master ignores a candidate that it does not list, and the attempt would delay the next one.</summary>
    string? FindObstacleAtMaster(ClusterNodesTable nodes) =>
        nodes.Myself is not { IsMaster: true } myself || myself.Id != Master.Id ? $"{Master} is no longer the master"
        : nodes.Find(Candidate.Id)?.MasterId != Master.Id ? $"{Master} does not list {Candidate} as its replica"
        : null;

    string? FindObstacleAtCandidate(ClusterNodesTable nodes) =>
        nodes.Myself is { } myself && myself.Id == Candidate.Id && myself.MasterId == Master.Id
            ? null
            : $"{Candidate} no longer follows {Master}";
}
