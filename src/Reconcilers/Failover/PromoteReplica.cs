using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Promotes a replica in place of a master that is gone or has lost its keys. The failover is recorded first, so that
/// the next one does not start too soon. Just before the promotion, the master's addresses are probed again: if a
/// server answers there with its node ID, the master has restarted and the step is skipped.
/// </summary>
/// <param name="MasterName">The master's pod name, for messages.</param>
/// <param name="Set">The shard's StatefulSet.</param>
/// <param name="History">The failover history to record, including this promotion.</param>
/// <param name="Mode">FORCE (with votes), or TAKEOVER, which needs proof that the master has stopped.</param>
public sealed record PromoteReplica(
    MemberReference Candidate,
    NodeId MasterId,
    string MasterName,
    ObjectReference Set,
    FailoverHistory History,
    FailoverMode Mode) : IRepair
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication", "keyspace");
    static readonly RedisCommand<RedisInfo> Keys = ServerCommands.Info("keyspace");

    /// <summary>The old master, if it restarted without keys. The promotion is skipped if it has keys again.</summary>
    public MemberReference? RestartedEmpty { get; init; }

    /// <summary>Where the master ran, which is needed to recheck that its process has exited.</summary>
    public ServerTrace? Trace { get; init; }

    /// <summary>
    /// Whether the candidate is still connected to the master (<see cref="ReplicaFitness.IsConnected"/>). If so, even
    /// an election needs proof that the master has exited.
    /// </summary>
    public bool IsConnected { get; init; }

    /// <summary>
    /// Evidence that the old master, which may still run, accepts no writes, as it is cut off with only half of the
    /// masters. Null if the promotion relies on the exit of its process instead.
    /// </summary>
    public EvenSplitProof? SplitProof { get; init; }

    /// <summary>The old master has exited if its pod was gone by this time, and its node Ready since.</summary>
    public DateTimeOffset ExitCutoff { get; init; }

    /// <summary>The endpoints at which the master would answer if it were back.</summary>
    public IReadOnlyList<RedisEndpoint> Addresses { get; init; } = [];

    /// <summary>
    /// The old master's bus port when the promotion was planned. A change shows that it has restarted, as behind a
    /// Service its IP address stays the same.
    /// </summary>
    public int? BusPort { get; init; }

    /// <summary>
    /// How many vote requests the replica had sent when its promotion was planned. If it has sent more since, it is
    /// running its own election, and the promotion is skipped. Null disables this check.
    /// </summary>
    public long? VoteRequests { get; init; }

    /// <summary>
    /// Whether the old master is restarting from its volume. If so, a replica that is behind the offset that the master
    /// last gossiped is not promoted: a partition may have stalled its link long before the master exited and the link
    /// closed.
    /// </summary>
    public bool MayReturn { get; init; }

    /// <summary>
    /// The candidate's replication ID at planning time. It changes if the candidate restarts, or syncs with a restarted
    /// master.
    /// </summary>
    public string? ReplicationId { get; init; }

    /// <summary>Why the candidate may lack writes that no other server has either; null if it was in sync.</summary>
    public string? DataLossRisk { get; init; }

    /// <summary>Whether the replica to promote had no keys, so that the event reports the loss of all keys.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Whether the kubelet reports that the old master was OOM-killed.</summary>
    public bool RanOutOfMemory { get; init; }

    /// <summary>The evidence that the master has stopped, for messages.</summary>
    public required string Fate { get; init; }

    public IReadOnlyList<ServerReference> Servers =>
        RestartedEmpty is null ? [Candidate.Server] : [Candidate.Server, RestartedEmpty.Server];

    public StepLabel Label => new("promote-replica", Candidate.Server.Pod);

    public string Description => $"promote {Candidate} in place of {MasterName}";

    RedisCommand[] Queries => MayReturn
        ? [Info, ClusterCommands.Info, ClusterCommands.Offsets]
        : [Info, ClusterCommands.Info];

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (await FindObstacleAsync(context, cancellationToken) is { } obstacle)
        {
            return StepOutcome.Skipped(obstacle);
        }

        var purpose = $"record on StatefulSet {Set} that {Candidate} is to replace {MasterName}";
        var recorded = await History.RecordAsync(Set, Candidate.Server, purpose, context, cancellationToken);
        if (recorded.Result != StepResult.Done)
        {
            return recorded;
        }

        if (SplitProof is not null && await SplitProof.RecheckAsync(context, cancellationToken) is { } objection)
        {
            return StepOutcome.Skipped(objection);
        }

        // The old master may have come back while the failover was being recorded on the StatefulSet.
        if (await FindReturnAsync(context, cancellationToken) is { } back)
        {
            return StepOutcome.Skipped(back);
        }

        var answer = await context.ExecuteAsync(
            Candidate.Server, Queries, FindObstacle, [ClusterCommands.Failover(Mode)], cancellationToken);
        return StepOutcome.Of(answer, $"{Candidate} was not promoted", Report());
    }

    StepOutcome Report()
    {
        var mode = Mode == FailoverMode.Takeover ? " without votes, as no election is possible" : "";
        var asked = RanOutOfMemory
            ? $"{MasterName} {OomKill.Message}: asked {Candidate} to replace it{mode}"
            : $"asked {Candidate} to replace {MasterName}{mode}: {Fate}";
        var loss = DataLossRisk is null ? ""
            : IsEmpty ? $". The shard's keys are gone, as {Candidate} is empty and no replica has more: {DataLossRisk}"
            : $". Its last writes may be lost, as no replica has more: {DataLossRisk}";
        return StepOutcome.Done("Promoted", asked + loss) with { IsWarning = DataLossRisk is not null };
    }

    async Task<string?> FindObstacleAsync(StepContext context, CancellationToken cancellationToken)
    {
        var needsProofOfExit = (Mode == FailoverMode.Takeover || IsConnected) && SplitProof is null;
        if (needsProofOfExit
            && Trace is not null
            && await RecheckExitAsync(context.Kubernetes, Trace, cancellationToken) is { } unproven)
        {
            return unproven;
        }

        if (await FindReturnAsync(context, cancellationToken) is { } back)
        {
            return back;
        }

        return await context.CheckAsync(Candidate.Server, Queries, FindObstacle, cancellationToken);
    }

    /// <summary>
    /// Rechecks the master's exit against the API server, as the caches may be stale. Returns an objection, or null.
    /// </summary>
    async Task<string?> RecheckExitAsync(
        IKubernetesApi kubernetes, ServerTrace trace, CancellationToken cancellationToken)
    {
        try
        {
            var metadata = new V1ObjectMeta { Name = trace.Pod, NamespaceProperty = Set.Namespace };
            var pod = await LiveObjects.FindAsync<V1Pod>(kubernetes, metadata, cancellationToken) is { } live
                ? new PodObservation(live, Shard: 0, Ordinal: 0, Server: null, WhyNoAnswer: null)
                : null;
            string?[] names = pod is not null && trace.RanIn(pod) ? [pod.NodeName]
                : [trace.NodeName, pod?.Uid == trace.PossiblePodUid ? pod?.NodeName : null];
            var nodes = await Task.WhenAll(names.Where(name => !string.IsNullOrEmpty(name)).Select(name =>
                LiveObjects.FindAsync<V1Node>(kubernetes, new V1ObjectMeta { Name = name }, cancellationToken)));
            var observed = nodes.OfType<V1Node>().Select(NodeObservation.Of).ToList();
            var fate = ServerFate.Evaluate(trace, pod, name => observed.Find(node => node.Name == name), ExitCutoff);
            return fate.Exit != ExitCertainty.Proven
                ? $"it is no longer certain that {MasterName} has exited: {fate.Description}"
                : IsConnected && fate.MayRunAgain ? $"{MasterName} runs again, and {Candidate} is connected to it"
                : null;
        }
        catch (KubernetesApiException e)
        {
            return $"could not check with the API server whether {MasterName} has exited: {e.Message}";
        }
    }

    /// <summary>Returns a reason to skip the step if the master is back or has keys again; otherwise null.</summary>
    async Task<string?> FindReturnAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (RestartedEmpty is not null)
        {
            var answer = await context.ExecuteAsync(RestartedEmpty.Server, _ => null, [Keys], cancellationToken);
            return answer.Replies is not [var keys] ? answer.Reason
                : Keys.Read(keys).KeysByDatabase.Count > 0 ? $"{MasterName} has keys again"
                : null;
        }

        var answers = await Task.WhenAll(
            Addresses.Select(address => context.FindServerAtAsync(address, MasterId, cancellationToken)));
        return answers.FirstOrDefault(answer => answer is not null);
    }

    string? FindObstacle(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
    {
        if (nodes.Myself is not { } myself || myself.Id != Candidate.Id || myself.MasterId != MasterId)
        {
            return $"{Candidate} no longer follows {MasterName}";
        }

        if (ClusterCommands.Info.Read(answers[1]).VoteRequestsSent > VoteRequests)
        {
            return $"{Candidate} has asked for votes on its own meanwhile";
        }

        if (MayReturn && FindMissingBytes(ClusterCommands.Offsets.Read(answers[2])) is { } missing)
        {
            return missing;
        }

        var info = Info.Read(answers[0]);
        if (SplitProof is not null && SplitProof.HasContactAgain(nodes, info))
        {
            return $"{Candidate} is in contact with a lost master again";
        }

        var hasCopied = info is { IsMasterLinkUp: true, IsMasterSyncInProgress: false };
        return RestartedEmpty is null ? FindReturn(nodes, info)
            : info.KeysByDatabase.Count == 0 ? $"{Candidate} holds no keys any more"
            : hasCopied ? $"{Candidate} has copied {MasterName} by now"
            : null;
    }

    string? FindMissingBytes(IReadOnlyDictionary<NodeId, long> offsets) =>
        offsets.GetValueOrDefault(MasterId) - offsets.GetValueOrDefault(Candidate.Id) is > 0 and var bytes
            ? $"{Candidate} lacks the last {bytes} bytes that {MasterName} wrote, which is starting on its volume"
            : null;

    /// <summary>
    /// Returns a reason to skip the step if the candidate is in contact with its master again; otherwise null. The
    /// master may have an address that was unknown at planning time, because an observation takes 1.5 s while any
    /// server is unresponsive. Or it may have started while its old address was being probed.
    /// </summary>
    string? FindReturn(ClusterNodesTable nodes, RedisInfo info)
    {
        if (info.IsMasterSyncInProgress)
        {
            return $"{Candidate} is copying {MasterName}, which is back";
        }

        if (info.ReplicationId != ReplicationId)
        {
            return $"{Candidate} has restarted, or follows {MasterName} again";
        }

        if (nodes.Find(MasterId) is not { Ip.Length: > 0 } master)
        {
            return null;
        }

        var hasNewAddress = !Addresses.Any(address => address.Host == master.Ip);
        var hasNewBusPort = master.BusPort != (BusPort ?? master.BusPort);
        return hasNewAddress || hasNewBusPort ? $"{MasterName} is back at {master.Ip}" : null;
    }
}
