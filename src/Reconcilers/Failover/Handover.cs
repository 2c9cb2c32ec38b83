using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Sends CLUSTER FAILOVER to a replica that is in sync. Its master pauses clients meanwhile, so no write is lost. The
/// failover completes asynchronously; a later reconcile checks the result.
/// </summary>
/// <param name="Election">The replica, its master and the voters.</param>
/// <param name="Applied">The replica's replication offset when the step was planned.</param>
/// <param name="Set">The shard's StatefulSet, on which the handover is recorded first.</param>
/// <param name="History">The failover history to record, including this handover.</param>
public sealed record Handover(ElectionLinks Election, long Applied, ObjectReference Set, FailoverHistory History)
    : IStep
{
    /// <summary>
    /// The delay after CLUSTER FAILOVER, so that the next reconcile's queries do not slow down the election, for which
    /// clients are paused.
    /// </summary>
    static readonly TimeSpan ElectionDelay = TimeSpan.FromMilliseconds(50);

    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    public MemberReference Candidate => Election.Candidate;

    public MemberReference Master => Election.Master;

    public string Reason { get; init; } = "";

    /// <summary>
    /// The pod that will replace the master's pod; null if that pod stays. The handover is refused if the API server
    /// would reject the new pod.
    /// </summary>
    public PodAdmissionCheck? ReplacementPod { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Candidate.Server, Master.Server];

    public bool StartsElection => true;

    public StepLabel Label => new("handover", Candidate.Server.Pod);

    public string Description => $"have {Candidate} take over from {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        await PostponeAsync(context, cancellationToken) ?? await StartAsync(context, cancellationToken);

    /// <summary>Returns a failed outcome if the election would fail now; null if it can succeed.</summary>
    internal async Task<StepOutcome?> PostponeAsync(StepContext context, CancellationToken cancellationToken) =>
        await Election.FindObstacleAsync(context, cancellationToken) is { } obstacle
            ? StepOutcome.Failed($"{Master} cannot hand over yet: {obstacle}")
            : null;

    internal async Task<StepOutcome> StartAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (ReplacementPod is not null
            && await ReplacementPod.FindRefusalAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        if (await FindObstacleAsync(context, cancellationToken) is { } obstacle)
        {
            return StepOutcome.Skipped(obstacle);
        }

        var purpose = $"record on StatefulSet {Set} that {Candidate} is to take over from {Master}";
        var recorded = await History.RecordAsync(Set, Candidate.Server, purpose, context, cancellationToken);
        if (recorded.Result != StepResult.Done)
        {
            return recorded;
        }

        var answer = await context.ExecuteAsync(
            Candidate.Server,
            FindObstacleAtCandidate,
            [ClusterCommands.Failover(FailoverMode.Handover)],
            cancellationToken);
        await Task.Delay(ElectionDelay, context.Time, cancellationToken);
        return StepOutcome.Of(
            answer,
            $"{Candidate} did not take over from {Master}",
            StepOutcome.Done("HandedOver", $"asked {Candidate} to take over from {Master}"));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Master, Candidate, (master, successor) =>
    {
        master.HandOverTo(successor);
        successor.VoteRequests++;
        cluster.Objects.Annotate<V1StatefulSet>(Set.Name, FailoverHistory.Annotation.To(History.Entries));
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view)
    {
        string[] pods = [Master.Server.Pod, Candidate.Server.Pod];
        return [new(this, ActionKind.Handover, $"hand over from {Master} to {Candidate}", Reason) { Pods = pods }];
    }

    async Task<string?> FindObstacleAsync(StepContext context, CancellationToken cancellationToken)
    {
        var ofMaster = await context.ExecuteAsync(
            Master.Server, FindObstacleAtMaster, [Replication], cancellationToken);
        if (ofMaster.Replies is not { } written)
        {
            return ofMaster.Reason;
        }

        var ofCandidate = await context.ExecuteAsync(
            Candidate.Server, FindObstacleAtCandidate, [Replication], cancellationToken);
        if (ofCandidate.Replies is not { } applied)
        {
            return ofCandidate.Reason;
        }

        return IsStalled(Replication.Read(written[0]).MasterOffset, Replication.Read(applied[0]).ReplicaOffset)
            ? $"{Candidate} does not receive the writes of {Master} yet"
            : null;
    }

    /// <summary>
    /// Whether the replica is behind and has received no writes since the step was planned. After a full sync, a
    /// replica reports that it is in sync, but gets no writes until its next acknowledgement, up to a second later.
    /// Clients would be paused for that long: for half a second in every other rolling restart (Redis 7.0).
    /// </summary>
    bool IsStalled(long written, long applied) => applied < written && applied == Applied;

    /// <summary>
    /// Checks that the master lists the candidate. If not, it ignores the request, which delays the next attempt.
    /// </summary>
    string? FindObstacleAtMaster(ClusterNodesTable nodes) =>
        nodes.Myself is not { IsMaster: true } myself || myself.Id != Master.Id ? $"{Master} is no longer the master"
        : nodes.Find(Candidate.Id)?.MasterId != Master.Id ? $"{Master} does not list {Candidate} as its replica"
        : null;

    string? FindObstacleAtCandidate(ClusterNodesTable nodes) =>
        nodes.Myself is { } myself && myself.Id == Candidate.Id && myself.MasterId == Master.Id
            ? null
            : $"{Candidate} no longer follows {Master}";
}
